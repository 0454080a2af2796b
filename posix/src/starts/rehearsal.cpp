#include "starts/rehearsal.hpp"

#include <sys/syscall.h>

#include <algorithm>
#include <initializer_list>
#include <list>
#include <string_view>
#include <utility>

#include "fs/stored_inode.hpp"
#include "piccolo/net_sim/detail/host_limits.hpp"
#include "scheduler/computation.hpp"
#include "starts/call_kinds.hpp"

namespace piccolo::posix {
namespace {

// A shorter start is not worth its memory.
constexpr std::size_t modules_min = 32;
// Code that reads the clock before so few modules is probably no longer starting. It may be
// setting a deadline for its first request, which needs the resolver and some codecs.
constexpr std::size_t modules_of_first_request = 16;
constexpr std::size_t calls_max = 500'000;
constexpr std::size_t calls_per_turn = 1000;

bool is_clock_reading(std::uint64_t call) noexcept {
  return call == SYS_clock_gettime || call == SYS_gettimeofday || call == SYS_time;
}

bool has_ending(std::string_view name, std::initializer_list<std::string_view> endings) noexcept {
  return std::ranges::any_of(endings,
                             [name](std::string_view each) { return name.ends_with(each); });
}

bool may_grow_memory(std::uint64_t call) noexcept {
  return call == SYS_mmap || call == SYS_mremap || call == SYS_mprotect || call == SYS_brk;
}

// Threads run in turn, until none can go on without the outside or without time passing.
class Rehearsal {
 public:
  // Saves the process when it has opened so many modules.
  Rehearsal(Process& process, const StartWorld& world, std::size_t cut);

  void run(bool ends_at_cut);
  // Where the start should be cut; 0 if it should not be saved.
  std::size_t best_cut() const noexcept;

  SavedStart result;

 private:
  struct Runner {
    enum class State : std::uint8_t { runnable, waits, is_outside };
    Runner(Process& process, Thread& of_thread)
        : thread(of_thread), computation(process, of_thread) {}

    Thread& thread;
    Computation computation;
    State state = State::runnable;
    CallKind kind = CallKind::own;  // of its current call
  };

  void take_turn(Runner& runner);
  void attempt_call(Runner& runner);
  void note_call(std::uint64_t call, SysResult call_result);
  void note_open(const Dentry& file);
  void save();

