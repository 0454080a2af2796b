// Looks up names like glibc with "hosts: files dns": first in /etc/hosts, which has `localhost` and
// the machine's own name, then at the name server, which is asked up to two times.

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "process_instance.hpp"

namespace piccolo {
namespace {

// resolv.conf(5): RES_TIMEOUT, RES_DFLRETRY.
constexpr Duration attempt_patience = std::chrono::seconds(5);
constexpr int attempts_max = 2;

std::optional<std::vector<Endpoint>> in_hosts_file(const Host& host, std::string_view name,
                                                   std::uint16_t port) {
  if (name == host.name) return host.endpoints(port);
  if (name != "localhost") return std::nullopt;
  return std::vector<Endpoint>{Endpoint(Address::loopback(Address::Family::v6), port),
                               Endpoint(Address::loopback(Address::Family::v4), port)};
}

struct NameAnswer {
  Result<std::vector<Endpoint>> endpoints;
  Duration after{0};  // time from the question to the answer
};

// Keeps only the addresses of the family, if there is one. If none is left, the error is `lacking`.
void keep_family(Result<std::vector<Endpoint>>& answer, std::optional<Address::Family> family,
                 Errc lacking) {
  if (!answer || !family) return;
  std::erase_if(*answer, [family](const Endpoint& each) {
    return each.address.canonical().family() != family;
  });
  if (answer->empty()) answer = failure(lacking);
}

// The name server is reachable if there is at least one other host that can be reached in both
// directions. Returns one of the cut links if there is none, else null.
Link* cut_off_by(WorldImpl& world, HostId host) {
  const auto count = static_cast<HostId>(world.hosts.size());
  const auto reaches = [&world, host](HostId other) {
    return !world.is_cut(host, other) && !world.is_cut(other, host);
  };
  // The search begins with the next host, which most faults leave on the same side.
  for (HostId step = 1; step < count; ++step) {
    if (reaches((host + step) % count)) return nullptr;
  }
  if (count == 1) return nullptr;
  const HostId last = host == count - 1 ? count - 2 : count - 1;
  return world.is_cut(host, last) ? &world.link(host, last) : &world.link(last, host);
}

// IPv4 first, and in each family the dead addresses of a host before its own.
std::vector<Endpoint> records_of(WorldImpl& world, std::span<const HostId> hosts,
                                 std::uint16_t port) {
  std::vector<Endpoint> records;
  records.reserve(2 * hosts.size());
  for (const bool is_v4 : {true, false}) {
    for (const HostId id : hosts) {
      Host& host = world.hosts[id];
      for (const DeadNetwork& dead : host.dead_networks) {
        records.emplace_back((is_v4 ? Host::v4_of : Host::v6_of)(id, dead.number), port);
        // Not before, because examining its packets takes time.
        host.has_dead_ends = true;
        host.review_faults();
      }
      records.emplace_back(is_v4 ? host.v4 : host.v6, port);
    }
  }
  return records;
}

// Applies a fault to the right answer. Returns nothing if no answer will come.
std::optional<NameAnswer> with_trouble(NameAnswer answer, const NameTrouble& trouble) {
  using What = NameTrouble::What;
  if (trouble.what == What::unanswered) return std::nullopt;
  if (trouble.what == What::unknown) answer.endpoints = failure(Errc::host_not_found);
  if (trouble.what == What::late)
    answer.after = saturating_add(TimePoint(answer.after), trouble.late).time_since_epoch();
  if (trouble.what == What::no_ipv4)
    keep_family(answer.endpoints, Address::Family::v6, Errc::resolve_again);
  if (trouble.what == What::no_ipv6)
    keep_family(answer.endpoints, Address::Family::v4, Errc::resolve_again);
  return answer;
}

std::optional<NameAnswer> answer_for_group(WorldImpl& world, HostId asking,
                                           std::span<const HostId> members, std::uint16_t port) {
  std::vector<HostId> hosts;
  std::vector<const NameTrouble*> troubles;
  for (const HostId each : members) {
    const NameTrouble* const trouble = world.hosts[each].name_trouble.get();
    const bool is_hit = trouble != nullptr && trouble->is_of_groups;
    if (is_hit) {
      world.took_effect(FaultKind::names, {each});
      troubles.push_back(trouble);
    }
    if (!is_hit || trouble->what != NameTrouble::What::absent) hosts.push_back(each);
  }
  std::optional answer = NameAnswer{failure(Errc::host_not_found), world.options.resolve_latency};
  if (!hosts.empty()) {
    for (const HostId each : hosts) world.connects[link_id(asking, each)].has_looked_up = true;
    const auto first =
        world.random.stream("shared name", ++world.shared_lookups).below(hosts.size());
    std::ranges::rotate(hosts, hosts.begin() + static_cast<std::ptrdiff_t>(first));
    answer->endpoints = records_of(world, hosts, port);
  }
  for (const NameTrouble* const trouble : troubles) {
    if (answer) answer = with_trouble(*std::move(answer), *trouble);
  }
  return answer;
}

// What the name server answers if it is asked now. Empty if no answer will come.
std::optional<NameAnswer> ask_name_server(WorldImpl& world, HostId asking, std::string_view name,
                                          std::uint16_t port) {
  using What = NameTrouble::What;
  if (Link* const cut = cut_off_by(world, asking)) {
    cut->count_cut(0);
    return std::nullopt;
  }
  NameAnswer answer{failure(Errc::host_not_found), world.options.resolve_latency};
  const auto known = world.host_by_name.find(name);
  if (known == world.host_by_name.end()) {
    const auto shared = world.shared_names.find(name);
    if (shared == world.shared_names.end()) return answer;
    return answer_for_group(world, asking, shared->second, port);
  }
  HostId meant = known->second;
  const NameTrouble* trouble = world.hosts[meant].name_trouble.get();
  if (trouble != nullptr && trouble->is_of_groups) trouble = nullptr;
  if (trouble != nullptr) {
    world.took_effect(FaultKind::names, {meant});
    if (trouble->what == What::unanswered || trouble->what == What::unknown)
      return with_trouble(std::move(answer), *trouble);
    if (trouble->what == What::moved) meant = trouble->moved_to;
  }
  world.connects[link_id(asking, meant)].has_looked_up = true;
  answer.endpoints = world.hosts[meant].dead_networks.empty()
                         ? world.hosts[meant].endpoints(port)
                         : records_of(world, {&meant, 1}, port);
  return trouble != nullptr ? with_trouble(std::move(answer), *trouble) : std::move(answer);
}

// A lookup in progress. The timer fires when the answer arrives, or when it is time to ask again.
class Lookup final : public Timer {
 public:
  Lookup(WorldImpl& world, ProcessInstance& holder, ResolveOperation& operation)
      : world_(world), holder_(holder), operation_(operation) {
    operation_.backend = this;
    auto known = in_hosts_file(holder_.host, operation_.host(), operation_.port());
    if (known) {
      expect({std::move(*known), world_.options.resolve_latency});
      holder_.clock.arm(*this, answered_at_);
    } else {
      ask();
    }
  }

