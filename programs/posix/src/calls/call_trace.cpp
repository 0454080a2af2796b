#include "calls/call_trace.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstring>
#include <utility>

#include "calls/argument_text.hpp"
#include "machine/call_names.hpp"
#include "piccolo/net_sim/program_events.hpp"

namespace piccolo::posix {

CallTrace::CallTrace(Process& process, Thread& thread)
    : call_{process, thread},
      number_(thread.cpu.rax),
      registers_{thread.cpu.rdi, thread.cpu.rsi, thread.cpu.rdx,
                 thread.cpu.r10, thread.cpu.r8,  thread.cpu.r9},
      row_(find_row(number_)) {
  if (row_ == nullptr || row_->invoke == nullptr) {
    arguments_.emplace_back("...");
    return;
  }
  for (std::size_t index = 0; index < row_->parameters.size(); ++index)
    arguments_.push_back(argument_text(call_, *row_, registers_, index, std::nullopt));
}

void CallTrace::blocked() {
  if (!std::exchange(was_blocked_, true)) report("<unfinished ...>");
}

void CallTrace::finished(SysResult result) {
  if (call_.process.has_ended() || call_.thread.ended) return report("= ?");
  if (result == call_waits) return report("= ? (interrupted by a signal)");
  const bool is_error = result < 0 && result > -4096;
  if (const char* const name = is_error ? ::strerrorname_np(static_cast<int>(-result)) : nullptr)
    return report(fmt::format("= -1 {} ({})", name, ::strerrordesc_np(static_cast<int>(-result))));
  if (row_ == nullptr) return report(fmt::format("= {}", result));
  for (std::size_t index = 0; index < row_->parameters.size(); ++index) {
    if (shows_output(*row_, index))
      arguments_[index] = argument_text(call_, *row_, registers_, index, result);
  }
  report(row_->result_is_address ? fmt::format("= {:#x}", result) : fmt::format("= {}", result));
}

void CallTrace::report(const std::string& outcome) const {
  if (row_ != nullptr && row_->status == Row::Status::internal) return;
  program_events::called(call_.process.env,
                         fmt::format("[{}] {}({}) {}", call_.thread.id, call_name(number_),
                                     fmt::join(arguments_, ", "), outcome));
}

}  // namespace piccolo::posix
