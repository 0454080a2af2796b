#include "debug/debugger.hpp"

#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "debug/debugger_link.hpp"
#include "machine/call_names.hpp"
#include "machine/debug_hooks.hpp"
#include "machine/guard.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "process/process_tree.hpp"

namespace piccolo::posix {
namespace {

struct MappedCode {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  std::uint64_t offset = 0;
  std::string path;
  auto operator<=>(const MappedCode&) const = default;
};

std::vector<MappedCode> code_of(const Process& process) {
  std::vector<MappedCode> code;
  for (const auto& [begin, area] : process.memory->areas().map()) {
    if ((area.protection & PROT_EXEC) != 0 && area.object != nullptr && !area.is_shared)
      code.push_back({begin, area.end, area.offset, area.object->host_path()});
  }
  return code;
}

std::string cell_of(std::string_view text) {
  std::string cell(text);
  std::ranges::replace_if(cell, [](unsigned char each) { return each < ' '; }, '?');
  return cell;
}

std::string registers_of(const CpuState& cpu) {
  return fmt::format(
      "rax={:x} rbx={:x} rcx={:x} rdx={:x} rsi={:x} rdi={:x} rbp={:x} rsp={:x} r8={:x} r9={:x} "
      "r10={:x} r11={:x} r12={:x} r13={:x} r14={:x} r15={:x} rip={:x} fs_base={:x}",
      cpu.rax, cpu.rbx, cpu.rcx, cpu.rdx, cpu.rsi, cpu.rdi, cpu.rbp, cpu.rsp, cpu.r8, cpu.r9,
      cpu.r10, cpu.r11, cpu.r12, cpu.r13, cpu.r14, cpu.r15, cpu.rip, cpu.thread_storage);
}

std::string state_of(const Process& process, const Thread& thread) {
  if (process.is_stopped()) return "stopped";
  if (!thread.is_parked() || thread.cpu.has_all_registers != 0) return "";
  return fmt::format("waits in {}", call_name(thread.cpu.rax));
}

class Debugger {
 public:
  void add(ProcessTree& tree) { trees_.push_back(&tree); }
  void remove(ProcessTree& tree) noexcept { std::erase(trees_, &tree); }

  void pages_change(std::uint64_t begin, std::uint64_t end) noexcept {
    is_running_current_ = false;
    const DebuggerLink& link = debugger_link();
    bool is_watched = false;
    for (const auto& [first, last] : std::span(link.watched).first(link.watched_count)) {
      if (last <= begin || end <= first) continue;
      is_watched = true;
      std::erase_if(told_, [low = first, high = last](const MappedCode& each) {
        return each.begin < high && low < each.end;
      });
    }
    if (is_watched && !is_serving_) tell_debugger(DebugEvent::code_moves, begin, end);
  }

  void thread_runs(Process& process, const Thread& thread) {
    process.memory->move_in();
    DebuggerLink& link = debugger_link();
    const bool is_switch = &process != last_process_;
    const bool has_forgotten = std::exchange(link.forgets, 0) != 0;
    if (has_forgotten) told_.clear();
    if (is_running_current_ && !is_switch && thread.id == last_thread_ && !has_forgotten) return;
    const std::vector<MappedCode> code = set_running(process, thread);
    const auto wants = static_cast<DebugWants>(link.wants);
    if (wants == DebugWants::nothing) return;
    const std::size_t known = told_.size();
    told_.insert(code.begin(), code.end());
    if (told_.size() > known || (is_switch && wants == DebugWants::each_switch))
      tell_debugger(DebugEvent::thread_runs);
  }

  void thread_fails(const Process& process, const CpuState& cpu, std::string_view why) {
    const auto& threads = process.threads();
    auto thread = std::ranges::find(threads, &cpu, [](const Thread& each) { return &each.cpu; });
    if (thread == threads.end()) thread = std::ranges::find(threads, last_thread_, &Thread::id);
    set_running(process, thread != threads.end() ? *thread : threads.front());
    failed_cpu_ = &cpu;
    set_reply(cell_of(why.substr(0, why.find('\n'))));
    static_cast<void>(std::fflush(stdout));
    tell_debugger(DebugEvent::thread_fails);
    failed_cpu_ = nullptr;
  }