  void fire() noexcept override {
    if (holder_.clock.now() < answered_at_) {
      if (attempts_ < attempts_max) return ask();
      answer_ = failure(Errc::resolve_again);
    }
    const std::string& name = operation_.host();
    if (!answer_ && answer_.error() == Errc::host_not_found &&
        !world_.host_by_name.contains(name) && !world_.shared_names.contains(name))
      world_.observe([&](Observer& observer) { observer.name_unknown(holder_.process.id, name); });
    // Every host has both families, so an answer only lacks one if that query has failed.
    keep_family(answer_, operation_.family(), Errc::resolve_again);
    operation_.backend = nullptr;
    operation_.finish(std::move(answer_));
    delete this;
  }

 private:
  // An answer to an earlier question still counts.
  void ask() {
    ++attempts_;
    auto answer = ask_name_server(world_, holder_.host.id, operation_.host(), operation_.port());
    if (answer) {
      expect(std::move(*answer));
    } else {
      world_.observe([&](Observer& observer) { observer.lookup_unanswered(holder_.process.id); });
    }
    const TimePoint patient_until = saturating_add(holder_.clock.now(), attempt_patience);
    holder_.clock.arm(*this, std::min(answered_at_, patient_until));
  }
  void expect(NameAnswer answer) {
    const TimePoint at = saturating_add(holder_.clock.now(), answer.after);
    if (at >= answered_at_) return;
    answered_at_ = at;
    answer_ = std::move(answer.endpoints);
  }

  WorldImpl& world_;
  ProcessInstance& holder_;
  ResolveOperation& operation_;
  int attempts_ = 0;
  TimePoint answered_at_ = TimePoint::max();
  Result<std::vector<Endpoint>> answer_;
};

}  // namespace

void SimNetwork::start_resolve(ResolveOperation& operation) {
  if (const auto literal = Address::parse(operation.host())) {
    Result<std::vector<Endpoint>> itself = std::vector{Endpoint(*literal, operation.port())};
    keep_family(itself, operation.family(), Errc::host_not_found);
    return operation.finish(std::move(itself));
  }
  new Lookup(world_, holder_, operation);  // deleted when it is done or forgotten
}

void SimNetwork::forget_resolve(ResolveOperation& operation) noexcept {
  auto* const lookup = static_cast<Lookup*>(operation.backend);
  holder_.clock.disarm(*lookup);
  delete lookup;
}

}  // namespace piccolo
