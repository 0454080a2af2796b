#pragma once

// A cluster in memory, to which everything happens that can, in an order that depends on the seed.

#include <cstddef>
#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "machine.hpp"
#include "truth.hpp"

namespace piccolo::raft::test {

class RandomCluster {
 public:
  // `voters` 0: depends on the seed. Then the cluster also has to be founded.
  explicit RandomCluster(std::uint64_t seed, std::size_t voters = 0);

  // All functions throw `Violation`.
  void run(std::size_t steps);
  // Ends all faults, and gives each server exact timers. Returns after how many time-outs of a
  // leader a new command was committed, and all members had it.
  std::size_t settle();
  void check_proposals() const;
  std::string text() const;  // one line for each server

  const std::vector<Machine>& machines() const noexcept { return machines_; }
  const std::vector<Message>& network() const noexcept { return network_; }
  const Truth& truth() const noexcept { return truth_; }
  // What has happened, for tests that want to know whether it ever does.
  const std::map<std::string, std::size_t>& counts() const noexcept { return counts_; }

 private:
  struct Choice {
    std::uint64_t weight;
    void (RandomCluster::*act)();
  };
  struct Timer {
    std::size_t leader = 0;
    std::size_t election = 0;
  };

  std::uint64_t draw(std::uint64_t below) { return random_() % below; }
  Machine& any() { return machines_[draw(machines_.size())]; }
  Machine* leader();

  Actions step(Machine& machine, const Happening& happening);
  void check(Machine& machine, const Before& before, const Actions& actions);
  void post(const Actions& actions);
  void lose(const Message& message);
  void deliver(std::size_t message);

  void deliver_any();
  void deliver_part();
  void lose_any();
  void write_any();
  void time_out_heartbeat();
  void time_out_leader();
  void time_out_election();
  void propose();
  void read();
  void take_snapshot();
  void restart_any();
  void fail_in_step();
  void found();
  void change_configuration();
  void transfer();
  void isolate();

  void tick(std::vector<Timer>& timers);
  bool is_settled(Index command) const;

  std::mt19937_64 random_;
  std::vector<Choice> choices_;
  std::uint64_t total_weight_ = 0;
  std::vector<Machine> machines_;  // the server with id 1 is the first
  std::vector<Message> network_;
  std::set<ServerId> isolated_;
  Configuration first_voters_;
  bool may_found_ = false;  // the first server has seen that no server has a log
  std::map<Index, std::map<Term, std::string>> proposals_;
  std::uint64_t next_number_ = 0;
  Truth truth_;
  std::map<std::string, std::size_t> counts_;
};

}  // namespace piccolo::raft::test
