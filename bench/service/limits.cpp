// Measures whether the parts of a service stay within bounds when they get large. Each measurement
// runs in a process of its own, whose peak resident memory and CPU time the kernel reports.
//
// * Streams: one client opens 300 downloads of 1 MB blocks, and reads only one block. The memory is
//   that of both sides, less that of the same process without streams.
// * Snapshots: a node saves its state, while another task notes the longest CPU time for which the
//   loop has not let it run.
// * Worlds: each host of a ring calls its neighbour about once a second, for ten seconds. The
// faults
//   are the default ones.

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/resource.h>

#include <ctime>
#include <deque>
#include <filesystem>
#include <functional>
#include <stdexcept>

#include "piccolo/net_real/real_world.hpp"
#include "piccolo/os/child_process.hpp"
#include "piccolo/os/scratch_directory.hpp"
#include "piccolo/rpc.hpp"
#include "piccolo/sim/run_world.hpp"
#include "piccolo/testing.hpp"

namespace {

using namespace piccolo;
using namespace std::chrono_literals;

constexpr double mebibyte = 1 << 20;

struct Usage {
  double peak_bytes = 0;
  double cpu_seconds = 0;
  double result = 0;  // what the work has returned
};

Usage measure(const std::function<double()>& work) {
  void* const page =
      ::mmap(nullptr, sizeof(Usage), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (page == MAP_FAILED) throw std::runtime_error("cannot map a page");
  os::ChildProcess child([&] {
    const double result = work();
    rusage used{};
    ::getrusage(RUSAGE_SELF, &used);
    const auto seconds = [](const timeval& time) {
      return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
    };
    *static_cast<Usage*>(page) = {static_cast<double>(used.ru_maxrss) * 1024,
                                  seconds(used.ru_utime) + seconds(used.ru_stime), result};
  });
  if (child.wait() != 0) throw std::runtime_error("a measurement failed");
  const Usage usage = *static_cast<Usage*>(page);
  ::munmap(page, sizeof(Usage));
  return usage;
}

double run_real(const std::function<Task<void>(Env&, double&)>& program) {
  double result = 0;
  os::ScratchDirectory scratch;
  RealWorld world({.log_level = LogLevel::warn,
                   .directory = std::filesystem::path(scratch.path()) / "data",
                   .slow_task_time = 1min});
  world.start(0, [&](Env& env) { return program(env, result); });
  world.run();
  return result;
}

// ---- streams ----

constexpr std::size_t stream_limit = std::size_t{16} << 20U;

struct Fetch {
  static constexpr std::string_view name = "Fetch";
  using ServerMessage = std::string;
  static auto fields() { return std::tie(); }
};

Task<void> fetch(const std::string& block, const Fetch& /*request*/,
                 rpc::ServerStream<Fetch>& stream) {
  for (Result<void> sent; sent;) sent = co_await stream.send(block);
}

Task<void> open_streams(std::size_t count, Env& env, double& /*result*/) {
  const std::string block(1'000'000, 'x');
  Listener listener = env.network.listen(Endpoint(Address::v4(127, 0, 0, 1), 0)).value();
  rpc::Server server(env, nullptr, {.memory_bytes_max = stream_limit});
  server.on_stream<Fetch>(std::bind_front(&fetch, std::cref(block)));
  rpc::Client client(env, HostPort("127.0.0.1", listener.local_endpoint().port));
  Scope scope(env.executor);
  scope.spawn(server.run(std::move(listener), 100ms));
  scope.spawn(client.run());
  std::deque<rpc::ClientStream<Fetch>> streams;
  while (streams.size() < count) streams.emplace_back(client, Fetch());
  if (count > 0) co_await streams.front().receive();
  co_await env.clock.sleep_for(2s);
  streams.clear();
  scope.cancel();
  co_await scope.join();
}

void measure_streams() {
  const auto peak_with = [](std::size_t count) {
    return measure([count] { return run_real(std::bind_front(&open_streams, count)); }).peak_bytes;
  };
  const double bytes = peak_with(300) - peak_with(0);
  fmt::print("memory of 300 unread streams / memory_bytes_max: {:.2f} ({:.1f} MiB)\n",
             bytes / stream_limit, bytes / mebibyte);
}

// ---- snapshots ----

double thread_milliseconds() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return static_cast<double>(time.tv_sec) * 1e3 + static_cast<double>(time.tv_nsec) / 1e6;
}

Task<void> note_holds(Env& env, double& longest) {
  for (Result<void> slept; slept;) {
    const double before = thread_milliseconds();
    slept = co_await env.clock.sleep_for(1ms);
    longest = std::max(longest, thread_milliseconds() - before);
  }
}

// Saves 256 MiB in all, so that a rare delay is as likely with a small state as with a large one.
Task<void> save_state(std::size_t mebibytes, Env& env, double& longest_hold) {
  const std::vector<std::byte> state(mebibytes << 20U, std::byte{1});
  Scope scope(env.executor);
  scope.spawn(note_holds(env, longest_hold));
  for (std::size_t saved = 0; saved < 256; saved += mebibytes) {
    SnapshotWriter writer(env.storage, "state");
    Result<void> done = co_await writer.write(state);
    if (done) done = co_await writer.commit();
    if (!done) throw std::system_error(done.error());
  }
  scope.cancel();
  co_await scope.join();
}

void measure_snapshots() {
  const Usage small = measure([] { return run_real(std::bind_front(&save_state, 16)); });
  const Usage large = measure([] { return run_real(std::bind_front(&save_state, 256)); });
  fmt::print("peak memory while saving 256 MiB / that state: {:.2f}\n",
             large.peak_bytes / mebibyte / 256);
  fmt::print(
      "longest hold of the loop while saving 256 MiB / 16 MiB: {:.2f} ({:.2f} ms, {:.2f} ms)\n",
      large.result / small.result, large.result, small.result);
}

// ---- worlds ----

Task<void> answer(Env& env, Stream stream) {
  const auto line = co_await with_timeout(env.clock, 2s, stream.read_line());
  if (line) co_await with_timeout(env.clock, 2s, stream.write_line("pong"));
}

Task<void> ask(Env& env, const std::string& neighbour) {
  auto stream = co_await env.network.connect(neighbour, 7000);
  if (!stream) co_return;
  co_await stream->write_line("ping");
  co_await stream->read_line();
}

Task<void> ring_node(Env& env, std::string neighbour) {
  Scope scope(env.executor);
  scope.spawn(
      serve_connections(env, Endpoint(Address(), 7000), std::bind_front(&answer, std::ref(env))));
  for (Result<void> slept; slept;) {
    slept = co_await env.clock.sleep_for(env.random.between(500ms, 1500ms));
    co_await with_timeout(env.clock, 2s, ask(env, neighbour));
  }
  scope.cancel();
  co_await scope.join();
}

double run_ring(int hosts, std::uint64_t seeds, const FaultSet& faults) {
  const auto build = [hosts](sim::Simulation& sim) {
    for (int each = 0; each < hosts; ++each) {
      const std::string name = fmt::format("n{}", each);
      sim.add_node(sim.add_host(name), name,
                   [next = fmt::format("n{}", (each + 1) % hosts)](Env& env) {
                     return ring_node(env, next);
                   });
    }
  };
  const sim::WorldDescription world{"ring", "", {}, build};
  sim::Scenario scenario(world);
  scenario.duration = 10s;
  scenario.faults = faults;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    if (const auto failure = sim::run_world(world, scenario, seed).violation)
      throw std::runtime_error(failure->detail);
  }
  return 0;
}

void measure_world(int hosts, std::uint64_t seeds) {
  const Usage calm = measure([=] { return run_ring(hosts, seeds, FaultSet::none()); });
  const Usage faulty = measure([=] { return run_ring(hosts, seeds, FaultSet::all()); });
  fmt::print(
      "{} seeds of {} hosts with faults / without: CPU time {:.2f}, memory {:.2f} ({:.1f} s, "
      "{:.0f} MiB)\n",
      seeds, hosts, faulty.cpu_seconds / calm.cpu_seconds, faulty.peak_bytes / calm.peak_bytes,
      faulty.cpu_seconds, faulty.peak_bytes / mebibyte);
}

}  // namespace

int main() try {
  static_cast<void>(std::setvbuf(stdout, nullptr, _IONBF, 0));
  measure_streams();
  measure_snapshots();
  measure_world(2'000, 10);
  measure_world(20'000, 5);
} catch (const std::exception& error) {
  static_cast<void>(std::fputs(error.what(), stderr));
  return 1;
}
