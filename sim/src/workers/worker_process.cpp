#include "workers/worker_process.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <optional>
#include <system_error>
#include <utility>

#include "piccolo/os/descriptor_io.hpp"
#include "piccolo/os/own_counters.hpp"
#include "piccolo/os/resources.hpp"
#include "workers/worker_signals.hpp"

#if __has_include(<execinfo.h>)
#include <execinfo.h>
#endif

namespace piccolo::sim {
namespace {

constexpr off_t errors_kept = off_t{64} * 1024;
constexpr off_t errors_max = off_t{64} * 1024 * 1024;

[[noreturn]] void no_worker(const char* what) {
  throw std::system_error(errno, std::generic_category(),
                          std::string("cannot start a worker process: ") + what);
}

off_t size_of(int file) noexcept {
  struct stat status{};
  return fstat(file, &status) == 0 ? status.st_size : 0;
}

std::string end_of(int file) {
  const off_t size = size_of(file);
  std::string text(static_cast<std::size_t>(std::min(size, errors_kept)), '\0');
  if (text.empty()) return text;
  const ssize_t got = pread(file, text.data(), text.size(), std::max(size - errors_kept, off_t{0}));
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  return text;
}

// A file in memory. O_APPEND: forked children also append to it.
os::FileDescriptor errors_file() {
  os::FileDescriptor file(memfd_create("standard error of a worker", MFD_CLOEXEC));
  if (!file.valid() || fcntl(file.get(), F_SETFL, O_APPEND) == -1) no_worker("memfd_create");
  return file;
}

}  // namespace

bool send_all(int socket, std::string_view bytes) noexcept {
  while (!bytes.empty()) {
    const ssize_t sent = os::again_if_interrupted(
        [&] { return send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL); });
    if (sent <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

ChildSignal::ChildSignal() {
  struct sigaction action{};
  action.sa_handler = SIG_DFL;
  sigemptyset(&action.sa_mask);
  sigaction(SIGCHLD, &action, &before_);
}

WorkerProcess::WorkerProcess(const Work& work) : errors_(errors_file()), process_(start(work)) {}

os::ChildProcess WorkerProcess::start(const Work& work) {
#if __has_include(<execinfo.h>)
  // The first call of `backtrace` loads a library, which a signal handler must not do. It also has
  // to be at the same address in both processes.
  void* frame = nullptr;
  backtrace(&frame, 1);
#endif
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) == -1) {
    no_worker("socketpair");
  }
  socket_ = os::FileDescriptor(ends[0]);
  const os::FileDescriptor its_socket(ends[1]);
  std::optional<os::ChildProcess> child = os::ChildProcess::fork();
  if (!child) be_the_worker(work, its_socket.get());
  return std::move(*child);
}

void WorkerProcess::be_the_worker(const Work& work, int socket) {
  os::again_if_interrupted([&] { return dup2(errors_.get(), STDERR_FILENO); });
  socket_ = {};
  os::reset_own_counters();
  os::BusyThread::of_worker = &record_->busy_thread;
  RunWatch watch(*record_);
  install_worker_signals(*record_, watch);
  work(socket, *record_, watch);
  end_worker();
}

void WorkerProcess::receive(std::string& to) {
  std::array<char, std::size_t{32} * 1024> buffer{};
  while (!hung_up_) {
    const ssize_t got = os::again_if_interrupted(
        [&] { return recv(socket_.get(), buffer.data(), buffer.size(), MSG_DONTWAIT); });
    if (got == -1 && (errno == EAGAIN || errno == EWOULDBLOCK)) return;
    hung_up_ = got <= 0;
    if (got > 0) to.append(buffer.data(), static_cast<std::size_t>(got));
    if (got < static_cast<ssize_t>(buffer.size())) return;
  }
}

// Each checkpoint waits for its child, so that no process is left when the worker has ended.
WorkerProcess::~WorkerProcess() {
  if (os::has_own_counters() && !dead()) {
    // The worker writes its coverage counters when it finds the socket closed.
    shutdown(socket_.get(), SHUT_RDWR);
    process_.ends_within(std::chrono::seconds(5));
  }
  if (running() == process_.id() || dead()) return;
  shutdown(socket_.get(), SHUT_RDWR);
  signal(SIGKILL);
  process_.ends_within(std::chrono::seconds(2));
}

pid_t WorkerProcess::running() const noexcept {
  const pid_t id = record_->running.load().process;
  return id > 0 ? id : process_.id();
}

std::optional<Duration> WorkerProcess::cpu_time() const noexcept {
  const WorkerRecord::Running now = record_->running;
  const auto own = os::cpu_time_of(now.process > 0 ? now.process : process_.id());
  if (!own) return std::nullopt;
  return *own + std::chrono::milliseconds(now.milliseconds);
}

bool WorkerProcess::is_sleeping() const { return os::is_sleeping(running()); }

// The id is in memory that a run can overwrite, so it must be that of a descendant.
void WorkerProcess::signal(int number) const {
  const pid_t id = running();
  if (id == process_.id() || !os::descends_from(id, process_.id())) return process_.signal(number);
  ::kill(id, number);
}

std::string WorkerProcess::errors() const { return end_of(errors_.get()); }

void WorkerProcess::trim_errors() const {
  const off_t size = size_of(errors_.get());
  if (size < errors_max) return;
  fallocate(errors_.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, size - errors_kept);
}

std::string peek_errors() { return end_of(STDERR_FILENO); }

void end_worker() noexcept {
  os::write_own_counters();
  _exit(0);
}

void end_with_status(int status) noexcept {
  if (!WIFSIGNALED(status)) std::_Exit(WEXITSTATUS(status));
  static_cast<void>(std::signal(WTERMSIG(status), SIG_DFL));
  static_cast<void>(std::raise(WTERMSIG(status)));
  std::_Exit(128 + WTERMSIG(status));
}

std::string take_errors() {
  if (size_of(STDERR_FILENO) == 0) return {};
  std::string text = end_of(STDERR_FILENO);
  static_cast<void>(!ftruncate(STDERR_FILENO, 0));
  return text;
}

}  // namespace piccolo::sim
