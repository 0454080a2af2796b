#include "piccolo/posix/detail/thread_list.hpp"

#include <fmt/format.h>

#include "machine/call_names.hpp"
#include "piccolo/net_sim/host_state.hpp"
#include "process/crash.hpp"
#include "process/process_table.hpp"
#include "process/program_name.hpp"

namespace piccolo::posix {

std::string describe_threads(Env& env) {
  constexpr std::size_t most = 24;
  std::string text;
  std::size_t count = 0;
  for (const auto& [id, process] : host_state<ProcessTable>(env)->processes()) {
    for (const Thread& each : process->threads()) {
      if (++count > most) continue;
      const std::string place = place_and_stack(*process, each.cpu);
      text += fmt::format(
          "\nthread {} of `{}` {}{}", each.id, program_name(process->started_with),
          each.cpu.has_all_registers != 0 ? "runs" : "waits at `" + call_name(each.cpu.rax) + "`",
          place.substr(0, place.find('\n')));
    }
  }
  return count > most ? text + fmt::format("\nand {} more threads", count - most) : text;
}

}  // namespace piccolo::posix
