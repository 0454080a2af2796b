#include "switch.hpp"

#include <poll.h>
#include <unistd.h>

#include <array>

namespace piccolo::store_real {

Switch::Switch(std::size_t machines) : machines_(machines) {
  for (std::size_t machine = 0; machine < machines; ++machine) {
    netns::TunOptions options;
    options.v4 = address(machine);
    machines_[machine].inside([&] { wires_.push_back(netns::open_tun(options)); });
  }
  thread_ = std::jthread([this](const std::stop_token& stop) { forward(stop); });
}

Address Switch::address(std::size_t machine) {
  return Address::v4(10, 0, 0, static_cast<std::uint8_t>(machine + 1));
}

void Switch::forward(const std::stop_token& stop) {
  constexpr int patience_ms = 100;        // until it looks whether it must stop
  constexpr std::size_t ipv4_least = 20;  // bytes of a header, which ends with the destination
  std::array<unsigned char, 2048> packet{};
  std::vector<pollfd> wires;
  for (const auto& wire : wires_) wires.push_back({wire.get(), POLLIN, 0});
  while (!stop.stop_requested()) {
    static_cast<void>(::poll(wires.data(), wires.size(), patience_ms));
    for (std::size_t from = 0; from < wires.size(); ++from) {
      if (wires[from].revents == 0) continue;
      const ssize_t bytes = ::read(wires[from].fd, packet.data(), packet.size());
      if (bytes < static_cast<ssize_t>(ipv4_least) || packet[0] >> 4U != 4) continue;
      const std::size_t to = packet[ipv4_least - 1] - std::size_t{1};
      if (to >= wires.size()) continue;
      if ((cuts_ & bit(from, to)) != 0) {
        ++dropped_;
        continue;
      }
      // A full queue drops packets, as real ones do.
      static_cast<void>(!::write(wires[to].fd, packet.data(), static_cast<std::size_t>(bytes)));
    }
  }
}

}  // namespace piccolo::store_real
