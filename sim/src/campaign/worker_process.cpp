#include "campaign/worker_process.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <system_error>

#include "campaign/worker_signals.hpp"

#if __has_include(<execinfo.h>)
#include <execinfo.h>
#endif

namespace piccolo::sim {
namespace {

constexpr off_t errors_kept = off_t{64} * 1024;
constexpr off_t errors_max = off_t{64} * 1024 * 1024;

template <class Call>
auto again_if_interrupted(Call call) {
  auto result = call();
  while (result == -1 && errno == EINTR) result = call();
  return result;
}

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
Descriptor errors_file() {
  Descriptor file(memfd_create("standard error of a worker", MFD_CLOEXEC));
  if (file.get() == -1 || fcntl(file.get(), F_SETFL, O_APPEND) == -1) no_worker("memfd_create");
  return file;
}

}  // namespace

bool send_all(int socket, std::string_view bytes) noexcept {
  while (!bytes.empty()) {
    const ssize_t sent = again_if_interrupted(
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

WorkerProcess::WorkerProcess(const Work& work) : errors_(errors_file()) {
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
  socket_ = Descriptor(ends[0]);
  const Descriptor its_socket(ends[1]);
  // Otherwise the child could write the buffered output again.
  static_cast<void>(std::fflush(nullptr));
  const pid_t parent = getpid();
  process_ = fork();
  if (process_ == -1) no_worker("fork");
  if (process_ > 0) return;
  // A worker in an endless loop must end with its parent.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(0);
  be_the_worker(work, its_socket.get());
}

WorkerProcess::~WorkerProcess() {
  signal(SIGKILL);
  reap(0);
}

void WorkerProcess::be_the_worker(const Work& work, int socket) {
  again_if_interrupted([&] { return dup2(errors_.get(), STDERR_FILENO); });
  socket_ = Descriptor();
  RunWatch watch(*record_);
  install_worker_signals(*record_, watch);
  work(socket, *record_, watch);
  _exit(0);
}

void WorkerProcess::receive(std::string& to) {
  std::array<char, std::size_t{32} * 1024> buffer{};
  while (!hung_up_) {
    const ssize_t got = again_if_interrupted(
        [&] { return recv(socket_.get(), buffer.data(), buffer.size(), MSG_DONTWAIT); });
    if (got == -1 && (errno == EAGAIN || errno == EWOULDBLOCK)) return;
    hung_up_ = got <= 0;
    if (got > 0) to.append(buffer.data(), static_cast<std::size_t>(got));
    if (got < static_cast<ssize_t>(buffer.size())) return;
  }
}

void WorkerProcess::receive_all(std::string& to) {
  std::array<char, std::size_t{32} * 1024> buffer{};
  for (;;) {
    const ssize_t got =
        again_if_interrupted([&] { return recv(socket_.get(), buffer.data(), buffer.size(), 0); });
    if (got <= 0) break;
    to.append(buffer.data(), static_cast<std::size_t>(got));
  }
  reap(0);
}

std::string WorkerProcess::errors() const { return end_of(errors_.get()); }

void WorkerProcess::trim_errors() const {
  const off_t size = size_of(errors_.get());
  if (size < errors_max) return;
  fallocate(errors_.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, size - errors_kept);
}

bool WorkerProcess::dead() {
  reap(WNOHANG);
  return process_ == -1;
}

void WorkerProcess::signal(int number) const noexcept {
  if (process_ != -1) kill(process_, number);
}

void WorkerProcess::reap(int options) noexcept {
  if (process_ == -1) return;
  const pid_t ended = again_if_interrupted([&] { return waitpid(process_, &status_, options); });
  if (ended != 0) process_ = -1;
}

std::string take_errors() {
  if (size_of(STDERR_FILENO) == 0) return {};
  std::string text = end_of(STDERR_FILENO);
  static_cast<void>(!ftruncate(STDERR_FILENO, 0));
  return text;
}

}  // namespace piccolo::sim
