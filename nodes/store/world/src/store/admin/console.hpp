#pragma once

// The commands of an administrator.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/resp.hpp"
#include "piccolo/sim/simulation.hpp"
#include "store/clients.hpp"
#include "store/connection.hpp"
#include "store/machines.hpp"
#include "store/replicas.hpp"

namespace piccolo::sim {

// All of it outlives the programs.
struct AdministeredStore {
  Simulation& sim;
  StoreMachines& machines;
  StoreReplicas& replicas;
  StoreClients& clients;
  std::uint64_t changes = 0;  // that a leader has accepted
  std::uint64_t backups = 0;
};

// Each command has a connection of its own. Without a reply, its text is empty.
class AdminConsole {
 public:
  AdminConsole(Env& env, AdministeredStore& store)
      : store_(store), draws_(env.random.stream("backups")), connection_(env) {}

  // MEMBER ADD, REMOVE or LEAD, sent to `node`. Returns the text of the reply.
  Task<std::string> change(std::size_t node, std::string_view action, std::size_t member);
  Task<std::string> change_address(std::size_t node, std::string_view action,
                                   std::string_view address);
  Task<std::string> info(std::size_t node);
  // Whether a backup is complete. The invariant `backup` then checks its content.
  Task<bool> back_up(std::size_t node);
  // Asks the leader to make each healthy node a voter, and optionally to remove the others. True if
  // that was so before.
  Task<bool> restore_members(bool removes_faulty);

 private:
  Task<store::ReplyValue> ask(std::size_t node, std::string request);
  Task<store::ReplyValue> next(std::string requests, std::size_t count);

  AdministeredStore& store_;
  Draws draws_;
  StoreConnection connection_;
};

// The value of the line "name:value" in the text of INFO; empty if there is none.
std::string_view info_value(std::string_view info, std::string_view name);
// Its line about the member with this address.
std::string_view info_of_member(std::string_view info, const std::string& address);

}  // namespace piccolo::sim