  Process& process_;
  const StartWorld& world_;
  StartTransaction transaction_;
  std::list<Runner> runners_;
  SeedMentions seed_mentions_;
  const std::size_t cut_;
  std::vector<bool> has_read_clock_;  // after each module that it has opened
  std::size_t calls_ = 0;
  bool ends_at_cut_ = false;
  bool is_at_cut_ = false;
  bool is_over_ = false;
};

Rehearsal::Rehearsal(Process& process, const StartWorld& world, std::size_t cut)
    : process_(process), world_(world), transaction_(process, world), cut_(cut) {
  CallTape& tape = transaction_.tape;
  tape.see_output = [this](std::string_view bytes) { seed_mentions_.search(bytes); };
  for (const std::string& each : process.started_with.arguments) seed_mentions_.search(each);
  process.memory = process.memory->snapshot();
  Thread& first = process.threads().front();
  process.give_random_numbers(first, tape.random);
  first.cpu.time_stamp = static_cast<std::uint64_t>(world.monotonic.count());
  write_seed_placeholder(process);
  runners_.emplace_back(process, first);
}

void Rehearsal::run(bool ends_at_cut) {
  ends_at_cut_ = ends_at_cut;
  for (std::size_t before = SIZE_MAX; !is_over_ && std::exchange(before, calls_) != calls_;) {
    for (Runner& each : runners_) take_turn(each);
  }
}

void Rehearsal::take_turn(Runner& runner) {
  using enum Runner::State;
  Thread& thread = runner.thread;
  const std::size_t end = calls_ + calls_per_turn;
  while (!is_over_ && runner.state == runnable && calls_ < end) {
    const CpuStop stop = runner.computation.run();
    is_over_ = stop.reason == CpuStop::Reason::fault;
    if (stop.reason != CpuStop::Reason::call) return;
    const bool yields = thread.cpu.rax == SYS_sched_yield;
    thread.begin_call();
    transaction_.tape.begin_call(CallTape::Mode::off);
    runner.kind = kind_of_call(process_, thread, transaction_);
    attempt_call(runner);
    // A wake-up must not get lost in a call that is made again after the cut.
    for (Runner& each : runners_) {
      if (each.state != waits || !each.thread.is_woken() || is_over_) continue;
      each.thread.end_wait();
      each.thread.is_repeated = true;
      attempt_call(each);
    }
    if (std::exchange(is_at_cut_, false) && !is_over_) save();
    if (yields) return;
  }
}

void Rehearsal::attempt_call(Runner& runner) {
  using enum Runner::State;
  runner.state = is_outside;
  if (runner.kind == CallKind::outside) return;
  Thread& thread = runner.thread;
  CpuState& cpu = thread.cpu;
  CallTape& tape = transaction_.tape;
  const std::array registers{cpu.rax, cpu.rdi, cpu.rsi, cpu.rdx, cpu.r10, cpu.r8, cpu.r9};
  tape.begin_call(runner.kind == CallKind::own ? CallTape::Mode::off : CallTape::Mode::records);
  const SysResult outcome = cpu.rax == SYS_sched_yield ? 0 : transaction_.make(thread);
  runner.state = outcome == call_waits ? waits : runnable;
  if (outcome == call_waits) {
    is_over_ = thread.written > 0;  // it could not be made again
    return;
  }
  if (runner.kind != CallKind::own) {
    result.calls.push_back(
        {registers, tape.inputs(), outcome, tape.digest(), runner.kind == CallKind::change});
  }
  tape.begin_call(CallTape::Mode::off);
  thread.end_wait();
  thread.end_call();
  thread.held_files.clear();
  cpu.rax = static_cast<std::uint64_t>(outcome);
  note_call(registers.front(), outcome);
}

void Rehearsal::note_call(std::uint64_t call, SysResult call_result) {
  // How often a heap grows depends on the lengths of paths.
  if (call != SYS_brk) ++calls_;
  const bool may_run_out =
      may_grow_memory(call) &&
      process_.memory->writable_bytes() > detail::host_limits(process_.env).memory / 2;
  is_over_ = call_result == call_continues || calls_ >= calls_max || may_run_out ||
             process_.may_have_signal(process_.threads().front());
  if (process_.threads().size() > runners_.size())
    runners_.emplace_back(process_, process_.threads().back());
  if (is_clock_reading(call) && !has_read_clock_.empty()) has_read_clock_.back() = true;
  if ((call != SYS_open && call != SYS_openat) || call_result < 0) return;
  if (const DentryPtr& file = process_.files.find(static_cast<int>(call_result))->dentry)
    note_open(*file);
}

void Rehearsal::note_open(const Dentry& file) {
  StoredInode* const stored = file.inode().stored();
  if (stored == nullptr || stored->is_directory()) return;
  seed_mentions_.search_opened(file.name(), *stored);
  if (!has_ending(file.name(), {".py", ".pyc", ".so", ".js", ".cjs", ".mjs", ".ts", ".node"}))
    return;
  has_read_clock_.push_back(false);
  is_at_cut_ = has_read_clock_.size() == cut_;
}

void Rehearsal::save() {
  constexpr std::uint64_t size_of_syscall = 2;
  is_over_ = ends_at_cut_;
  auto seed_copies = find_seed_copies(process_);
  const auto can_change = [](const auto& each) {
    return each.second.object != nullptr && each.second.object->can_change();
  };
  if (!seed_copies || std::ranges::any_of(process_.memory->areas().map(), can_change)) return;
  result.process = std::make_unique<SavedProcess>(process_.memory->snapshot());
  SavedProcess& saved = *result.process;
  for (const Runner& each : runners_) {
    SavedThread& thread = saved.threads.emplace_back(each.thread);
    if (each.state != Runner::State::runnable) thread.cpu.rip -= size_of_syscall;
  }
  saved.seed_copies = std::move(*seed_copies);
  saved.calls = result.calls.size();
  saved.modules = cut_;
  saved.elapsed = process_.clocks.peek(ClockBase::monotonic) - world_.monotonic;
}

std::size_t Rehearsal::best_cut() const noexcept {
  const std::size_t modules = has_read_clock_.size();
  if (modules < modules_min || seed_mentions_.has_found()) return 0;
  std::size_t cut = modules - modules_of_first_request;
  while (cut < modules && !has_read_clock_[cut - 1]) ++cut;
  return cut;
}

}  // namespace

SavedStart rehearse_start(Process& process, const StartWorld& world, std::size_t likely_modules) {
  SavedStart start;
  std::size_t cut = 0;
  {
    Rehearsal whole(process, world, likely_modules);
    whole.run(false);
    cut = whole.best_cut();
    start = std::move(whole.result);
  }
  if (cut == likely_modules) return start;
  start.process.reset();
  if (cut == 0) return start;
  Rehearsal shorter(process, world, cut);
  shorter.run(true);
  start.process = std::move(shorter.result.process);
  return start;
}

}  // namespace piccolo::posix
