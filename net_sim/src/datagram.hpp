#pragma once

// UDP as a program can observe it: IP fragments and their reassembly, a limited receive buffer,
// ports, connected sockets, and "port unreachable".

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "packet.hpp"
#include "piccolo/core/datagram.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/observer.hpp"
#include "piccolo/net_sim/sockets.hpp"
#include "ports.hpp"
#include "slot_list.hpp"

namespace piccolo {

class SimDatagram;
class WorldImpl;
struct Host;
struct ProcessInstance;

// One datagram; comes from a pool. Its packets and the receive buffers that contain it share it.
class Datagram {
 public:
  SimDatagram* owner = nullptr;  // the sender; valid while a packet of the datagram is in flight
  std::uint64_t number = 0;      // counts the datagrams of the owner
  Endpoint from;
  Endpoint to;
  std::vector<std::byte> payload;
  PacketMarks marks;
  TimePoint arrived;
  std::uint32_t references = 0;

  // Splits the datagram into fragments for a link with this MTU.
  void cut_into(std::uint32_t mtu_bytes);
  std::uint32_t fragments() const noexcept { return static_cast<std::uint32_t>(here_.size()); }
  std::uint32_t fragment_bytes(std::uint32_t index) const noexcept;
  std::uint32_t fragment_offset(std::uint32_t index) const noexcept { return index * room_; }
  std::uint32_t header_bytes() const noexcept;       // IP headers of each fragment
  std::uint32_t unreachable_bytes() const noexcept;  // size of the ICMP message about it

  // Reassembly at the receiving host. Returns true if this was the last missing fragment. `boot` is
  // the number of the host's current boot: a host that restarts loses its fragments.
  bool complete_with(std::uint32_t index, TimePoint now, std::uint64_t boot);

 private:
  std::uint32_t udp_bytes() const noexcept;

  std::uint32_t room_ = 0;  // bytes in each fragment except the last
  std::vector<bool> here_;  // by fragment: whether it has arrived
  std::uint32_t missing_ = 0;
  TimePoint first_came_;
  std::uint64_t boot_ = 0;
};

// Tags of packets in the trace. The first is combined with the number of the fragment.
inline constexpr std::uint16_t datagram_tag = 0x8000;
inline constexpr std::uint16_t unreachable_tag = 0x4000;

// A fragment of a datagram, or the ICMP message that the port is unreachable.
struct DatagramPacket final : Packet {
  void fire() noexcept override;
  void deliver() noexcept;
  void recycle() noexcept override;
  Packet& duplicate() override;
  void show(PacketView& view, std::vector<std::byte>& payload) const override;

  Datagram* body = nullptr;
  std::uint32_t fragment = 0;
  bool unreachable = false;
  bool forged = false;  // only if `unreachable`: by a gateway, so no filter stops it
};

// A socket: the state in the kernel, and the backend of the program's `DatagramSocket`. It exists
// until the program has closed it and all packets that it sent are gone.
class SimDatagram final : public DatagramBackend {
 public:
  // `id` is also the key of its random draws, until the world is reseeded.
  SimDatagram(WorldImpl& world, Host& host, ProcessInstance& holder, std::uint64_t id,
              const Binding& local, std::uint32_t receive_buffer);
  ~SimDatagram();

  void start_receive() override;
  void start_send() override;
  Result<void> connect(const Endpoint& remote) noexcept override;
  Endpoint local_endpoint() const noexcept override { return local_; }
  std::optional<Endpoint> remote_endpoint() const noexcept override { return peer_; }
  void release() noexcept override;

