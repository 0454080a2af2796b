#include "health/certificate_dates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/base_tree.hpp"
#include "scenario/date_text.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view where_date_is_set = "in piccolo.toml, or in a file for `--scenario`";

// Some programs read all public roots of their distribution, of which a few have expired.
bool is_public_root(std::string_view path) {
  constexpr std::array<std::string_view, 3> directories{
      "/usr/share/ca-certificates", "/etc/pki/ca-trust/extracted", "/var/lib/ca-certificates"};
  return std::ranges::any_of(directories,
                             [path](std::string_view each) { return os::is_within(path, each); });
}

// OpenSSL 3.0 also decodes the key of each certificate, which is slow, and most seeds read the same
// files. The result is valid until the next call.
const std::vector<CertificateValidity>& cached_validities(std::string_view content) {
  constexpr std::size_t files_max = 64;
  thread_local std::map<std::string, std::vector<CertificateValidity>, std::less<>> known;
  if (const auto found = known.find(content); found != known.end()) return found->second;
  if (known.size() == files_max) known.clear();
  return known.emplace(content, validities_in(content)).first->second;
}

// Only the day, unless the time is needed to compare them.
std::string date_beside(std::chrono::sys_seconds date, std::chrono::sys_seconds other) {
  const auto day = std::chrono::floor<std::chrono::days>(date);
  return sim::format_date(day == std::chrono::floor<std::chrono::days>(other) ? date : day);
}

std::string explain_validity(const CertificateValidity& valid, std::chrono::sys_seconds date) {
  const std::chrono::sys_seconds midnight = std::chrono::ceil<std::chrono::days>(valid.from);
  const bool is_early = date < valid.from;
  const std::chrono::sys_seconds limit = is_early ? valid.from : valid.until;
  return fmt::format(
      "{} {}, but the simulated date is {}; {}set `date = {}` {}",
      is_early ? "is not valid before" : "is not valid after", sim::format_date(limit),
      date_beside(date, limit), is_early ? "" : "renew it, or ",
      sim::format_date(midnight < valid.until ? midnight : valid.from), where_date_is_set);
}

}  // namespace

CertificateDates::CertificateDates(sim::Simulation& simulation) : world_(simulation.world()) {
  world_.add_observer(*this);
  simulation.hint([this] { return explain(false); });
  // A client that need not succeed fails no seed.
  simulation.at_heal([this, &simulation] {
    if (std::string text = explain(true); !text.empty()) simulation.warn(std::move(text));
  });
}

void CertificateDates::certificates_read(ProcessId process, std::string_view path,
                                         std::string_view content,
                                         const piccolo::detail::TrueWallClock& clock) {
  if (!clock_) clock_ = clock;
  if (is_public_root(path)) return;
  if (const auto& found = cached_validities(content); !found.empty())
    readers_[process].files[std::string(path)] = found;
}

void CertificateDates::program_exited(ProcessId process, int code) {
  constexpr int first_of_signals = 128;  // such as that which stops a client
  if (code >= first_of_signals) return;
  Outcomes& exits = readers_[process].exits;
  (code == 0 ? exits.worked : exits.failed) = now();
}

void CertificateDates::wrote(const StreamEnd& end, std::span<const std::byte> data) {
  if (end.role == Role::client && TlsHandshake::begins_with(data))
    connections_.try_emplace(end.connection, Connection{end.process});
  const auto found = connections_.find(end.connection);
  if (found == connections_.end()) return;
  if (end.role == Role::server) found->second.server = end.process;
  found->second.handshake.add(end.role, data);
  if (found->second.handshake.state() > TlsHandshake::State::answered) conclude(end.connection);
}

void CertificateDates::closed(const StreamEnd& end) { conclude(end.connection); }

void CertificateDates::conclude(ConnectionId id) {
  using enum TlsHandshake::State;
  const auto ended = connections_.extract(id);
  if (ended.empty()) return;
  const auto& [client, server, handshake] = ended.mapped();
  const TlsHandshake::State state = handshake.state();
  if (state == unanswered) return;
  Peers& peers = peers_[{client, server}];
  if (state == working) peers.handshakes.worked = now();
  if (state == answered || state == refused) peers.handshakes.failed = now();
  peers.has_alert |= state == refused;
}

CertificateDates::Date CertificateDates::now() const {
  const WallTime time = clock_ ? clock_() : world_.wall_start() + world_.now().time_since_epoch();
  return Date(std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()));
}

const CertificateDates::Reader& CertificateDates::reader(ProcessId process) const {
  static const Reader none;
  const auto found = readers_.find(process);
  return found == readers_.end() ? none : found->second;
}

std::string CertificateDates::explain(bool needs_error_exit) const {
  std::string of_alert;
  for (const auto& [ends, peers] : peers_) {
    const auto [client, server] = ends;
    const Outcomes& exits = reader(client).exits;
    Outcomes outcomes = peers.handshakes;
    if (!outcomes.failed || (needs_error_exit && (exits.worked || !exits.failed))) continue;
    outcomes.worked = std::max(outcomes.worked, exits.worked);  // it may only test the handshake
    for (const ProcessId each : {server, client}) {
      if (std::string text = explain_files(each, outcomes); !text.empty()) return text;
    }
    if (!peers.has_alert || outcomes.worked || !reader(server).files.empty()) continue;
    of_alert = fmt::format(
        "{} ended its TLS handshakes with {} with an alert, and Piccolo cannot see the "
        "certificate; "
        "if that is not valid on the simulated date, {}, set `date` {}",
        world_.process_name(client), world_.process_name(server),
        sim::format_date(std::chrono::floor<std::chrono::days>(*outcomes.failed)),
        where_date_is_set);
  }
  for (const auto& [process, each] : readers_) {
    if (each.has_other_cause) continue;
    if (std::string text = explain_files(process, each.exits); !text.empty()) return text;
  }
  return of_alert;
}

// A certificate is not the cause if things have worked while it was invalid, or since the failure.
// Of several, the newest decides which date fits.
std::string CertificateDates::explain_files(ProcessId process, const Outcomes& outcomes) const {
  if (!outcomes.failed || outcomes.worked > outcomes.failed) return {};
  std::optional<CertificateValidity> newest;
  std::string_view name;
  for (const auto& [path, certificates] : reader(process).files) {
    for (const CertificateValidity& each : certificates) {
      if (each.includes(*outcomes.failed) ||
          (outcomes.worked && !each.includes(*outcomes.worked)) ||
          (newest && each.from <= newest->from))
        continue;
      newest = each;
      name = std::string_view(path).substr(path.rfind('/') + 1);
    }
  }
  if (!newest) return {};
  return fmt::format("a certificate in `{}`, which {} has read, {}", printable(name),
                     world_.process_name(process), explain_validity(*newest, *outcomes.failed));
}

}  // namespace piccolo::programs
