#include "terminal/pseudo_terminals.hpp"

#include <cerrno>
#include <map>
#include <memory>

#include "files/times.hpp"
#include "piccolo/net_sim/host_state.hpp"
#include "process/process.hpp"
#include "terminal/terminal_end.hpp"

namespace piccolo::posix {
namespace {

struct TerminalsOfHost {
  std::map<int, std::weak_ptr<Terminal>> by_number;
};

std::shared_ptr<Terminal> find_terminal(Env& env, int number) {
  const auto terminals = host_state<TerminalsOfHost>(env);
  const auto found = terminals->by_number.find(number);
  if (found == terminals->by_number.end()) return nullptr;
  std::shared_ptr<Terminal> terminal = found->second.lock();
  return terminal != nullptr && terminal->master != nullptr ? terminal : nullptr;
}

// A number is taken until both ends are closed.
bool is_open_at_any_end(const std::weak_ptr<Terminal>& candidate) {
  const std::shared_ptr<Terminal> terminal = candidate.lock();
  return terminal != nullptr && (terminal->master != nullptr || !terminal->slaves.empty());
}

}  // namespace

OrErrno<FilePtr> open_terminal_master(Process& process, int flags) {
  constexpr int most_terminals = 4096;  // kernel.pty.max
  process.can_be_prepared = false;
  const auto terminals = host_state<TerminalsOfHost>(process.env);
  int number = 0;
  while (number < most_terminals && is_open_at_any_end(terminals->by_number[number])) ++number;
  if (number == most_terminals) return std::unexpected(-ENOSPC);
  auto terminal =
      std::make_shared<Terminal>(host_state<ProcessTable>(process.env), number,
                                 to_timespec(process.env.clock.wall_now().time_since_epoch()));
  terminals->by_number[number] = terminal;
  return std::make_shared<TerminalMaster>(std::move(terminal), flags & ~O_NOCTTY);
}

OrErrno<FilePtr> open_terminal_slave(Process& process, int number, int flags) {
  process.can_be_prepared = false;
  std::shared_ptr<Terminal> terminal = find_terminal(process.env, number);
  if (terminal == nullptr || terminal->is_locked) return std::unexpected(-EIO);
  if (terminal->is_exclusive) return std::unexpected(-EBUSY);
  if ((flags & O_NOCTTY) == 0) terminal->take_control(process, flags);
  return std::make_shared<TerminalSlave>(std::move(terminal), flags & ~O_NOCTTY);
}

OrErrno<FilePtr> open_controlling_terminal(Process& process, int flags) {
  process.can_be_prepared = false;
  std::shared_ptr<Terminal> terminal = Terminal::of(process);
  if (terminal == nullptr) return std::unexpected(-ENXIO);
  if (terminal->is_exclusive) return std::unexpected(-EBUSY);
  return std::make_shared<TerminalSlave>(std::move(terminal), flags & ~O_NOCTTY);
}

std::vector<std::shared_ptr<Terminal>> list_terminals(Env& env) {
  std::vector<std::shared_ptr<Terminal>> open;
  const auto terminals = host_state<TerminalsOfHost>(env);
  for (const auto& [number, unused] : terminals->by_number) {
    if (auto terminal = find_terminal(env, number)) open.push_back(std::move(terminal));
  }
  return open;
}

}  // namespace piccolo::posix
