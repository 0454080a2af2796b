#include "certs/certs_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "certs/certs_directory.hpp"
#include "piccolo/config/quantities.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

using tls::detail::CertificateRequest;
using tls::detail::CertificateRole;

constexpr unsigned days_max = 7300;  // also the life of the authority
constexpr std::size_t holder_name_max = 200;

struct CertsOptions {
  std::vector<std::string> members;
  std::vector<std::string> clients;
  std::string directory = "certs";
  std::string days = "730";
  bool renew = false;
};

// A member or a client that gets a certificate.
struct Holder {
  CertificateRole role;
  std::string stem;  // of its two files
  std::vector<std::string> names;
};

template <class T>
T or_refuse(std::expected<T, std::string> outcome) {
  if (!outcome) throw sim::UsageError(outcome.error());
  return *std::move(outcome);
}

void add_once(std::vector<std::string>& names, const std::string& name) {
  if (std::ranges::find(names, name) == names.end()) names.push_back(name);
}

// A port is ignored, so that the `hosts` of a configuration can be pasted.
std::string certified_host(const std::string& text) {
  auto parsed = HostPort::parse(text);
  if (!parsed) parsed = HostPort::parse(text + ":1");
  std::string host = parsed ? parsed->host : text;
  const auto address = Address::parse(host);
  if (address && !address->is_unspecified()) return address->to_string();
  if (address || !parsed || host.size() > holder_name_max) {
    throw sim::UsageError(fmt::format(
        "`{}` is not the host of a member; use the address or the name (at most {} characters) "
        "that others connect to, such as 10.0.0.1 or 10.0.0.1,db1.example.org",
        text, holder_name_max));
  }
  if (host.ends_with('.')) host.pop_back();
  return host;
}

Holder member_holder(std::string_view hosts) {
  Holder holder{CertificateRole::member, "", {}};
  for (std::size_t begin = 0; begin <= hosts.size();) {
    const std::size_t end = std::min(hosts.find(',', begin), hosts.size());
    add_once(holder.names, certified_host(std::string(hosts.substr(begin, end - begin))));
    begin = end + 1;
  }
  holder.stem = "member-" + holder.names.front();
  std::ranges::replace(holder.stem, ':', '_');  // scp takes a colon for the end of a host
  return holder;
}

std::string check_client_name(const std::string& name) {
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  if (!name.empty() && name.size() <= 64 && name.find_first_not_of(allowed) == std::string::npos) {
    return {};
  }
  return fmt::format("`{}` is not a name; use 1 to 64 letters, digits, `.`, `_` and `-`", name);
}

std::string check_days(const std::string& text) {
  if (parse_number(text, 1, days_max)) return {};
  return fmt::format("{} is not a valid number of days; use 1..{}", text, days_max);
}

// Members on one machine share their files.
std::vector<Holder> holders_of(const CertsOptions& options) {
  std::vector<Holder> holders;
  const auto add = [&holders](const Holder& holder) {
    const auto same = std::ranges::find(holders, holder.stem, &Holder::stem);
    if (same == holders.end()) return holders.push_back(holder);
    for (const std::string& name : holder.names) add_once(same->names, name);
  };
  for (const std::string& hosts : options.members) add(member_holder(hosts));
  for (const std::string& name : options.clients) {
    add({CertificateRole::client, "client-" + name, {name}});
  }
  return holders;
}

// Adds the authority to `request`. Returns whether it is new.
bool open_authority(CertsDirectory& directory, bool must_exist, CertificateRequest& request) {
  const auto certificate = directory.find("ca.crt");
  if (certificate ? !directory.find("ca.key") : must_exist) {
    throw sim::UsageError(fmt::format(
        "no such file: {}; use the directory in which the CA was created, with --output",
        directory.path_of(certificate ? "ca.key" : "ca.crt")));
  }
  request.authority_key = directory.key("ca.key");
  if (certificate) {
    request.authority = *certificate;
    return false;
  }
  CertificateRequest own = request;
  own.role = CertificateRole::authority;
  own.names = {"Piccolo authority"};
  own.until = request.from + std::chrono::days(days_max + 1);
  own.key = request.authority_key;
  request.authority = directory.put("ca.crt", or_refuse(tls::detail::create_certificate(own)));
  return true;
}

