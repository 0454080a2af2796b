#include "workers/worker_loop.hpp"

#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <list>
#include <optional>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "piccolo/sim/usage.hpp"
#include "workers/checkpoint.hpp"
#include "workers/worker_messages.hpp"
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
  Worker(const RunSubject& subject, const CheckpointLimits& limits, int socket,
         WorkerRecord& record, RunWatch& watch)
      : subject_(subject),
        limits_(limits),
        socket_(socket),
        record_(record),
        hooks_{watch, [this](PrintedLine line) { send_line(std::move(line)); }} {
    if (limits.bytes > 0) hooks_.on_pause = [this](PausedRun& run) { return pause(run); };
  }

  void work() {
    while (const std::optional<RequestMessage> message =
               take_next([](const auto&) { return true; }))
      answer(*message);
  }

 private:
  using Clock = std::chrono::steady_clock;

  // Waits for the next request. Nothing if there are no more, or if it is not wanted; then it
  // stays.
  std::optional<RequestMessage> take_next(const auto& is_wanted) {
    for (;;) {
      std::string_view rest = std::string_view(received_).substr(taken_);
      if (std::optional<RequestMessage> message = take_request(rest)) {
        if (!is_wanted(*message)) return std::nullopt;
        taken_ = received_.size() - rest.size();
        return message;
      }
      received_.erase(0, std::exchange(taken_, 0));
      flush();
      if (!receive()) return std::nullopt;
    }
  }

  bool receive() {
    std::array<char, std::size_t{32} * 1024> buffer{};
    ssize_t got = 0;
    do {
      got = recv(socket_, buffer.data(), buffer.size(), 0);
    } while (got == -1 && errno == EINTR);
    if (got > 0) received_.append(buffer.data(), static_cast<std::size_t>(got));
    return got > 0;
  }

  // After the watch has got the start time, so that the runner never sees a run with the time of
  // the previous one.
  void begin(std::uint64_t run) {
    record_.run = run_ = run;
    start_ = Clock::now();
  }

  void answer(const RequestMessage& message) {
    hooks_.watch.keep_log(message.keep_log);
    hooks_.watch.begin();
    begin(message.run);
    request_ = &message.request;
    events_at_checkpoint_ = 0;
    ReplyMessage reply = run(message.request);
    exit_if_socket_is_lost();
    reply.run = run_;
    reply.took = Clock::now() - start_;
    reply.errors = take_errors();
    reply.reply.resumed_at = resumed_at_;
    if (!std::exchange(is_abandoned_, false)) append(reply, kept_);
    record_.run = WorkerRecord::none;
    if (ancestors_.count > 0) leave();
    if (kept_.size() < bytes_kept && Clock::now() - flushed_ < kept_for) return;
    flush();
    flushed_ = Clock::now();
  }

  ReplyMessage run(const RunRequest& request) const {
    ReplyMessage reply;
    reply.threw = true;
    try {
      reply.reply = perform(request, subject_, hooks_);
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

  void send_line(PrintedLine line) {
    ReplyMessage message;
    message.run = run_;
    message.is_log_line = true;
    message.reply.log.push_back(std::move(line));
    append(message, kept_);
    flush();
  }

  // ---- checkpoints ----

  // Returns true in each process that continues the run.
  bool pause(PausedRun& run) {
    if (run.events() - events_at_checkpoint_ < limits_.events) return true;
    flush();
    try {
      if (!Checkpoint::is_possible(ancestors_, limits_.bytes)) return true;
      // It lasts as long as the process, which needs it to tell whether it loses pages.
      Checkpoint& checkpoint = checkpoints_.emplace_back(record_, ancestors_);
      if (branch_off(checkpoint, run)) return true;
    } catch (const std::exception&) {  // it is out of memory, descriptors or processes
      if (checkpoints_.size() > ancestors_.count) checkpoints_.pop_back();
      return true;
    }
    if (serve(checkpoints_.back(), run)) return true;
    if (ancestors_.count > 0) leave();
    checkpoints_.pop_back();
    is_abandoned_ = true;  // and the process keeps what it has decoded
    return false;
  }

  // Returns true in the new process.
  bool branch_off(Checkpoint& checkpoint, const PausedRun& run) {
    std::optional<std::string> input = checkpoint.fork();
    if (!input) {
      events_at_checkpoint_ = run.events();
      return true;
    }
    received_ = std::move(*input);
    taken_ = 0;
    return false;
  }

  // Forks for each request that can continue from here. Returns false at the first other one. If it
  // cannot go on, it ends the worker, and the runner gives the request to a new one.
  bool serve(Checkpoint& checkpoint, PausedRun& run) noexcept try {
    std::optional<Scenario> scenario;
    const auto fits = [&](const RequestMessage& message) {
      const RunRequest& other = message.request;
      if (!other.can_use_checkpoints() || other.seed != request_->seed ||
          other.until != request_->until || other.wants.moments != request_->wants.moments)
        return false;
      try {
        scenario = scenario_of(other, subject_).value_or(subject_.scenario);
      } catch (const std::invalid_argument&) {
        return false;  // its own run reports that
      }
      return run.shares_past_with(*scenario);
    };
    while (checkpoint.restore()) {
      const std::optional<RequestMessage> message = take_next(fits);
      if (!message) {
        take_errors();
        return false;
      }
      if (!branch_off(checkpoint, run)) continue;
      hooks_.watch.resume();
      begin(message->run);
      resumed_at_ = run.moment();
      run.continue_as(*scenario, message->request.checkpoints);
      return true;
    }
    _exit(1);
  } catch (const std::exception&) {
    _exit(1);
  }

  [[noreturn]] void leave() {
    flush();
    Checkpoint::leave(ancestors_, std::string_view(received_).substr(taken_));
  }

  // Results are sent in batches, so a failed `send` would not tell which run closed the socket.
  void exit_if_socket_is_lost() const noexcept {
    if (socket_inode(socket_) == inode_) return;
    record_.lost_socket = true;
    _exit(1);
  }

  void flush() {
    if (!send_all(socket_, kept_)) ancestors_.count == 0 ? end_worker() : _exit(0);
    kept_.clear();
  }

  const RunSubject& subject_;
  const CheckpointLimits limits_;
  int socket_;
  ino_t inode_ = socket_inode(socket_);
  WorkerRecord& record_;
  RunHooks hooks_;
  std::string received_;
  std::size_t taken_ = 0;  // bytes of `received_`
  std::string kept_;
  Clock::time_point flushed_;

  const RunRequest* request_ = nullptr;  // with which the current run began, at time 0
  std::uint64_t run_ = 0;
  Clock::time_point start_;
  Ancestors ancestors_;
  std::list<Checkpoint> checkpoints_;  // those of the ancestors, and then its own
  std::uint64_t events_at_checkpoint_ = 0;
  std::optional<Duration> resumed_at_;
  bool is_abandoned_ = false;
};

}  // namespace

// What the world prints in a control run would look like a bug, so the runner drops it together
// with the standard error.
void worker_loop(const RunSubject& subject, const CheckpointLimits& limits, int socket,
                 WorkerRecord& record, RunWatch& watch) {
  if (subject.scenario.control != Scenario::Control::none) dup2(STDERR_FILENO, STDOUT_FILENO);
  Worker(subject, limits, socket, record, watch).work();
}

}  // namespace piccolo::sim
