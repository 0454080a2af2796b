#include "process/process_tree.hpp"

#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <exception>
#include <stdexcept>
#include <utility>

#include "files/pipe.hpp"
#include "piccolo/net_sim/host_state.hpp"
#include "process/buffered_lines.hpp"
#include "process/result_file.hpp"
#include "process/robust_list.hpp"

namespace piccolo::posix {
namespace {

int shell_exit_code(int status) noexcept {
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

}  // namespace

ProcessTree::ProcessTree(Env& environment, ThreadProgram run_thread,
                         const Executable& with_settings, std::uint64_t start,
                         FsContext with_file_system)
    : env(environment),
      settings(with_settings),
      table(host_state<ProcessTable>(environment)),
      file_system(std::move(with_file_system)),
      random_seed(settings.steering ? settings.steering->random_seed : std::nullopt),
      random(random_seed ? Random(*random_seed).stream("getrandom")
                         : environment.random.stream("getrandom", start)),
      run_thread_(run_thread),
      supervisor_(environment.clock) {
  if (is_main() && (table->child_of_init != 0 || !table->is_implicit_init(init_id)))
    throw std::runtime_error("its container already has a main program");
  Process& first = processes_.emplace_back(*this);
  first_id_ = first.id;
  first.threads().front().lineage = start;
  outputs_ = {static_cast<PipeEnd*>(first.files.find(STDOUT_FILENO))->pipe(),
              static_cast<PipeEnd*>(first.files.find(STDERR_FILENO))->pipe()};
  if (settings.role != Executable::Role::main_init) return;
  table->child_of_init = first_id_;
  for (const int each : first.files.all_open())
    table->files_of_init.push_back(first.files.share(each));
}

// Processes can wait for files of each other, so all files end before the first process does.
ProcessTree::~ProcessTree() {
  running_.reset();
  background.reset();
  release_shared_locks();
  try {
    for (Process& each : processes_) report_lost_lines(each);
  } catch (const std::exception& error) {
    env.log.warn("cannot read the output buffers of a killed process: {}", error.what());
  }
  for (Process& each : processes_) each.files.close_all();
  if (settings.role == Executable::Role::main_init) {
    table->child_of_init = 0;
    table->files_of_init.clear();
  }
  for (const std::weak_ptr<Pipe>& each : outputs_) {
    if (const std::shared_ptr<Pipe> pipe = each.lock()) pipe->end_drain();
  }
}

// The program was killed. Others on the host may share robust mutexes with it.
void ProcessTree::release_shared_locks() noexcept {
  if (table->processes().size() == processes_.size()) return;
  for (Process& process : processes_) {
    for (Thread& each : process.threads()) table->futexes.stop_waiting(each);
  }
  try {
    for (Process& process : processes_) {
      if (process.memory == nullptr) continue;
      for (Thread& each : process.threads()) release_futexes(process, each);
    }
  } catch (const std::exception& error) {
    env.log.warn("cannot release the locks of a killed process: {}", error.what());
  }
}

void ProcessTree::ask_to_stop() noexcept {
  asked_to_stop_ = true;
  const int sender = settings.role == Executable::Role::main ? 0 : init_id;
  const uid_t user = settings.container != nullptr ? 0 : default_user;
  for (Process& each : processes_) {
    if (is_main() && !is_first(each)) continue;
    each.send_signal(signal_from(sender, user, settings.stop_signal));
    if (each.is_stopping()) each.send_signal(signal_from(sender, user, SIGCONT));
  }
}

Task<int> ProcessTree::run(std::shared_ptr<const StartInfo> program) {
  background.emplace(env.executor);
  running_.emplace(env.executor);
  Process& first = processes_.front();
  Thread& thread = first.threads().front();
  earlier_results_ = remove_result_files(first);
  result_reader_ = offer_result_files(first, earlier_results_);
  thread.name_after(settings.path);
  first.execute(thread, *program);
  start(first, thread);
  Fiber* const fiber = co_await this_fiber();
  // The fiber gets its cancellations back even if this task is destroyed meanwhile.
  unsigned retracted = 0;
  const auto cancel = [&retracted](Fiber* canceled) {
    for (; retracted > 0; --retracted) canceled->request_cancel();
    canceled->gives_up();
  };
  const std::unique_ptr<Fiber, decltype(cancel)> uncanceled(fiber, cancel);
  while (!processes_.empty()) {
    const Result<void> woken = co_await supervisor_.park();
    supervisor_.end_wait();
    if (woken) continue;
    if (running_->exception()) break;
    fiber->retract_cancel();  // the programs may need the network to end
    ++retracted;
    ask_to_stop();
  }
  co_await running_->join();
  background->cancel();
  co_await background->join();
  co_return shell_exit_code(first_status_);
}

Process& ProcessTree::fork(Process& parent, const Thread& thread, std::uint64_t shared) {
  return processes_.emplace_back(parent, thread, shared);
}

Process* ProcessTree::find(int id) noexcept {
  const auto found = std::ranges::find(processes_, id, &Process::id);
  return found == processes_.end() ? nullptr : &*found;
}

void ProcessTree::note_write(Process& process, const Thread& thread, File& file) const {
  if (&file != process.files.find(STDOUT_FILENO) && &file != process.files.find(STDERR_FILENO))
    return;
  const Pipe* const pipe = pipe_of(file);
  if (pipe == nullptr) return;
  process.last_writer = thread.id;
  const auto is_this = [pipe](const std::weak_ptr<Pipe>& each) {
    return each.lock().get() == pipe;
  };
  settings.writes_output(process.id, std::ranges::none_of(outputs_, is_this));
}

Task<void> ProcessTree::end(Process* process) {
  if (asked_to_stop_ || WIFSIGNALED(process->status())) report_lost_lines(*process);
  process->files.close_all();
  process->semaphore_undo.reset();
  if (process->terminal != nullptr) process->terminal->process_ends(*process);
  const bool was_first = is_first(*process);
  const int status = process->status();

  if (process->has_sent_request && settings.request_ended)
    settings.request_ended(shell_exit_code(status));
  if (settings.process_ended) settings.process_ended(process->id, shell_exit_code(status));
  const bool is_daemon = settings.may_daemonize && !is_main() && process->parent == init_id &&
                         find(first_id_) == nullptr;
  if (was_first || (is_daemon && first_status_ == 0)) first_status_ = status;
  if (was_first && !report_result_files(*process, earlier_results_) && status == 0)
    first_status_ = W_EXITCODE(1, 0);
  if (was_first) result_reader_.reset();
  table->retire(*process);
  processes_.remove_if([process](const Process& each) { return &each == process; });
  // Otherwise a helper that lives on would hide that the server has failed.
  const bool has_failed = was_first && status != 0 && settings.restarts_after && !asked_to_stop_;
  const auto is_detached = [](const Process& each) { return each.session != init_id; };
  const bool is_done = settings.ends_daemons && find(first_id_) == nullptr &&
                       std::ranges::all_of(processes_, is_detached);
  if (has_failed || is_done || (was_first && is_main())) {
    for (Process& each : processes_) each.end(SIGKILL);
  }
  supervisor_.changed();
  co_return;
}

}  // namespace piccolo::posix
