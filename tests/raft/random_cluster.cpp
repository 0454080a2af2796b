#include "random_cluster.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "describe.hpp"
#include "starts.hpp"

namespace piccolo::raft::test {
namespace {

constexpr std::size_t network_max = 60;
constexpr std::size_t leader_timeout = 10;  // heartbeats

}  // namespace

RandomCluster::RandomCluster(std::uint64_t seed, std::size_t voters) : random_(seed) {
  const bool is_founded = voters != 0;
  if (!is_founded) voters = 1 + draw(5);
  const std::size_t servers = std::max<std::size_t>(3, voters + draw(2));
  const auto one_of = [this](std::initializer_list<std::size_t> sizes) {
    return sizes.begin()[draw(sizes.size())];
  };
  const Limits limits{.message_bytes = one_of({1, 150, 1'000'000}),
                      .in_flight_bytes = one_of({1, 300, 1'000'000}),
                      .uncommitted_bytes = one_of({300, 1'000'000})};
  for (ServerId id = 1; id <= servers; ++id) {
    const bool has_log = is_founded && id <= voters;
    machines_.emplace_back(id, has_log ? new_cluster(voters) : Stored(), limits);
  }
  for (ServerId id = 1; id <= voters; ++id) first_voters_.servers.push_back({id, "", true});
  // Some seeds have none of a kind of event, others many.
  const auto often = [this](std::uint64_t most) { return draw(3) == 0 ? 0 : 1 + draw(most); };
  choices_ = {{400 + draw(2'000), &RandomCluster::deliver_any},
              {often(100), &RandomCluster::deliver_part},
              {often(300), &RandomCluster::lose_any},
              {100 + draw(1'000), &RandomCluster::write_any},
              {20 + draw(200), &RandomCluster::time_out_heartbeat},
              {5 + draw(60), &RandomCluster::time_out_leader},
              {5 + draw(60), &RandomCluster::time_out_election},
              {20 + draw(300), &RandomCluster::propose},
              {often(100), &RandomCluster::read},
              {often(50), &RandomCluster::take_snapshot},
              {often(30), &RandomCluster::restart_any},
              {often(10), &RandomCluster::fail_in_step},
              {often(100), &RandomCluster::change_configuration},
              {often(20), &RandomCluster::transfer},
              {20, &RandomCluster::found},
              {often(20), &RandomCluster::isolate}};
  for (const Choice& choice : choices_) total_weight_ += choice.weight;
}

void RandomCluster::run(std::size_t steps) {
  for (; steps > 0; --steps) {
    std::uint64_t drawn = draw(total_weight_);
    auto choice = choices_.begin();
    for (; drawn >= choice->weight; ++choice) drawn -= choice->weight;
    (this->*choice->act)();
    while (network_.size() > network_max) lose_any();
  }
}

Machine* RandomCluster::leader() {
  Machine* latest = nullptr;
  for (Machine& machine : machines_) {
    const bool is_later = latest == nullptr || machine.raft().term() > latest->raft().term();
    if (machine.raft().role() == Role::leader && is_later) latest = &machine;
  }
  return latest;
}

Actions RandomCluster::step(Machine& machine, const Happening& happening) {
  const Before before(machine.raft());
  Actions actions = machine.step(happening);
  check(machine, before, actions);
  post(actions);
  return actions;
}

void RandomCluster::check(Machine& machine, const Before& before, const Actions& actions) {
  std::vector<const Raft*> servers;
  for (const Machine& each : machines_) servers.push_back(&each.raft());
  truth_.check(before, machine.raft(), actions, servers);
  if (actions.restore) ++counts_["restored"];
  if (actions.drop_from != 0) ++counts_["dropped entries"];
  if (actions.read) ++counts_[actions.read->index == 0 ? "refused read" : "read"];
  const bool leads = machine.raft().role() == Role::leader;
  if (leads && before.role != Role::leader) ++counts_["elected"];
}

void RandomCluster::post(const Actions& actions) {
  for (const Message& message : actions.messages) {
    if (isolated_.contains(message.from) || isolated_.contains(message.to)) {
      lose(message);
    } else {
      network_.push_back(message);
    }
  }
}

void RandomCluster::lose(const Message& message) {
  if (!std::holds_alternative<InstallSnapshot>(message.body)) return;
  step(machines_[message.from - 1], SnapshotLost{message.to});
}

void RandomCluster::deliver(std::size_t message) {
  const Message taken = network_[message];
  if (draw(10) != 0) network_.erase(network_.begin() + static_cast<std::ptrdiff_t>(message));
  step(machines_[taken.to - 1], Receive{taken});
}

void RandomCluster::deliver_any() {
  if (network_.empty()) return;
  // Most networks keep the order most of the time.
  deliver(draw(2) == 0 ? 0 : draw(network_.size()));
}

void RandomCluster::deliver_part() {
  const ServerId from = any().raft().self();
  step(any(), Receiving{from});
}

void RandomCluster::lose_any() {
  if (network_.empty()) return;
  const std::size_t lost = draw(network_.size());
  const Message message = network_[lost];
  network_.erase(network_.begin() + static_cast<std::ptrdiff_t>(lost));
  lose(message);
}

void RandomCluster::write_any() {
  Machine& machine = any();
  const std::size_t waiting = machine.disk().waiting.size();
  if (waiting > 0) step(machine, Write{1 + draw(waiting)});
}

void RandomCluster::time_out_heartbeat() { step(any(), HeartbeatTimeout()); }
void RandomCluster::time_out_leader() { step(any(), LeaderTimeout()); }
void RandomCluster::time_out_election() { step(any(), ElectionTimeout()); }

void RandomCluster::propose() {
  // Sometimes an old leader.
  Machine* const latest = leader();
  Machine& machine = latest == nullptr || draw(4) == 0 ? any() : *latest;
  const auto command = std::make_shared<const std::string>(std::to_string(++next_number_));
  const Actions actions = step(machine, Propose{command});
  if (actions.proposed == 0) return;
  const bool is_new = proposals_[actions.proposed].emplace(machine.raft().term(), *command).second;
  if (!is_new) throw Violation("two proposals have the same index and term");
}

void RandomCluster::read() { step(any(), Read{read_id(truth_.committed(), ++next_number_)}); }

void RandomCluster::take_snapshot() {
  Machine& machine = any();
  const Index old = machine.raft().snapshot().last_included.index;
  const Index committed = machine.raft().commit_index();
  if (committed == old) return;
  const Index last_included = old + 1 + draw(committed - old);
  step(machine, TakeSnapshot{last_included, draw(last_included + 1)});
  ++counts_["snapshot"];
}

void RandomCluster::restart_any() {
  Machine& machine = any();
  may_found_ = may_found_ && &machine != &machines_.front();
  step(machine, Restart{draw(machine.disk().waiting.size() + 1)});
  for (Machine& other : machines_) {
    if (&other != &machine) step(other, SnapshotLost{machine.raft().self()});
  }
}

void RandomCluster::fail_in_step() {
  if (network_.empty()) return;
  const Message message = network_[draw(network_.size())];
  Machine& machine = machines_[message.to - 1];
  may_found_ = may_found_ && &machine != &machines_.front();
  machine.step_and_fail(Receive{message}, draw(4));
  for (Machine& other : machines_) {
    if (&other != &machine) step(other, SnapshotLost{message.to});
  }
}

// If the first server loses its log, it may do it again. Messages from before can still arrive.
void RandomCluster::found() {
  if (may_found_) step(machines_.front(), Found{first_voters_});
  may_found_ = std::ranges::all_of(
      machines_, [](const Machine& machine) { return machine.raft().log().last_index() == 0; });
}

void RandomCluster::change_configuration() {
  Machine* const latest = leader();
  Machine& machine = latest == nullptr || draw(4) == 0 ? any() : *latest;
  Configuration next = machine.raft().configuration();
  const ServerId changed = 1 + draw(machines_.size());
  const auto known = std::ranges::find(next.servers, changed, &Server::id);
  if (known == next.servers.end()) {
    next.servers.push_back({changed, "", draw(4) == 0});
  } else if (draw(2) == 0) {
    known->votes = !known->votes;
  } else {
    next.servers.erase(known);
  }
  if (step(machine, ChangeConfiguration{next}).proposed != 0) ++counts_["configuration"];
}

void RandomCluster::transfer() { step(any(), TransferLeadership{1 + draw(machines_.size())}); }

void RandomCluster::isolate() {
  isolated_.clear();
  while (draw(2) == 0) isolated_.insert(1 + draw(machines_.size()));
}

// ---- without faults ----

std::size_t RandomCluster::settle() {
  isolated_.clear();
  while (!network_.empty()) lose_any();
  found();
  found();
  std::vector<Timer> timers(machines_.size());
  Index command = 0;
  for (std::size_t ticks = 0; ticks < 100 * leader_timeout; ++ticks) {
    tick(timers);
    Machine* const latest = leader();
    if (latest == nullptr) continue;
    const bool is_lost =
        command != 0 && truth_.committed() >= command && *truth_.committed(command).data != "last";
    if (command == 0 || is_lost || latest->raft().log().last_index() < command) {
      command = step(*latest, Propose{std::make_shared<const std::string>("last")}).proposed;
      if (command != 0) proposals_[command][latest->raft().term()] = "last";
    } else if (is_settled(command)) {
      return ticks / leader_timeout;
    }
  }
  throw Violation("no command is committed" + text());
}

bool RandomCluster::is_settled(Index command) const {
  if (truth_.committed() < command || *truth_.committed(command).data != "last") return false;
  const auto leads = [](const Machine& machine) { return machine.raft().role() == Role::leader; };
  const auto leader = std::ranges::find_if(machines_, leads);
  if (leader == machines_.end()) return false;
  return std::ranges::all_of(leader->raft().configuration().servers, [&](const Server& server) {
    return machines_[server.id - 1].raft().commit_index() >= command;
  });
}

// One interval between heartbeats. All messages arrive, and all disks write.
void RandomCluster::tick(std::vector<Timer>& timers) {
  const auto restart = [&](const Machine& machine) {
    timers[machine.raft().self() - 1] = {leader_timeout, leader_timeout + draw(leader_timeout)};
  };
  const auto happen = [&](Machine& machine, const Happening& happening) {
    if (step(machine, happening).restart_timers) restart(machine);
  };
  for (Machine& machine : machines_) {
    Timer& timer = timers[machine.raft().self() - 1];
    if (machine.raft().role() == Role::leader) happen(machine, HeartbeatTimeout());
    if (timer.leader == 0) {
      timer.leader = leader_timeout;
      happen(machine, LeaderTimeout());
    }
    if (timer.election == 0) {
      timer.election = leader_timeout + draw(leader_timeout);
      happen(machine, ElectionTimeout());
    }
    --timer.leader;
    --timer.election;
  }
  const auto write_all = [&] {
    for (Machine& machine : machines_) {
      if (!machine.disk().waiting.empty()) happen(machine, Write{machine.disk().waiting.size()});
    }
  };
  write_all();
  for (std::size_t delivered = 0; !network_.empty(); ++delivered) {
    if (delivered > 10'000) throw Violation("the servers never stop talking" + text());
    const Message message = network_.front();
    network_.erase(network_.begin());
    happen(machines_[message.to - 1], Receive{message});
    write_all();
  }
}

std::string RandomCluster::text() const {
  std::string text;
  for (const Machine& machine : machines_) {
    text += "\n" + describe(machine);
  }
  return text;
}

void RandomCluster::check_proposals() const {
  for (Index index = 1; index <= truth_.committed(); ++index) {
    const Entry& entry = truth_.committed(index);
    if (entry.kind != Entry::Kind::command) continue;
    if (proposals_.at(index).at(entry.term) != *entry.data) {
      throw Violation("another command is committed than the one proposed at " +
                      std::to_string(index));
    }
  }
}

}  // namespace piccolo::raft::test
