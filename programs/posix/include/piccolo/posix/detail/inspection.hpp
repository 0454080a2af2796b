#pragma once

// For `piccolo::programs`: what the programs of a host do, in more detail than observers see.
// Create it with `host_state<Inspection>` before a program starts. It does not change the run.

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <typeinfo>
#include <utility>
#include <vector>

#include "piccolo/net_sim/host_state.hpp"

namespace piccolo::detail {

struct Inspection {
  // Null if the host has none.
  static std::shared_ptr<Inspection> find(Env& env) {
    const HostStates& states = host_states(env);
    const auto found = states.find(typeid(Inspection));
    return found == states.end() ? nullptr : std::static_pointer_cast<Inspection>(found->second);
  }

  // Gets each write to standard output or error, after the observers have got its complete lines.
  std::function<void(const void* stream, std::string_view bytes)> wrote;

  // The members below are only updated if this is set.
  bool watches_calls = false;
  // A process has opened the empty path, or read /dev/null as its standard input.
  bool has_missed_input = false;
  std::string text;                  // to search for; may be empty
  std::vector<std::string> endings;  // it only counts before one of these, which are no longer
  // A process has read it, or had it in private memory at `munmap`, `execve` or its end.
  bool has_seen_text = false;
  // At the end of the last process. A tmpfs or a shared volume of a container counts, too.
  bool has_files_in_shm = false;
  // System V objects and POSIX message queues, by the call that made them and their id.
  std::set<std::pair<std::uint64_t, std::int64_t>> ipc_objects;
  // Constant parts of real files, by path and offset: each is only searched once.
  std::set<std::pair<std::string, std::uint64_t>> searched;
};

}  // namespace piccolo::detail
