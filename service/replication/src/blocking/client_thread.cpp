#include <pthread.h>

#include <csignal>
#include <exception>
#include <future>
#include <optional>
#include <set>
#include <thread>

#include "client/proposer.hpp"
#include "piccolo/core/inbox.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/replication/blocking_client.hpp"

namespace piccolo::replication::detail {
namespace {

struct Job {
  ClientThread::Request request;
  std::shared_ptr<ProposalState> proposal;
  std::promise<Result<std::string>> result;
};

RealOptions options_of_thread(std::string_view application) {
  RealOptions real;
  real.name = application;
  real.log_level = LogLevel::warn;
  real.handle_signals = false;
  real.slow_task_time = Duration::max();  // the user has no task here
  return real;
}

// A new thread inherits the mask, so that it never takes a signal that the program waits for.
class BlockedSignals {
 public:
  BlockedSignals() noexcept {
    sigset_t all{};
    sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, &earlier_);
  }
  ~BlockedSignals() { ::pthread_sigmask(SIG_SETMASK, &earlier_, nullptr); }
  BlockedSignals(const BlockedSignals&) = delete;
  BlockedSignals& operator=(const BlockedSignals&) = delete;

 private:
  sigset_t earlier_{};
};

}  // namespace

class ClientThread::Impl {
 public:
  Impl(std::string_view application, const std::vector<HostPort>& members,
       const ClientOptions& options)
      : world_(options_of_thread(application)),
        client_(world_.env(0), application, members, options) {
    world_.start(0, [this](Env& env) { return serve(env); });
    const BlockedSignals blocked;
    thread_ = std::thread([this] { run(); });
  }
  ~Impl() {
    jobs.close();
    thread_.join();
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  Inbox<std::shared_ptr<Job>> jobs{SIZE_MAX};  // each has a thread that waits for it

 private:
  void run() noexcept;
  Task<void> serve(Env& env);
  Task<void> execute(std::shared_ptr<Job> job);

  RealWorld world_;
  ClientBase client_;
  // An open proposal shares its session with the loop. So the loop must be the one to destroy it.
  std::set<std::shared_ptr<ProposalState>> open_proposals_;
  std::thread thread_;
};

// Only a lack of memory can make it throw, and that ends the program.
void ClientThread::Impl::run() noexcept {
  world_.run();
  for (const auto& proposal : open_proposals_) proposal->open.reset();
}

Task<void> ClientThread::Impl::serve(Env& env) {
  Scope connections(env.executor);
  connections.spawn(client_.run());
  Scope requests(env.executor);
  for (;;) {
    Result<std::shared_ptr<Job>> job = co_await jobs.receive(env);
    if (!job) break;
    requests.spawn(execute(*std::move(job)));
  }
  requests.cancel();
  co_await requests.join();
  co_await client_.close_session(std::chrono::milliseconds(200));
  connections.cancel();
  co_await connections.join();
}

Task<void> ClientThread::Impl::execute(std::shared_ptr<Job> job) {
  try {
    Task<Result<std::string>> exchange = job->request(client_);
    Result<std::string> reply = co_await std::move(exchange);
    if (job->proposal) {
      std::erase_if(open_proposals_,
                    [](const auto& each) { return each.use_count() == 1 || !each->open; });
      if (job->proposal->open) open_proposals_.insert(job->proposal);
    }
    job->result.set_value(std::move(reply));
  } catch (...) {
    job->result.set_exception(std::current_exception());
  }
}

ClientThread::ClientThread(std::string_view application, const std::vector<HostPort>& members,
                           const ClientOptions& options)
    : impl_(std::make_unique<Impl>(application, members, options)) {}
ClientThread::~ClientThread() = default;

Result<std::string> ClientThread::call(Request request, std::shared_ptr<ProposalState> proposal) {
  auto job = std::make_shared<Job>();
  job->request = std::move(request);
  job->proposal = std::move(proposal);
  std::future<Result<std::string>> result = job->result.get_future();
  if (!impl_->jobs.sender().try_send(std::move(job))) return failure(std::errc::operation_canceled);
  return result.get();
}

void ClientThread::close() noexcept { impl_->jobs.close(); }

}  // namespace piccolo::replication::detail
