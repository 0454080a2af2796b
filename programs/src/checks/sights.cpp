#include "sights.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "fail_line.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo::programs {
namespace {

constexpr std::size_t sight_values_shown = 3;

std::string first_values_text(const std::vector<std::string>& values) {
  std::string text;
  for (const std::string& value : values | std::views::take(sight_values_shown))
    text += fmt::format("{}`{}`", text.empty() ? "" : ", ", printable(value));
  return values.size() > sight_values_shown ? text + ", …" : text;
}

}  // namespace

std::string observation_name(std::string_view check, SightPart part) {
  return fmt::format("{}\n{}", check, std::to_underlying(part));
}

Sights::Sights(sim::Simulation& simulation) : simulation_(simulation) {
  simulation_.world().add_observer(*this);
}

void Sights::connecting(ProcessId process, const Endpoint& remote) {
  const auto found = clients_.find(process);
  if (found == clients_.end()) return;
  const World& world = simulation_.world();
  const Address address = remote.address.canonical();
  found->second.has_connected |=
      !address.is_loopback() &&
      address != world.host_address(world.process_host(process), address.family());
}

void Sights::datagram_sent(ProcessId process, const Endpoint&, const Endpoint&,
                           std::span<const std::byte>) {
  const auto found = clients_.find(process);
  if (found != clients_.end()) found->second.has_sent_datagram = true;
}

void Sights::take(const LineOrigin& origin, const CheckLine& line) {
  if (origin.is_final) last_listed_ = nullptr;
  const CheckRow::Control& control = line.row->control;
  if (control.fix_of_final.empty() && control.fix_of_clients.empty()) return;
  const std::string check = fmt::format("{} {}", line.row->keyword, one_line(line.fields[0]));
  const CheckFields values = CheckFields(line.fields).subspan(1);
  if (!origin.is_final) {
    outside_final_.insert(check);
    if (origin.phase == CheckPhase::faults && clients_.contains(origin.process))
      take_of_client(origin.process, check, values);
    return;
  }
  Listing& listing = attempt_[check];
  last_listed_ = &listing;
  listing.width = values.size();
  listing.count += values.size();
  for (const std::string& value : values) {
    listing.digest += mix(site_hash(value), value.size());
    if (listing.values.size() < Listing::kept_max) listing.values.push_back(value);
  }
}

// A line that has no values, such as `@enter`, is told by who has printed it.
void Sights::take_of_client(ProcessId process, const std::string& check, CheckFields values) {
  const auto [found, is_new] = of_clients_.try_emplace(check);
  const FirstValues& all = found->second;
  std::vector<std::string>& own = found->second[process];
  const bool takes_values = find_check_row(check)->form.fields_max > 1;
  if (!takes_values && own.empty()) own.push_back(simulation_.world().process_name(process));
  for (const std::string& value : values) {
    if (own.size() <= sight_values_shown) own.push_back(value);
  }
  if (!is_new) return;
  simulation_.observe(observation_name(check, SightPart::first_of_clients), [this, &all] {
    const std::vector<std::string> seen = over_tcp(all);
    return seen.empty() ? "" : first_values_text({seen.front()});
  });
  simulation_.observe(observation_name(check, SightPart::values_of_clients), [this, &all] {
    const std::vector<std::string> seen = over_tcp(all);
    return seen.size() < 2 ? "" : first_values_text(seen);
  });
}

std::vector<std::string> Sights::over_tcp(const FirstValues& first) const {
  std::vector<std::string> values;
  for (const auto& [process, own] : first) {
    const Client& client = clients_.at(process);
    if (client.has_connected && !client.has_sent_datagram)
      values.insert(values.end(), own.begin(), own.end());
  }
  return values;
}

void Sights::printed(std::string_view line) {
  line = without_blanks(line);
  if (last_listed_ == nullptr || line.empty()) return;
  Listing& listing = *last_listed_;
  std::size_t words = 0;
  for (std::string_view rest = line; !rest.empty(); ++words) {
    const std::string_view word = rest.substr(0, rest.find_first_of(" \t"));
    if (std::ranges::count(listing.values, word) > 0) return;
    rest = without_blanks(rest.substr(word.size()));
  }
  if (++listing.strays == 1 && words == listing.width) listing.stray = Judge::shown(line);
}

void Sights::begin_attempt() {
  attempt_.clear();
  last_listed_ = nullptr;
}

void Sights::attempt_succeeded() {
  listings_ = std::exchange(attempt_, {});
  last_listed_ = nullptr;
  std::erase_if(listings_,
                [this](const auto& each) { return outside_final_.contains(each.first); });
  for (const auto& [check, listing] : listings_) {
    const auto observe = [this, &check](SightPart part, std::string text) {
      simulation_.observe(observation_name(check, part),
                          [value = std::move(text)] { return value; });
    };
    observe(SightPart::stray_count, std::to_string(listing.strays));
    if (listing.count == 0) continue;
    observe(SightPart::count, std::to_string(listing.count));
    observe(SightPart::values,
            fmt::format("{}\n{}", first_values_text(listing.values), listing.digest));
    observe(SightPart::stray, listing.stray);
  }
}

}  // namespace piccolo::programs
