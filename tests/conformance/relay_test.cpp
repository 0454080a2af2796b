// Tests the relay of the "netns: ..." tests: it must cause the configured faults. Otherwise those
// tests would pass without any.

#include "relay.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <system_error>
#include <thread>

#include "catch.hpp"
#include "namespace.hpp"
#include "wire.hpp"
#include "worlds.hpp"

namespace piccolo::netns {
namespace {

constexpr unsigned datagrams = 2000;

// Uses UDP, which has no retransmissions and acknowledgements.
void send_datagrams() {
  const FileDescriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_port = htons(9);
  ::inet_pton(AF_INET, address_of(Place::b).to_string().c_str(), &to.sin_addr);
  const std::array<std::byte, 100> data{};
  for (unsigned count = 0; count < datagrams; ++count) {
    const auto sent = ::sendto(socket.get(), data.data(), data.size(), 0,
                               reinterpret_cast<const sockaddr*>(&to), sizeof to);
    if (sent < 0) throw std::system_error(errno, std::generic_category(), "sendto");
  }
}

// Counts the datagrams from a to b by their fate.
Relay::Counts counts_over(const LinkOptions& link, bool cut = false) {
  const Namespace a;
  const Namespace b;
  Relay relay(link, 1);
  TunOptions options;
  options.v4 = address_of(Place::a);
  a.inside([&] { relay.attach(0, open_tun(options)); });
  options.v4 = address_of(Place::b);
  b.inside([&] { relay.attach(1, open_tun(options)); });
  if (cut) relay.cut(0);
  a.inside(send_datagrams);
  Relay::Counts counts = relay.counts(0);
  const auto is_done = [&] { return counts.forwarded + counts.lost >= datagrams + counts.copied; };
  for (int patience = 0; patience < 3000 && !is_done(); ++patience) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    counts = relay.counts(0);
  }
  return counts;
}

TEST_CASE("netns: the relay loses, duplicates and reorders packets at the configured rates") {
  if (conformance::skip_without_namespaces()) return;
  LinkOptions link;
  link.loss_ppm = 100'000;
  link.duplicate_ppm = 100'000;
  link.reorder_ppm = 100'000;
  link.reorder_by = std::chrono::milliseconds(5);
  const Relay::Counts counts = counts_over(link);
  CHECK(counts.forwarded + counts.lost - counts.copied == datagrams);
  CHECK(counts.lost > datagrams / 20);
  CHECK(counts.lost < datagrams / 5);
  CHECK(counts.copied > datagrams / 20);
  CHECK(counts.copied < datagrams / 5);
  CHECK(counts.overtaken > datagrams / 50);
}

TEST_CASE("netns: the relay delivers every packet in order if the link has no faults") {
  if (conformance::skip_without_namespaces()) return;
  const Relay::Counts counts = counts_over(LinkOptions());
  CHECK(counts.forwarded == datagrams);
  CHECK(counts.lost == 0);
  CHECK(counts.copied == 0);
  CHECK(counts.overtaken == 0);
}

TEST_CASE("netns: the relay delivers nothing if the link is cut") {
  if (conformance::skip_without_namespaces()) return;
  const Relay::Counts counts = counts_over(LinkOptions(), true);
  CHECK(counts.forwarded == 0);
  CHECK(counts.lost == datagrams);
}

TEST_CASE("netns: the relay drops packets that do not fit into the queue") {
  if (conformance::skip_without_namespaces()) return;
  LinkOptions link;
  link.bandwidth_bytes_per_second = 100'000;
  link.queue_bytes = 64 * 128;  // 64 packets of 100 bytes and their headers
  const Relay::Counts counts = counts_over(link);
  CHECK(counts.forwarded >= 64);
  CHECK(counts.lost > datagrams / 4);
  CHECK(counts.forwarded + counts.lost == datagrams);
}

}  // namespace
}  // namespace piccolo::netns
