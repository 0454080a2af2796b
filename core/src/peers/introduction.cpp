#include "piccolo/core/detail/introduction.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace piccolo::detail {
namespace {

// The name in lower case, and with a final dot.
std::string normal_name(std::string name) {
  for (char& each : name) {
    if (each >= 'A' && each <= 'Z') each = static_cast<char>(each - 'A' + 'a');
  }
  if (!name.ends_with('.')) name += '.';
  return name;
}

// True if the entry leads each machine to itself.
bool names_loopback(const HostPort& entry) {
  const Result<Address> address = Address::parse(entry.host);
  if (!address) return normal_name(entry.host).starts_with("localhost.");
  return address->canonical().is_loopback() || address->canonical().is_unspecified();
}

bool can_be_stale(const HostPort& entry) {
  return !Address::parse(entry.host) && !names_loopback(entry);
}

}  // namespace

// Several members of one machine can have the same port if each binds only one of its addresses.
// The hostname cannot tell those apart.
Introduction::Introduction(Env& env, const PeerList& list, std::string identity,
                           const Endpoint& bound)
    : list_(list),
      identity_(std::move(identity)),
      hostname_(bound.address.is_unspecified() ? env.network.hostname() : std::string()),
      port_(bound.port),
      instance_(env.random.stream("peers.instance", site_hash(bound.to_string())).next()) {}

// Either name may have more labels than the other, as `n1` and `n1.cluster.local` do.
bool Introduction::matches_hostname(const HostPort& entry) const {
  if (hostname_.empty() || entry.port != port_ || !can_be_stale(entry)) return false;
  const std::string own = normal_name(hostname_);
  const std::string listed = normal_name(entry.host);
  return listed.starts_with(own) || own.starts_with(listed);
}

std::optional<HostPort> Introduction::entry_of_hostname() const {
  std::vector<HostPort> matches = list_.hosts();
  std::erase_if(matches, [this](const HostPort& each) { return !of_hostname_.contains(each); });
  if (matches.size() != 1) return std::nullopt;
  return std::move(matches.front());
}

bool Introduction::is_own(const HostPort& entry, const std::optional<HostPort>& of_hostname) const {
  if (entry == of_hostname) return true;
  return confirmed_.contains(entry) && (!of_hostname || !can_be_stale(entry));
}

std::vector<HostPort> Introduction::entries_for(const Endpoint& local) const {
  const Endpoint reached = local.canonical();
  const HostPort own_address(reached.address.to_string(), reached.port);
  const std::optional<HostPort> of_hostname = entry_of_hostname();
  std::vector<HostPort> entries = list_.hosts();
  std::erase_if(entries, [&](const HostPort& each) {
    if (each != own_address && !is_own(each, of_hostname)) return true;
    return names_loopback(each) && !reached.address.is_loopback();
  });
  return entries;
}

void Introduction::leads_here(const HostPort& entry, bool has_led_elsewhere) {
  if (matches_hostname(entry)) of_hostname_.insert(entry);
  if (!has_led_elsewhere || !can_be_stale(entry) || std::ranges::none_of(confirmed_, can_be_stale))
    confirmed_.insert(entry);
}

}  // namespace piccolo::detail