void certify(CertsDirectory& directory, Holder& holder, bool renew, CertificateRequest request) {
  const std::string name = holder.stem + ".crt";
  const auto old = directory.find(name);
  if (old && !renew) {
    throw sim::UsageError(fmt::format(
        "{} exists; replace it with --renew, or name only new members and clients", old->name));
  }
  if (!old && renew) {
    throw sim::UsageError(fmt::format("--renew: no such file: {}; omit the option to create it",
                                      directory.path_of(name)));
  }
  if (old && holder.role == CertificateRole::member) {
    const tls::detail::CertificateFacts facts = or_refuse(tls::detail::inspect_certificate(*old));
    for (const std::string& host : facts.hosts) add_once(holder.names, host);
  }
  request.role = holder.role;
  request.names = holder.names;
  request.key = directory.key(holder.stem + ".key");
  directory.put(name, or_refuse(tls::detail::create_certificate(request)));
}

// As a string of TOML.
std::string quoted_path(const CertsDirectory& directory, const std::string& name) {
  std::string text = "\"";
  for (const char c : std::filesystem::canonical(directory.path_of(name)).string()) {
    if (static_cast<unsigned char>(c) < ' ' || c == '\x7f') {
      text += fmt::format("\\u{:04x}", static_cast<int>(c));
      continue;
    }
    if (c == '"' || c == '\\') text += '\\';
    text += c;
  }
  return text + '"';
}

void print_use(const CertsDirectory& directory, const Holder& holder) {
  const std::string authority = quoted_path(directory, "ca.crt");
  const std::string certificate = quoted_path(directory, holder.stem + ".crt");
  const std::string key = quoted_path(directory, holder.stem + ".key");
  if (holder.role == CertificateRole::member) {
    fmt::print("\n# For the configuration of {}:\n[tls]\nca = {}\ncertificate = {}\nkey = {}\n",
               fmt::join(holder.names, ", "), authority, certificate, key);
  } else {
    fmt::print("\n# For the client {}:\n# redis-cli --tls --cacert {} --cert {} --key {}\n",
               holder.names.front(), authority, certificate, key);
  }
}

int run_certs_command(CertsOptions options) {
  if (holders_of(options).empty()) {
    throw sim::UsageError("name the members, such as: piccolo certs 10.0.0.1 10.0.0.2 10.0.0.3");
  }
  CertsDirectory directory(options.directory);
  const WallTime now(std::chrono::system_clock::now().time_since_epoch());
  CertificateRequest request;
  request.from = now - std::chrono::days(1);  // for machines whose clocks are behind
  // Without members, a new authority would be a mistake: no node trusts it.
  const bool is_new = open_authority(directory, options.renew || options.members.empty(), request);
  if (is_new && options.clients.empty()) options.clients = {"app"};
  const WallTime end = or_refuse(tls::detail::inspect_certificate(request.authority)).until;
  if (end <= now) {
    throw sim::UsageError(fmt::format("{} expired on {}; create a CA in a new directory",
                                      request.authority.name, tls::detail::date_of(end)));
  }
  const std::chrono::days days(parse_number(options.days, 1, days_max).value_or(1));
  request.until = std::min<WallTime>(now + days, end);
  std::vector<Holder> holders = holders_of(options);
  for (Holder& holder : holders) certify(directory, holder, options.renew, request);
  directory.save();
  fmt::print(
      "# {} the CA {}.\n# The certificates are valid until {}. Copy each member's three files to "
      "its machine; no node needs ca.key.\n",
      is_new ? "Created" : "Used", quoted_path(directory, "ca.crt"),
      tls::detail::date_of(request.until));
  for (const Holder& holder : holders) print_use(directory, holder);
  return sim::exit_passed;
}

}  // namespace

void add_certs_command(args::Command& app, int& exit_code) {
  args::Command* const command = app.add_subcommand(
      "certs", "Create a certificate authority (CA) and TLS certificates for a store or service");
  const auto options = std::make_shared<CertsOptions>();
  command
      ->add_option("MEMBER", options->members,
                   "A member's addresses and host names, comma-separated")
      ->type_name("HOST")
      ->default_str("none");
  command
      ->add_option("--client", options->clients,
                   "Client to issue a certificate to; repeatable; `app` if the CA is new")
      ->type_name("NAME")
      ->default_str("none")
      ->allow_extra_args(false)
      ->check(check_client_name);
  command
      ->add_option("-o,--output", options->directory,
                   "Output directory; an existing CA in it is reused")
      ->type_name("DIR")
      ->default_str(options->directory);
  command->add_option("--days", options->days, "Validity in days, 1..7300")
      ->type_name("N")
      ->default_str(options->days)
      ->check(check_days);
  command->add_flag("--renew", options->renew,
                    "Reissue existing certificates with the same keys and host names");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([options, &exit_code] { exit_code = run_certs_command(*options); });
}

}  // namespace piccolo::cli