  void thread_is_preempted(const Process& process, const Thread& thread, std::string_view why) {
    set_running(process, thread);
    set_reply(cell_of(why));
    static_cast<void>(std::fflush(stdout));
    tell_debugger(DebugEvent::thread_is_preempted);
  }

  void serve(std::int64_t request) {
    std::string rows;
    std::int64_t index = 0;
    is_serving_ = true;
    for (ProcessTree* const tree : trees_) {
      for (Process& process : tree->processes()) {
        if (process.memory == nullptr) continue;
        for (const Thread& thread : process.threads()) {
          if (request == DebuggerLink::list_threads) rows += row_of(process, thread);
          if (request != index++) continue;
          process.memory->move_in();
          rows = row_of(process, thread) + rows_of(code_of(process));
        }
      }
    }
    is_serving_ = false;
    set_reply(std::move(rows));
  }

 private:
  std::string row_of(const Process& process, const Thread& thread) const {
    const bool has_failed =
        failed_cpu_ != nullptr && &process == last_process_ && thread.id == last_thread_;
    return fmt::format("{}\t{}\t{}\t{}\t{}\t{}\n", cell_of(program_events::node_name(process.env)),
                       process.id, thread.id, cell_of(thread.name), state_of(process, thread),
                       registers_of(has_failed ? *failed_cpu_ : thread.cpu));
  }

  static std::string rows_of(const std::vector<MappedCode>& code) {
    std::string rows;
    for (const auto& [begin, end, offset, path] : code)
      rows += fmt::format("{:x}\t{:x}\t{:x}\t{}\n", begin, end, offset, cell_of(path));
    return rows;
  }

  std::vector<MappedCode> set_running(const Process& process, const Thread& thread) {
    last_process_ = &process;
    last_thread_ = thread.id;
    is_running_current_ = true;
    std::vector<MappedCode> code = code_of(process);
    running_ = row_of(process, thread) + rows_of(code);
    debugger_link().running = {running_.data(), running_.size()};
    return code;
  }

  void set_reply(std::string text) {
    reply_ = std::move(text);
    debugger_link().reply = {reply_.data(), reply_.size()};
  }

  std::vector<ProcessTree*> trees_;
  const Process* last_process_ = nullptr;  // may have ended, and is only compared
  int last_thread_ = 0;
  const CpuState* failed_cpu_ = nullptr;
  std::set<MappedCode> told_;  // gdb has put its breakpoints there, if it has any
  std::string running_;
  std::string reply_;
  bool is_running_current_ = false;  // no pages have changed since `running_` was set
  bool is_serving_ = false;
};

// It outlives the prepared programs, which unmap their pages when the process ends.
Debugger& debugger() {
  static Debugger* const only = new Debugger;
  return *only;
}

constexpr DebugHooks hooks_of_debugger{
    [](std::uint64_t address, std::uint64_t size) noexcept {
      debugger().pages_change(address, address + size);
    },
    [](Process& process, const Thread& thread) { debugger().thread_runs(process, thread); },
    [](const Process& process, const CpuState& cpu, std::string_view why) {
      debugger().thread_fails(process, cpu, why);
    },
    [](const Process& process, const Thread& thread, std::string_view why) {
      debugger().thread_is_preempted(process, thread, why);
    },
    []() noexcept {
      if (std::exchange(debugger_link().passes_traps, 1) == 0)
        tell_debugger(DebugEvent::single_steps);
    },
    [](int signal) noexcept {
      tell_debugger(DebugEvent::simulator_faults, static_cast<std::uint64_t>(signal));
    }};

void begin_debugging() {
  // The stack of the running program can move away during the call.
  alignas(16) static std::array<std::byte, std::size_t{256} << 10U> stack;
  DebuggerLink& link = debugger_link();
  link.cpu = &running_cpu();
  link.is_stepping = &piccolo_posix_is_stepping;
  link.stack = stack.data() + stack.size();
  link.serve = [](std::int64_t request) { debugger().serve(request); };
  debug_hooks = &hooks_of_debugger;
  tell_debugger(DebugEvent::first_program);
}

}  // namespace

DebuggedTree::DebuggedTree(ProcessTree& tree) : tree_(tree) {
  if (debugger_link().is_attached == 0) return;
  if (debug_hooks == nullptr) begin_debugging();
  debugger().add(tree_);
}

DebuggedTree::~DebuggedTree() {
  if (debug_hooks != nullptr) debugger().remove(tree_);
}

}  // namespace piccolo::posix
