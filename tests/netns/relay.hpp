#pragma once

// The link between two kernels: reads IP packets from one TUN device, lets the simulator's
// LinkModel decide their fate, and writes them to the other device at the right time. So real TCP
// has the same links as simulated TCP.

#include <poll.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <span>
#include <thread>
#include <unordered_map>
#include <vector>

#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/link_model.hpp"
#include "piccolo/os/file_descriptor.hpp"

namespace piccolo::netns {

using os::FileDescriptor;

// Any thread may call the members. The hosts are 0 and 1. A direction has the number of its sender.
class Relay {
 public:
  struct Counts {
    std::uint64_t forwarded = 0;  // written into the other device, duplicates included
    std::uint64_t lost = 0;       // by the link, or because the receiving host is missing
    std::uint64_t copied = 0;
    std::uint64_t overtaken = 0;  // delivered after a packet that was sent later
  };

  // Starts the relay's thread. Both directions use `options`.
  Relay(const LinkOptions& options, std::uint64_t seed);
  ~Relay();
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  // Uses this device for the host from now on. The previous one stays open, but is not read.
  void attach(unsigned host, FileDescriptor tun);
  // Removes the host. Packets on their way to it are lost.
  void detach(unsigned host);

  // Packets sent before the call have already passed the link with its old settings. So a program
  // that writes, cuts the link and writes again knows which data is lost.
  void cut(unsigned from);
  void mend(unsigned from);
  void set_link(unsigned from, const LinkOptions& options);
  Counts counts(unsigned from) const;
  // Number of packets that the host sent before the call, for connections and sockets.
  std::uint64_t sent(unsigned from);

 private:
  struct Packet {
    TimePoint at;
    std::uint64_t order = 0;  // order of packets that arrive at the same time
    std::uint64_t sent = 0;   // number of the packet in its direction
    unsigned from = 0;
    std::vector<std::byte> bytes;
  };
  struct Direction {
    explicit Direction(const LinkOptions& options) : model(options) {}
    LinkModel model;
    FileDescriptor tun;                                          // device of the sending host
    std::unordered_map<std::uint64_t, TimePoint> last_arrivals;  // by flow
    std::uint64_t packets = 0;
    std::uint64_t latest = 0;  // highest `sent` of all delivered packets
    Counts counts;
  };

  void run();
  void wait();
  void wake() noexcept;
  // These need mutex_:
  void take_all(unsigned from);
  void take(unsigned from, std::span<const std::byte> bytes, TimePoint now);
  void deliver_due();
  void deliver(const Packet& packet);

  Random random_;
  std::atomic<bool> stopping_ = false;
  FileDescriptor bell_;  // an eventfd that signals changes

  mutable std::mutex mutex_;  // guards all following members
  std::array<Direction, 2> directions_;
  std::vector<Packet> heap_;
  std::uint64_t order_ = 0;
  std::vector<FileDescriptor> retired_;

  std::thread thread_;
};

}  // namespace piccolo::netns
