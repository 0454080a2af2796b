#include "process/process.hpp"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <filesystem>
#include <utility>

#include "coverage/process_coverage.hpp"
#include "fs/mounts.hpp"
#include "fs/resolve.hpp"
#include "image/dynamic_symbols.hpp"
#include "image/late_strings.hpp"
#include "machine/guard.hpp"
#include "machine/shortcuts.hpp"
#include "piccolo/os/coverage.hpp"
#include "piccolo/os/disk_cache.hpp"
#include "process/line_buffering.hpp"
#include "process/process_tree.hpp"
#include "process/program_files.hpp"
#include "process/program_name.hpp"
#include "process/robust_list.hpp"
#include "process/rseq.hpp"
#include "process/standard_streams.hpp"

namespace piccolo::posix {

Process::Process(ProcessTree& of_tree)
    : tree(of_tree),
      table(*of_tree.table),
      env(of_tree.env),
      random(of_tree.random),
      id(tree.settings.role == Executable::Role::main ? init_id : table.next_id()),
      parent(tree.settings.container == nullptr || tree.settings.role == Executable::Role::main_init
                 ? init_id
                 : 0),
      session(init_id),
      file_system(of_tree.file_system) {
  identity.limits = Identity::default_limits(detail::host_limits(env));
  threads_.emplace_back(clocks, id);
  open_standard_streams({env, file_system, *this, id}, files, tree.settings);
  table.add(*this);
}

Process::Process(const Process& forked_from, const Thread& thread, std::uint64_t shared)
    : tree(forked_from.tree),
      table(forked_from.table),
      env(forked_from.env),
      random(forked_from.random),
      id(table.next_id()),
      parent(forked_from.id),
      parent_thread(thread.id),
      group(forked_from.group),
      session(forked_from.session),
      options(forked_from.options.inherited()),
      identity(forked_from.identity),
      terminal(forked_from.terminal),
      started_with(forked_from.started_with),
      memory((shared & CLONE_VM) != 0 ? forked_from.memory : forked_from.memory->fork()),
      coverage((shared & CLONE_VM) != 0 || forked_from.coverage == nullptr
                   ? forked_from.coverage
                   : std::make_shared<ProcessCoverage>(*memory, *forked_from.coverage)),
      files(forked_from.files),
      signals(forked_from.signals.inherited((shared & CLONE_SIGHAND) != 0)),
      file_system(forked_from.file_system),
      executable(forked_from.executable) {
  threads_.emplace_back(clocks, id).inherit_from(thread);
  timers.limit_cpu(identity.limits[RLIMIT_CPU]);
  table.add(*this);
}

Process::~Process() {
  for (Thread& each : threads_) table.futexes.stop_waiting(each);
  table.remove(*this);
}

void Process::execute(Thread& thread, StartInfo program) {
  guard_thread();
  coverage.reset();
  started_with = std::move(program);
  if (tree.settings.line_buffered) unbuffer_isolated_python(started_with);
  take_credentials_of_program(thread);
  file_system.mounts().report_loaded(env, started_with.path);
  if (const std::string_view script = script_of(started_with); !script.empty())
    file_system.mounts().report_loaded(
        env, (std::filesystem::path(file_system.working_directory->path()) / script).native());
  files.close_for_exec();
  async_queues.clear();
  signals.forget_handlers();
  timers.exec();
  thread.restart();
  has_executed = true;
  const bool is_sanitized = has_thread_sanitizer(executable_descriptor(*this));
  link_inputs =
      LinkInputs(started_with, executable, file_system, files, identity, thread.scheduling);
  StartPlace place;
  if (is_sanitized) {
    place.range = AddressRange::for_thread_sanitizer();
  } else {
    place = PreparedPrograms::of_thread().find(link_inputs, {env, file_system, *this, id});
  }
  if (place.program != nullptr) {
    ++shortcuts.linked_programs;
    return copy_prepared(thread, *place.program);
  }
  auto loaded = std::make_shared<AddressSpace>(std::move(place.range));
  const StartState start = load_executable(*this, *loaded);
  memory = std::move(loaded);
  thread.cpu.rip = start.instruction;
  thread.cpu.rsp = start.stack;
  if (start.after_linking == 0) return begin(thread, start.random_at);
  start_ = start;
  thread.cpu.rdi = start.stack;
  thread.cpu.rsp -= sizeof thread.cpu.rip;
  can_be_prepared = !is_sanitized && executable.is_original && os::are_caches_on();
}

void Process::take_credentials_of_program(const Thread& thread) {
  Credentials& own = credentials();
  if (own.is_in_container && executable.dentry != nullptr) {
    own.execute(stored_status(executable.dentry->inode()), !thread.options.has_no_new_privileges);
    options.is_dumpable = !own.is_secure_start;
  }
  started_with.ids = {own.user.real, own.user.effective, own.group.real, own.group.effective};
  started_with.is_secure = own.is_secure_start;
}

void Process::copy_prepared(Thread& thread, const PreparedProgram& prepared) {
  memory = prepared.memory->start_copy();
  thread.cpu = prepared.cpu;
  thread.clear_at_end = prepared.thread_id_at;
  thread.registered = prepared.registered;
  static_cast<void>(update_rseq(*this, thread));
  static_cast<void>(write(prepared.thread_id_at, std::as_bytes(std::span(&thread.id, 1))));
  begin(thread, prepared.random_at);
}

void Process::finish_linking(Thread& thread) {
  const StartState start = std::exchange(start_, {});
  // The id of the thread may be left on the stack or in registers, and differs at the next start.
  memory->clear_stack_below(start.stack);
  thread.cpu = {.rax = start.entry,
                .rsp = start.stack,
                .rip = start.after_linking,
                .thread_storage = thread.cpu.thread_storage,
                .has_all_registers = 1,
                .wide = {}};
  auto found = look_for_files({env, file_system, *this, id}, std::move(linked_files));
  if (!can_be_prepared || threads_.size() > 1 || !found ||
      link_inputs !=
          LinkInputs(started_with, executable, file_system, files, identity, thread.scheduling)) {
    return begin(thread, start.random_at);
  }
  const auto prepared = PreparedPrograms::of_thread().keep(
      link_inputs, {memory->fork(), thread.cpu, thread.clear_at_end, start.random_at,
                    std::move(*found), thread.registered});
  memory.reset();
  copy_prepared(thread, *prepared);
}

void Process::begin(Thread& thread, std::uint64_t random_at) {
  const std::array numbers{random.next(), random.next()};
  static_cast<void>(write(random_at, std::as_bytes(std::span(numbers))));
  thread.cpu.random_number = random.next();
  write_late_strings(memory->arguments.begin, started_with);
  for (const auto& [address, area] : memory->areas().map()) note_mapped(area.object.get());
  if (coverage != nullptr) coverage->add_loaded_files();
}

void Process::note_mapped(const MappedObject* file) {
  report_unknown_code(env, file);
  if (file != nullptr && file->has_coverage && coverage == nullptr && os::is_coverage_wanted())
    coverage = std::make_shared<ProcessCoverage>(*memory);
}

Scope& Process::background() noexcept { return *tree.background; }

void Process::end(int with_status) noexcept {
  if (status_) return;
  status_ = with_status;
  for (Thread& each : threads_) each.changed();
}

Thread& Process::add_thread(const Thread& creator) {
  Thread& thread = threads_.emplace_back(clocks, table.next_id());
  thread.inherit_from(creator);
  return thread;
}

Thread* Process::find_thread(int thread) noexcept {
  const auto found = std::ranges::find(threads_, thread, &Thread::id);
  return found == threads_.end() ? nullptr : &*found;
}

const std::string& Process::name() const noexcept {
  const bool has_main_thread = !threads_.empty() && threads_.front().id == id;
  return has_main_thread ? threads_.front().name : name_after_main_thread_;
}

void Process::return_memory() noexcept {
  if (std::exchange(borrows_memory, false)) memory_returned.notify();
}

FutexPlace Process::futex_place(std::uint64_t address) const noexcept {
  const AddressSpace::Place place = memory->shared_place(address);
  return {place.object, place.offset};
}

bool Process::write(std::uint64_t to, std::span<const std::byte> bytes) {
  memory->move_in();
  return bytes.empty() || (memory->contains(to, bytes.size()) && copy_to_program(to, bytes));
}

bool Process::read(std::span<std::byte> into, std::uint64_t from) {
  memory->move_in();
  return into.empty() || (memory->contains(from, into.size()) && copy_from_program(into, from));
}

void Process::release_thread_memory(Thread& thread) {
  release_futexes(*this, thread);
  const std::uint64_t address = std::exchange(thread.clear_at_end, 0);
  const bool is_seen = (threads_.size() > 1 && !has_ended()) || memory.use_count() > 1;
  if (address != 0 && is_seen && write_value(address, std::uint32_t{0}))
    table.futexes.wake(futex_place(address), 1);
}

// PR_SET_PDEATHSIG refers to the thread that has started the child.
void Process::pass_children_on(const Thread& thread) noexcept {
  const auto heir =
      std::ranges::find_if(threads_, [&thread](const Thread& each) { return &each != &thread; });
  for (Process& each : tree.processes()) {
    if (each.parent != id || each.parent_thread != thread.id) continue;
    if (heir != threads_.end()) each.parent_thread = heir->id;
    each.send_signal(own_signal(each.options.signal_at_end_of_parent));
  }
}

void Process::remove(Thread& thread) {
  release_thread_memory(thread);
  pass_children_on(thread);
  if (thread.id == id) name_after_main_thread_ = thread.name;
  if (table.caller.thread == &thread) table.caller = {};
  threads_.remove_if([&thread](const Thread& each) { return &each == &thread; });
  for (Thread& each : threads_) {
    if (each.interruption == Interruption::none) each.changed();  // it may wait to be the only one
  }
  wake_receivers();
  check_stopped();
}

void Process::leave_program(Thread& thread) {
  release_thread_memory(thread);
  for (Process& each : tree.processes()) {
    if (each.parent == id) each.parent_thread = id;
  }
  thread.id = id;
  exit_signal = SIGCHLD;
  options.is_dumpable = true;
  last_panic.reset();
}

}  // namespace piccolo::posix
