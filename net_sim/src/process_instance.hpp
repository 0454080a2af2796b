#pragma once

// A process from one start to its end: its environment, sockets and coroutine frames.

#include "disk/sim_storage.hpp"
#include "lateness.hpp"
#include "piccolo/core/detail/lasting_closers.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/net_sim/detail/process_tasks.hpp"
#include "ports.hpp"
#include "sim_workers.hpp"
#include "world_impl.hpp"

namespace piccolo {

// The clock of a process shows the time of its host, and its timers use that time. The timers have
// their own queue, and only the first one has an alarm in the world's queue. So only one alarm
// changes when the host's clock changes its rate, or when the process is paused.
class SimClock final : public Clock, private Event {
 public:
  // `draws` is the key of the random draws that order simultaneous timers.
  SimClock(WorldImpl& world, Host& host, Lateness& lateness, std::uint64_t draws) noexcept
      : world_(world), host_(host), lateness_(lateness), draws_(draws) {}
  ~SimClock() { world_.queue.forget(*this); }
  SimClock(const SimClock&) = delete;
  SimClock& operator=(const SimClock&) = delete;

  TimePoint now() const noexcept override { return host_.clock.local(world_.now); }
  WallTime wall_now() const noexcept override;
  void arm(Timer& timer, TimePoint at) override;
  void disarm(Timer& timer) noexcept override;

  void reseed(std::uint64_t draws) noexcept { draws_ = draws; }
  // Must also be called after the host's clock has changed its rate.
  void set_alarm() noexcept;
  // While the clock is stopped, no timer fires. After `resume`, the overdue timers fire in their
  // order. `resume` returns true if there are any.
  void stop() noexcept;
  bool resume();

 private:
  void fire() noexcept override;

  WorldImpl& world_;
  Host& host_;
  Lateness& lateness_;
  std::uint64_t draws_;
  std::uint64_t times_armed_ = 0;
  TimerQueue armed_;  // by local time
  bool stopped_ = false;
};

class SimLogger final : public Logger {
 public:
  SimLogger(WorldImpl& world, ProcessId process) noexcept;

 private:
  void write(LogLevel level, std::string_view text) override;
  WorldImpl& world_;
  ProcessId process_;
};

// The probes of a process. Whether one fires depends only on the seed, the site, and how often the
// process has passed it.
class SimProbes final : public ProbeBackend {
 public:
  // `draws` decides when probes fire. Which sites are on is the same in the whole world.
  SimProbes(WorldImpl& world, ProcessId process, std::uint64_t draws) noexcept
      : world_(world), process_(process), draws_(draws) {}

  void reseed(std::uint64_t draws) noexcept { draws_ = draws; }
  bool fires(std::string_view site, std::uint32_t ppm) noexcept override;
  void reached(std::string_view name) noexcept override;
  void published(std::span<const detail::StateField> fields) override;

 private:
  WorldImpl& world_;
  ProcessId process_;
  std::uint64_t draws_;
  std::map<std::string, std::uint64_t, std::less<>> passed_;  // number of times, by site
};

class SimNetwork final : public Network {
 public:
  // Ports and the ids of connections and sockets are random. `draws` is the key of these draws.
  SimNetwork(WorldImpl& world, ProcessInstance& holder, Clock& clock, std::uint64_t draws) noexcept
      : Network(clock), world_(world), holder_(holder), draws_(draws) {}

  void reseed(std::uint64_t draws) noexcept { draws_ = draws; }
  Result<Listener> listen(const Endpoint& local, const ListenOptions& options) override;
  Result<DatagramSocket> bind_datagram(const Endpoint& local,
                                       const DatagramOptions& options) override;
  Result<std::vector<Address>> local_addresses() override;
  std::string hostname() const override;
  // Only the hosts of the same world can reach a simulated address.
  bool is_exposed(const Address& /*local*/) const noexcept override { return false; }
  void start_connect(ConnectOperation& operation) override;
  void forget_connect(ConnectOperation& operation) noexcept override;
  void start_resolve(ResolveOperation& operation) override;
  void forget_resolve(ResolveOperation& operation) noexcept override;
  ProcessInstance& holder() const noexcept { return holder_; }

  // See piccolo/net_sim/sockets.hpp.
  Result<Listener> bind_stream(const Endpoint& local, const BindSettings& settings);
  Result<DatagramSocket> bind_datagram(Binding wanted, bool any_address,
                                       std::uint32_t receive_buffer);
  Result<Stream> connect_now(const Endpoint& local, const Endpoint& remote,
                             const StreamSettings& settings);

