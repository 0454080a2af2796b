#include "starts/start_transaction.hpp"

#include <algorithm>
#include <tuple>

#include "process/process_table.hpp"

namespace piccolo::posix {

StartTransaction::StartTransaction(Process& process, const StartWorld& world)
    : tape(world.random_key),
      process_(process),
      first_(process.threads().front()),
      first_before_(first_),
      time_slice_(first_.time_slice),
      clones_(first_.clones),
      memory_(process.memory),
      descriptors_max_(process.files.most),
      signals_(process.signals.inherited(false)),
      identity_(process.identity),
      file_system_(process.file_system),
      clocks_(process.clocks),
      last_id_(process.table.last_id()),
      last_pipe_(process.table.last_pipe) {
  const DescriptorTable& files = process.files;
  for (const int each : files.all_open())
    descriptors_.push_back(
        {each, files.share(each), files.find(each)->flags, files.close_on_exec(each)});
  process.clocks.detach(world.monotonic, world.wall);
  process.tape = &tape;
}

// NOLINTNEXTLINE(bugprone-exception-escape): only if this machine is out of memory
StartTransaction::~StartTransaction() {
  for (Thread& each : process_.threads()) process_.table.futexes.stop_waiting(each);
  process_.table.caller = {&process_, &first_};
  while (process_.threads().size() > 1) process_.threads().pop_back();
  first_before_.restore(first_);
  first_.time_slice = time_slice_;
  first_.clones = clones_;
  process_.table.reuse_ids_after(last_id_);
  process_.memory = memory_;
  process_.clocks = clocks_;
  if (!is_committed_) roll_back();
  process_.tape = nullptr;
}

void StartTransaction::roll_back() {
  DescriptorTable& files = process_.files;
  files.close_all();
  files.most = descriptors_max_;
  for (const Descriptor& each : descriptors_) {
    files.replace(each.number, each.file, each.close_on_exec);
    each.file->flags = each.flags;
  }
  process_.signals = signals_;
  process_.identity = identity_;
  process_.file_system = file_system_;
  process_.table.last_pipe = last_pipe_;
}

bool StartTransaction::is_inherited(std::uint64_t descriptor) const noexcept {
  const File* const file = process_.files.find(static_cast<int>(descriptor));
  return std::ranges::any_of(descriptors_,
                             [file](const Descriptor& each) { return each.file.get() == file; });
}

SysResult StartTransaction::make(Thread& thread) {
  process_.table.caller = {&process_, &thread};
  const SysResult result = make_call(process_, thread);
  thread.rest_of_call.reset();
  return tape.ends_start() ? call_continues : result;
}

bool StartTransaction::replay(const RecordedCall& call) {
  CpuState& cpu = first_.cpu;
  std::tie(cpu.rax, cpu.rdi, cpu.rsi, cpu.rdx, cpu.r10, cpu.r8, cpu.r9) =
      std::tuple_cat(call.registers);
  tape.begin_call(CallTape::Mode::replays, call.inputs);
  first_.begin_call();
  const SysResult result = make(first_);
  first_.end_wait();
  first_.end_call();
  first_.held_files.clear();
  return result == call.result && tape.digest() == call.digest;
}

}  // namespace piccolo::posix
