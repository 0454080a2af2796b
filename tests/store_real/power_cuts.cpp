// Clients write numbers in ascending order, while the disk records what ext4 writes to it. Then
// each moment may have been the one when the power failed.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <mutex>
#include <sstream>
#include <thread>
#include <vector>

#include "cluster.hpp"
#include "crash_images.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "recording.hpp"
#include "redis_clients.hpp"
#include "rounds.hpp"

namespace piccolo::store_real {
namespace {

constexpr std::size_t power_cut_nodes = 3;
constexpr std::size_t writer_count = 4;
constexpr int writes = 50;  // of each writer
constexpr unsigned cuts = 12;

using Kind = crash::DiskEvent::Kind;
using Numbers = std::array<int, writer_count>;  // by writer: what its key contains

std::string key_of(std::size_t writer) { return fmt::format("w{}", writer + 1); }

void run(const RealWorld::Program& program) {
  RealOptions options;
  options.log_level = LogLevel::error;
  RealWorld world(options);
  world.start(0, program);
  world.run();
}

// Three nodes on one file system.
std::vector<Machine> machines_on(const crash::FileDescriptor& disk) {
  std::vector<Machine> all;
  for (std::uint8_t node = 1; node <= power_cut_nodes; ++node) {
    all.push_back({Address::v4(127, 0, 0, node),
                   fmt::format("/proc/{}/fd/{}/n{}", ::getpid(), disk.get(), node)});
  }
  return all;
}

// The disk notes which writes have been acknowledged.
Numbers write_numbers(const std::vector<Endpoint>& places, const crash::RecordingDisk& disk) {
  std::mutex mutex;
  Numbers acknowledged{};
  const auto write = [&](std::size_t writer) {
    const RedisClient send = hiredis(places[writer % power_cut_nodes]);
    for (int number = 1; number <= writes; ++number) {
      if (send(fmt::format("SET {} {}", key_of(writer), number)).text != "OK") return;
      const std::lock_guard lock(mutex);
      acknowledged[writer] = number;
      disk.mark(fmt::format("{}", fmt::join(acknowledged, " ")));
    }
  };
  std::vector<std::jthread> writers;
  for (std::size_t writer = 0; writer < writer_count; ++writer) writers.emplace_back(write, writer);
  writers.clear();
  return acknowledged;
}

std::vector<crash::DiskEvent> record(const std::string& program, int image) {
  crash::RecordingDisk disk(image);
  {
    const crash::FileDescriptor root = crash::mount_image("ext4", disk.file());
    const Cluster cluster(program, machines_on(root), nullptr);
    run([&](Env& env) { return make_leader(env, &cluster, 0); });
    disk.mark("start");
    const Numbers acknowledged = write_numbers(cluster.for_clients(), disk);
    if (std::ranges::count(acknowledged, writes) != std::ssize(acknowledged)) {
      throw std::runtime_error("the store did not acknowledge all writes");
    }
    disk.mark("end");
  }
  return disk.finish();
}

Task<void> read_numbers(Env& env, Cluster* cluster, Numbers* found, std::string* complaint) {
  const std::vector<Endpoint> places = cluster->for_clients();
  std::vector<std::string> command{"MGET"};
  for (std::size_t writer = 0; writer < writer_count; ++writer) command.push_back(key_of(writer));
  for (std::size_t attempt = 0; attempt < 20; ++attempt) {
    const auto reply = co_await ask(env, places[attempt % power_cut_nodes], command);
    for (std::size_t writer = 0; writer < reply.items.size(); ++writer) {
      const std::string& text = reply.items[writer].text;
      std::from_chars(text.data(), text.data() + text.size(), (*found)[writer]);
    }
    if (reply.items.size() == writer_count) co_return;
    for (std::size_t node = 0; node < power_cut_nodes; ++node) *complaint += cluster->failure(node);
    if (!complaint->empty()) co_return;
    const auto slept = co_await env.clock.sleep_for(std::chrono::milliseconds(50));
    if (!slept) co_return;
  }
  *complaint = "the store does not answer";
}

// What is wrong when the machines start again with this disk.
std::string restart(const std::string& program, int image, const std::string& last_mark) {
  Numbers acknowledged{};
  std::istringstream numbers(last_mark);
  for (int& number : acknowledged) numbers >> number;
  const crash::FileDescriptor root = crash::mount_image("ext4", image);
  Cluster cluster(program, machines_on(root), nullptr);
  Numbers found{};
  std::string complaint;
  run([&](Env& env) { return read_numbers(env, &cluster, &found, &complaint); });
  for (std::size_t writer = 0; complaint.empty() && writer < writer_count; ++writer) {
    if (found[writer] >= acknowledged[writer]) continue;
    const std::string now = found[writer] == 0 ? "missing" : std::to_string(found[writer]);
    complaint = fmt::format("`SET {0} {1}` was acknowledged, and after the power cut, {0} is {2}",
                            key_of(writer), acknowledged[writer], now);
  }
  return complaint;
}

}  // namespace

std::string survive_power_cuts(const Round& round) {
  const netns::Namespace net;
  net.enter();
  const crash::FileDescriptor empty_disk = crash::make_file_system("ext4");
  const std::vector<crash::DiskEvent> events = record(round.program, empty_disk.get());
  // Unmounting writes more after the last mark.
  const auto is_mark = [](const crash::DiskEvent& event) { return event.kind == Kind::mark; };
  const auto first_mark = std::ranges::find_if(events, is_mark);
  const auto last_mark = std::find_if(events.rbegin(), events.rend(), is_mark).base();
  const auto flushes =
      std::ranges::count(first_mark, last_mark, Kind::flush, &crash::DiskEvent::kind);
  crash::ImageOptions options;
  options.seed = round.seed;
  options.per_flush = 2;
  const std::uint64_t images = options.per_flush * static_cast<std::uint64_t>(flushes + 1);
  // Evenly spread. The distance is odd, so that both kinds of images of a flush are chosen.
  const std::uint64_t distance = images / (round.length * cuts) | 1U;
  std::uint64_t number = round.seed;
  unsigned tried = 0;
  std::string complaint;
  crash::visit_images(empty_disk.get(), events, options, [&](int image, const auto& marks) {
    if (!complaint.empty() || ++number % distance != 0) return;
    ++tried;
    complaint = restart(round.program, image, marks.back());
  });
  fmt::print("{} writes to three nodes on ext4; power cuts of all nodes: {}\n",
             writer_count * writes, tried);
  return tried == 0 ? "there was no power cut" : complaint;
}

}  // namespace piccolo::store_real