 private:
  std::error_code check_address(const Address& local, bool any_address);
  std::uint16_t free_port(const Binding& wanted);
  Result<Endpoint> local_for(Endpoint local, const Endpoint& remote, std::uint64_t random) const;
  // The client's end, which has not sent its SYN yet. Completes `local`.
  Result<TcpEnd*> new_client(Endpoint& local, const Endpoint& target);
  WorldImpl& world_;
  ProcessInstance& holder_;
  std::uint64_t draws_;
  std::uint64_t connects_ = 0;
  std::uint64_t binds_ = 0;
  std::uint64_t datagrams_ = 0;
};

class SimListener final : public ListenerBackend {
 public:
  SimListener(WorldImpl& world, Host& host, ProcessInstance& holder, const Binding& local,
              int backlog);
  ~SimListener();

  void start_accept() override;
  Endpoint local_endpoint() const noexcept override { return local_.endpoint; }
  void release() noexcept override;

  // See piccolo/net_sim/sockets.hpp.
  std::optional<Result<Stream>> accept_now();
  void listen(int backlog) noexcept;
  void only_bind() noexcept { listens_ = false; }
  bool listens() const noexcept { return listens_; }
  void stop_listening() noexcept;
  void configure(const StreamSettings& settings);
  const StreamSettings* settings() const noexcept { return settings_.get(); }
  std::size_t waiting() const noexcept { return waiting_.size(); }
  void watch(ReadinessWatcher* watcher) noexcept { watcher_ = watcher; }

  // Like Linux, accepts one connection more than the backlog.
  bool full() const noexcept { return waiting_.size() > backlog_; }
  void completed(TcpEnd& end);  // after the handshake
  void serve_accept();          // completes an accept if possible
  void forget_half_open(TcpEnd& end) noexcept;
  void add_half_open(TcpEnd& end) { half_open_.push_back(&end); }
  void close(bool silently) noexcept;
  const Binding& bound() const noexcept { return local_; }
  ProcessInstance& holder() const noexcept { return holder_; }

  std::size_t holder_slot = static_cast<std::size_t>(-1);

 private:
  void continue_accept();
  void drop_connections(bool silently) noexcept;

  WorldImpl& world_;
  Host& host_;
  ProcessInstance& holder_;
  Binding local_;
  std::unique_ptr<StreamSettings> settings_;
  std::size_t backlog_;
  std::deque<TcpEnd*, block_pool::Allocator<TcpEnd*>> waiting_;
  std::vector<TcpEnd*> half_open_;
  ReadinessWatcher* watcher_ = nullptr;
  bool listens_ = true;
  bool closed_ = false;
  TimePoint last_failed_accept_ = TimePoint::min();
  std::shared_ptr<SimListener*> late_accept_;  // the timer of a delayed accept refers to it
};

// inet_csk_bind_conflict(): whether a TCP socket other than `asking` prevents this binding.
bool bind_conflicts(const Host& host, const Binding& wanted, const SimListener* asking) noexcept;

struct ProcessInstance final : ExecutorHook {
  ProcessInstance(WorldImpl& in, Process& of, Host& on);
  ~ProcessInstance();

  void became_runnable(Executor& executor) noexcept override;
  void misused(std::string_view what) noexcept override;
  void scope_not_joined(std::string_view what) noexcept override;
  void spawned_task_ended(const PromiseBase& task) noexcept override;
  void run();
  void ask_to_stop() noexcept;
  void reseed();

  // ---- faults ----
  // True if the process is paused. Then the result of an operation must wait for `resume`.
  bool holds_back() noexcept;
  void freeze() noexcept;
  void resume();  // unless another fault still holds it
  bool lacks_descriptor() noexcept;

  std::size_t open_sockets() const noexcept {
    return ends.size() + listeners.size() + datagram_sockets.size();
  }

  std::size_t open_descriptors() const noexcept { return open_sockets() + storage.open_files(); }

  WorldImpl& world;
  Process& process;
  Host& host;
  SlotList<TcpEnd, &TcpEnd::holder_slot> ends;
  SlotList<SimListener, &SimListener::holder_slot> listeners;
  SlotList<SimDatagram, &SimDatagram::holder_slot> datagram_sockets;
  Random random;
  Lateness lateness;
  SimClock clock;
  SimNetwork network;
  SimStorage storage;
  std::weak_ptr<void> files_in_use;  // has an owner for each: see `count_file_in_use`
  SimLogger log;
  SimProbes probes;
  Executor executor;
  SimWorkers workers;
  Env env;
  detail::LastingClosers closers{env};
  Program program;              // must outlive its coroutine, which may be a lambda's
  bool sockets_closed = false;  // by the kernel, when the process ends
  bool paused = false;          // by a `Pause`, or because its host is suspended
  bool has_pause = false;
  bool stop_asked = false;  // during a pause
  bool no_descriptors = false;
  bool is_cxx = true;            // false once it runs an existing program
  std::vector<TcpEnd*> settled;  // connects that completed during a pause
  std::vector<detail::ProcessTasks::Ended> ended_tasks;
  std::optional<Scope> root;
};

}  // namespace piccolo
