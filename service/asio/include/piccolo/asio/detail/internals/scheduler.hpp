#pragma once

// Moves the handlers of an `io_context` to a `Loop`. It takes the place of the reactor, which
// Asio's scheduler interrupts whenever it gets a handler or is stopped.

#include <memory>
#include <type_traits>
#include <utility>

#include "piccolo/asio/detail/boost.hpp"
#include "piccolo/asio/detail/loop.hpp"

namespace piccolo::bridge::detail {

namespace net = boost::asio;

using Scheduler = net::detail::scheduler;
using SchedulerQueue = net::detail::op_queue<net::detail::scheduler_operation>;

// Keeps the executor of a handler busy, and calls the handler there.
template <class Handler, class IoExecutor>
using HandlerWork = net::detail::handler_work<Handler, IoExecutor>;

struct SchedulerMembers {
  SchedulerQueue& queue;
  Scheduler::get_task_func_type& get_task;
  bool& is_task_interrupted;
  bool& is_stopped;
  net::detail::atomic_count& work;
};

inline SchedulerMembers members_of(Scheduler& scheduler) noexcept;

template <auto... members>
struct SchedulerAccess {
  static_assert(
      requires(Scheduler& scheduler) { SchedulerMembers{scheduler.*members...}; },
      "piccolo::asio does not know the scheduler of this Asio");
  friend SchedulerMembers members_of(Scheduler& scheduler) noexcept {
    return {scheduler.*members...};
  }
};

// An explicit instantiation may name private members.
template struct SchedulerAccess<&Scheduler::op_queue_, &Scheduler::get_task_,
                                &Scheduler::task_interrupted_, &Scheduler::stopped_,
                                &Scheduler::outstanding_work_>;

// Its context owns it, and is thereby that of a bridge.
class LoopService final : public net::execution_context::service,
                          public Loop,
                          private net::detail::scheduler_task,
                          private net::detail::thread_context {
 public:
  using key_type = LoopService;
  static inline net::execution_context::id id;  // NOLINT(det-static): only its address counts

  static Loop& add_to(net::io_context& context, Env& of) {
    auto& added = net::make_service<LoopService>(context, &of);
    added.members_.get_task = [](net::execution_context& owner) -> scheduler_task* {
      return &net::use_service<LoopService>(owner);
    };
    added.hold_work();
    added.scheduler_.init_task();
    added.members_.is_task_interrupted = false;
    return added;
  }

  static bool is_other_context_running() noexcept {
    const auto* const top = top_of_thread_call_stack();
    const auto* const own = dynamic_cast<const LoopService*>(current());
    return top != nullptr && (own == nullptr || top != &own->thread_);
  }

  // `use_service` needs the default, but is only called if the service exists.
  explicit LoopService(net::execution_context& context, Env* of = nullptr)
      : service(context), Loop(required(of)), scheduler_(net::use_service<Scheduler>(context)) {}
  ~LoopService() override { shut_down(); }
  LoopService(const LoopService&) = delete;
  LoopService& operator=(const LoopService&) = delete;

 private:
  class Posted final : public Completion {
   public:
    Posted(LoopService& in, net::detail::scheduler_operation& operation) noexcept
        : Completion(in), scheduler_(in.scheduler_), operation_(&operation) {}
    ~Posted() override {
      if (operation_ != nullptr) operation_->destroy();
      scheduler_.work_finished();
    }
    Posted(const Posted&) = delete;
    Posted& operator=(const Posted&) = delete;

    void complete() override {
      std::unique_ptr<Posted> self(this);
      Scheduler& owner = scheduler_;
      auto* const operation = std::exchange(operation_, nullptr);
      self.reset();
      operation->complete(&owner, {}, 0);  // no error: an `error_code`, or since 1.93 an `int`
    }

   private:
    Scheduler& scheduler_;
    net::detail::scheduler_operation* operation_;
  };

  // An event of Asio's own reactor, which calls the handlers that have waited for it. It does not
  // count as work, but like each operation it expects that the scheduler then finishes one.
  class ReactorEvent final : public Completion {
   public:
    ReactorEvent(LoopService& in, net::detail::scheduler_operation& operation,
                 std::shared_ptr<void> done) noexcept
        : Completion(in), service_(in), operation_(&operation), done_(std::move(done)) {}
    ~ReactorEvent() override {
      if (operation_ != nullptr) operation_->destroy();
    }
    ReactorEvent(const ReactorEvent&) = delete;
    ReactorEvent& operator=(const ReactorEvent&) = delete;

    void complete() override {
      struct Access : net::detail::scheduler_operation {
        static auto member() { return &Access::task_result_; }
      };
      LoopService& service = service_;
      net::detail::scheduler_operation& operation = *std::exchange(operation_, nullptr);
      delete this;
      --service.thread_.private_outstanding_work;
      operation.complete(&service.scheduler_, {}, operation.*Access::member());
    }

   private:
    LoopService& service_;
    net::detail::scheduler_operation* operation_;
    const std::shared_ptr<void> done_;
  };

  static Env& required(Env* of) noexcept {
    PICCOLO_ASSERT(of != nullptr, "this needs a piccolo::bridge::Context");
    return *of;
  }

  void take(SchedulerQueue& queue) noexcept {
    while (auto* const first = queue.front()) {
      queue.pop();
      std::make_unique<Posted>(*this, *first).release()->finish();
    }
  }

  // The scheduler's lock is held. The first entry of its queue stands for the reactor.
  void interrupt() override {
    check_thread();
    members_.is_task_interrupted = false;
    auto* const of_reactor = members_.queue.front();
    members_.queue.pop();
    take(members_.queue);
    members_.queue.push(of_reactor);
    // Without work, Asio stops by itself. But tasks can still add some.
    if (!has_work()) members_.is_stopped = false;
    wake();
  }

  void run(long /*microseconds*/, SchedulerQueue& /*ready*/) override {
    assertion_failed(__FILE__, __LINE__,
                     "`io_context::run` or `poll` was called on a piccolo::bridge::Context: use "
                     "`co_await context.run()`, or make this code a `posix::function_node`");
  }

  void call(Completion& completion) noexcept override {
    const thread_call_stack::context running(&scheduler_, thread_);
    thread_.private_outstanding_work = 0;
    try {
      completion.complete();
      thread_.rethrow_pending_exception();
    } catch (...) {
      fail(std::current_exception());
    }
    for (long each = 0; each < thread_.private_outstanding_work; ++each) scheduler_.work_started();
    for (long each = 0; each > thread_.private_outstanding_work; --each) scheduler_.work_finished();
    take(thread_.private_op_queue);
  }

  void count_as_work(bool counts) noexcept override {
    counts ? scheduler_.work_started() : scheduler_.work_finished();
  }
  bool has_work() const noexcept override { return members_.work != 0; }
  bool is_stopped() const noexcept override { return members_.is_stopped; }
  // Asio's service for io_uring creates a reactor too.
  bool has_reactor() override { return net::has_service<net::detail::reactor>(context()); }
  void wait_for_reactor() override { reactor().run(-1, reactor_events_); }
  void interrupt_reactor() noexcept override { reactor().interrupt(); }
  void post_reactor_events(const std::shared_ptr<void>& done) override {
    while (auto* const first = reactor_events_.front()) {
      reactor_events_.pop();
      std::make_unique<ReactorEvent>(*this, *first, done).release()->finish();
    }
  }
  net::detail::reactor& reactor() { return net::use_service<net::detail::reactor>(context()); }
  void shutdown() override { shut_down(); }

  Scheduler& scheduler_;
  SchedulerMembers members_ = members_of(scheduler_);
  SchedulerQueue reactor_events_;
  net::detail::scheduler_thread_info thread_{};  // also recycles the memory of handlers
};

// This also makes the linker take standard_clocks.cpp.
inline const auto real_context_test = is_in_real_context = &LoopService::is_other_context_running;

}  // namespace piccolo::bridge::detail