  // See piccolo/net_sim/sockets.hpp.
  std::optional<Result<ReceivedDatagram>> receive_now(std::span<std::byte> buffer, bool peek);
  Result<std::size_t> send_now(std::span<const std::byte> data, const std::optional<Endpoint>& to,
                               const std::optional<Address>& from = std::nullopt,
                               PacketMarks marks = {});
  void configure(const DatagramSettings& settings) noexcept;
  void set_peer_port(std::uint16_t port) noexcept { peer_->port = port; }
  void disconnect() noexcept;
  std::error_code take_error() noexcept { return std::exchange(error_, {}); }
  bool has_undelivered() const noexcept { return !undelivered_.empty(); }
  std::optional<UndeliveredDatagram> take_undelivered();
  std::optional<std::size_t> next_size() const noexcept;
  bool has_news() const noexcept { return error_ || !waiting_.empty(); }
  bool has_error() const noexcept { return static_cast<bool>(error_); }
  void watch(ReadinessWatcher* watcher) noexcept { watcher_ = watcher; }

  WorldImpl& world() const noexcept { return world_; }
  std::uint64_t id() const noexcept { return id_; }
  void reseed(std::uint64_t seed) noexcept { draws_ = mix(seed, id_); }
  Binding bound() const noexcept {
    return {local_, ipv6_only_, settings_.sharing.reuse_port, settings_.sharing.reuse_address};
  }
  bool takes_from(const Endpoint& remote) const noexcept { return !peer_ || *peer_ == remote; }
  void arrive(Datagram& body);
  void learn_unreachable(const Datagram& body);
  // Reports a datagram that this socket sent as undeliverable.
  void answer_unreachable(Datagram& body, HostId from, HostId to, bool forged = false);
  void serve_receive();   // completes a receive if possible
  void close() noexcept;  // sends nothing
  void packet_left() noexcept { ++in_flight_; }
  void packet_gone() noexcept;

  std::size_t holder_slot = static_cast<std::size_t>(-1);
  std::size_t world_slot = static_cast<std::size_t>(-1);

 private:
  struct Route {
    Endpoint from;
    Endpoint to;
  };
  Result<Route> route_to(const Endpoint& remote,
                         const std::optional<Address>& source = std::nullopt) const noexcept;
  void emit(const Route& route, std::span<const std::byte> data, PacketMarks marks);
  void emit(DatagramPacket& packet, HostId from, HostId to);

  WorldImpl& world_;
  Host& host_;
  ProcessInstance* holder_;  // while the program has a handle
  std::uint64_t id_;
  std::uint64_t draws_;    // the key of its random draws
  Address bound_address_;  // `connect` can replace a wildcard in `local_`
  Endpoint local_;
  bool ipv6_only_;
  DatagramSettings settings_;
  std::optional<Endpoint> peer_;
  std::error_code error_;  // reported once, like SO_ERROR
  std::deque<Datagram*> waiting_;
  std::vector<UndeliveredDatagram> undelivered_;
  std::uint32_t dropped_ = 0;    // datagrams that did not fit
  std::uint32_t buffer_;         // bytes, including the kernel's overhead
  std::uint32_t buffered_ = 0;   // the same
  std::uint64_t sent_ = 0;       // number of datagrams
  std::uint64_t emitted_ = 0;    // number of packets, and the coordinate of their random draws
  std::uint32_t in_flight_ = 0;  // its packets, and the answers to them
  // When the last packet arrives, by direction: packets of one socket do not overtake each other.
  std::map<std::pair<HostId, HostId>, TimerKey> flows_;
  ReadinessWatcher* watcher_ = nullptr;
  bool open_ = true;
};

// All datagram sockets of a world, and the pools of datagrams and packets.
class Datagrams {
 public:
  ~Datagrams();

  Datagram& new_datagram();
  DatagramPacket& new_packet(Datagram& body);
  void recycle(DatagramPacket& packet) noexcept;
  void let_go(Datagram& body) noexcept;  // removes one reference
  void reseed(std::uint64_t seed) noexcept;

  SlotList<SimDatagram, &SimDatagram::world_slot> sockets;

 private:
  std::vector<std::unique_ptr<Datagram>> all_datagrams_;
  std::vector<Datagram*> free_datagrams_;
  std::vector<std::unique_ptr<DatagramPacket>> all_packets_;
  std::vector<DatagramPacket*> free_packets_;
};

}  // namespace piccolo
