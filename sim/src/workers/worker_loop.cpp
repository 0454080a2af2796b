#include "workers/worker_loop.hpp"

#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <stdexcept>

#include "piccolo/sim/usage.hpp"
#include "workers/worker_process.hpp"

namespace piccolo::sim {
namespace {

// The results of short runs are sent together, because sending each would take longer than a run.
constexpr std::size_t bytes_kept = std::size_t{32} * 1024;
constexpr std::chrono::milliseconds kept_for{2};

// Identifies the socket behind a descriptor; 0 if there is none.
ino_t socket_inode(int descriptor) noexcept {
  struct stat status{};
  return fstat(descriptor, &status) == 0 && S_ISSOCK(status.st_mode) ? status.st_ino : 0;
}

class Worker {
 public:
  Worker(const RunWork& work, int socket, WorkerRecord& record, RunWatch& watch)
      : work_(work), socket_(socket), record_(record), watch_(watch) {}

  void work() {
    std::string received;
    while (receive(received)) {
      std::string_view rest = received;
      while (const auto request = take_request(rest)) answer(*request);
      received.erase(0, received.size() - rest.size());
      flush();
    }
  }

 private:
  using Clock = std::chrono::steady_clock;

  bool receive(std::string& to) const {
    std::array<char, std::size_t{32} * 1024> buffer{};
    ssize_t got = 0;
    do {
      got = recv(socket_, buffer.data(), buffer.size(), 0);
    } while (got == -1 && errno == EINTR);
    if (got > 0) to.append(buffer.data(), static_cast<std::size_t>(got));
    return got > 0;
  }

  void answer(const RequestMessage& message) {
    watch_.keep_log(message.keep_log);
    watch_.begin();
    // Set after the start time, so that the pool never sees a run with the time of the previous
    // one.
    record_.run = message.run;
    const Clock::time_point start = Clock::now();
    ReplyMessage reply = run(message.request);
    exit_if_socket_is_lost();
    reply.run = message.run;
    reply.took = Clock::now() - start;
    reply.errors = take_errors();
    append(reply, kept_);
    record_.run = WorkerRecord::none;
    if (kept_.size() < bytes_kept && Clock::now() - flushed_ < kept_for) return;
    flush();
    flushed_ = Clock::now();
  }

  ReplyMessage run(const RunRequest& request) const {
    ReplyMessage reply;
    reply.threw = true;
    try {
      reply.result = work_(request, watch_);
      reply.threw = false;
    } catch (const std::invalid_argument& error) {
      reply.bad_argument = true;
      reply.exception = error.what();
    } catch (const UsageError& error) {
      reply.bad_usage = true;
      reply.exception = error.what();
    } catch (const std::exception& error) {
      reply.exception = error.what();
    } catch (...) {
      reply.exception = "the world threw an exception that is not a std::exception";
    }
    return reply;
  }

  // Results are sent in batches, so a failed `send` would not tell which run closed the socket.
  void exit_if_socket_is_lost() const noexcept {
    if (socket_inode(socket_) == inode_) return;
    record_.lost_socket = true;
    _exit(1);
  }

  void flush() {
    if (!send_all(socket_, kept_)) _exit(0);
    kept_.clear();
  }

  const RunWork& work_;
  int socket_;
  ino_t inode_ = socket_inode(socket_);
  WorkerRecord& record_;
  RunWatch& watch_;
  std::string kept_;
  Clock::time_point flushed_;
};

}  // namespace

void worker_loop(const RunWork& work, int socket, WorkerRecord& record, RunWatch& watch) {
  Worker(work, socket, record, watch).work();
}

}  // namespace piccolo::sim
