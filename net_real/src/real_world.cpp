#include "piccolo/net_real/real_world.hpp"

#include <atomic>
#include <csignal>
#include <cstring>
#include <exception>
#include <optional>
#include <random>
#include <ranges>
#include <thread>
#include <utility>
#include <vector>

#include "data_folder.hpp"
#include "forced_exit.hpp"
#include "loop.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/core/random.hpp"
#include "port_table.hpp"
#include "resolver.hpp"
#include "signal_watch.hpp"
#include "worker_pool.hpp"

namespace piccolo {

using real::Loop;

class RealWorld::Impl {
 public:
  explicit Impl(const RealOptions& options);
  ~Impl() {
    const auto forced_exit = exit_after_second_signal();
    finish_late_closes();
    if (folder_) folder_->stop();
    pool_.stop();
    resolver_.close();
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  Loop& loop(unsigned index) noexcept {
    PICCOLO_ASSERT(index < loops_.size(), "the index of a loop is out of range");
    return *loops_[index];
  }
  unsigned loops() const noexcept { return static_cast<unsigned>(loops_.size()); }
  void run();
  void stop();
  void reload();

 private:
  void finish_late_closes() noexcept;
  void take_reloads(unsigned asking_loop);
  void signaled(int number);
  std::optional<real::ForcedExit> exit_after_second_signal() const noexcept {
    return signals_ ? std::optional<real::ForcedExit>(std::in_place) : std::nullopt;
  }

  real::PortTable ports_;
  real::Resolver resolver_;
  real::WorkerPool pool_;
  std::optional<real::DataFolder> folder_;
  std::vector<std::unique_ptr<Loop>> loops_;
  std::optional<real::SignalWatch> signals_;  // reported to loop 0
  bool signaled_before_ = false;
  std::atomic<bool> takes_reloads_ = false;
};

namespace {

std::uint64_t system_seed() {
  std::random_device device;
  const std::uint64_t high = device();
  return high << 32U | device();
}

}  // namespace

RealWorld::Impl::Impl(const RealOptions& options) : pool_(options.workers) {
  PICCOLO_ASSERT(options.threads > 0, "`threads` must be at least 1");
  PICCOLO_ASSERT(options.workers > 0, "`workers` must be at least 1");
  const std::string& directory = options.directory.empty() ? options.folder : options.directory;
  if (!options.folder.empty() && options.folder != directory) {
    throw std::system_error(
        std::make_error_code(std::errc::invalid_argument),
        "`RealOptions::directory` and its earlier name `folder` differ; set only one of them");
  }
  if (!directory.empty()) folder_.emplace(directory);
  real::DataFolder* const folder = folder_ ? &*folder_ : nullptr;
  const auto sink = real::make_log_sink();
  const std::uint64_t seed = system_seed();
  for (unsigned index = 0; index < options.threads; ++index) {
    auto name = options.name;
    if (index > 0) name += "/" + std::to_string(index);
    loops_.push_back(std::make_unique<Loop>(name, options, sink, ports_, resolver_, folder, pool_,
                                            mix(seed, index)));
    loops_.back()->workers().asked_for_reloads = [this, index] { take_reloads(index); };
  }
  if (!options.handle_signals) return;
  signals_.emplace(loops_[0]->io(), [this](int number) { signaled(number); });
}

// Finishes closing the TLS streams that were closed after the last run. The loops do that at the
// same time, so that their time limits do not add up.
void RealWorld::Impl::finish_late_closes() noexcept {
  if (std::uncaught_exceptions() > 0) return;
  std::vector<std::jthread> threads;
  try {
    for (const auto& each : loops_ | std::views::drop(1)) {
      if (!each->env().executor.closers()->may_exit())
        threads.emplace_back(&Loop::finish_closes, each.get(), true);
    }
  } catch (...) {  // NOLINT(bugprone-empty-catch): without a thread, the streams close at once
  }
  loops_[0]->finish_closes(true);
}

void RealWorld::Impl::take_reloads(unsigned asking_loop) {
  if (takes_reloads_.exchange(true) || !signals_) return;
  real::ForcedExit::count_hangups(false);
  if (asking_loop == 0) return signals_->report_ignored_hangups();
  boost::asio::post(loops_[0]->io(), [this] { signals_->report_ignored_hangups(); });
}

void RealWorld::Impl::reload() {
  if (!takes_reloads_) return stop();
  for (const auto& each : loops_)
    boost::asio::post(each->io(), [&reloads = each->workers().reloads] { reloads.add_one(); });
}

void RealWorld::Impl::signaled(int number) {
  const char* const name = ::sigabbrev_np(number);
  Logger& log = loops_[0]->env().log;
  if (number == SIGHUP && takes_reloads_) {
    log.info("Received SIGHUP, reloading");
    reload();
  } else if (!std::exchange(signaled_before_, true)) {
    log.info("Received SIG{}, shutting down", name);
    stop();
  } else {
    log.warn("Received SIG{} again, exiting immediately", name);
    for (const auto& each : loops_) each->halt();
  }
}

void RealWorld::Impl::stop() {
  for (const auto& each : loops_) each->cancel();
}

void RealWorld::Impl::run() {
  if (signals_) signals_->share_with_program();
  if (std::exchange(signaled_before_, false)) real::ForcedExit::forget_signals();
  const auto forced_exit = exit_after_second_signal();
  std::vector<std::exception_ptr> exceptions(loops_.size());
  std::atomic<unsigned> others = 0;
  {
    std::vector<std::jthread> threads;
    try {
      for (unsigned index = 1; index < loops_.size(); ++index) {
        threads.emplace_back([this, &exceptions, &others, index] {
          exceptions[index] = loops_[index]->run(Loop::Until::canceled);
          if (exceptions[index]) stop();
          loops_[index]->finish_closes(exceptions[index] == nullptr);
          --others;
          loops_[0]->wake();
        });
        ++others;  // temporarily below zero if the thread has already ended
      }
      exceptions[0] = loops_[0]->run(Loop::Until::idle);
    } catch (...) {  // a thread could not be started
      exceptions[0] = std::current_exception();
    }
    stop();
    loops_[0]->finish_closes(exceptions[0] == nullptr);
    // Keeps handling events, because a second signal may have to end the other loops.
    while (others != 0) loops_[0]->wait_for_event();
  }
  for (const auto& each : loops_) each->reset();
  for (const auto& exception : exceptions) {
    if (exception) std::rethrow_exception(exception);
  }
}

void hold_signals() noexcept {
  const sigset_t ours = real::SignalWatch::set();
  static_cast<void>(::pthread_sigmask(SIG_BLOCK, &ours, nullptr));
}

RealWorld::RealWorld(const RealOptions& options) : impl_(std::make_unique<Impl>(options)) {}

RealWorld::~RealWorld() = default;

unsigned RealWorld::loops() const noexcept { return impl_->loops(); }

Env& RealWorld::env(unsigned loop) noexcept { return impl_->loop(loop).env(); }

void RealWorld::start(unsigned loop, Program program) {
  impl_->loop(loop).start(std::move(program));
}

Result<Listener> RealWorld::share_listener(unsigned loop, const Endpoint& local) {
  return impl_->loop(loop).network().share_listener(local);
}

void RealWorld::run() { impl_->run(); }

void RealWorld::stop() { impl_->stop(); }

void RealWorld::reload() { impl_->reload(); }

}  // namespace piccolo
