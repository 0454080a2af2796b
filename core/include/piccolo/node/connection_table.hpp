#pragma once

// The accepted connections of a node, grouped by the address of the client. If there is no room for
// a new one, the address with the most connections loses its longest idle one. So no address can
// keep the others out, and clients behind a NAT, which share an address, lose only their least used
// connections.

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <utility>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/fiber.hpp"

namespace piccolo {

class ConnectionTable {
  struct Connection {
    Fiber* fiber;
    std::uint64_t used;  // `uses_` at the last use
    bool leaving;
  };
  // The longest idle one is the first.
  using Connections = std::list<Connection, block_pool::Allocator<Connection>>;
  using Sources = std::map<Address, Connections, std::less<>,
                           block_pool::Allocator<std::pair<const Address, Connections>>>;

 public:
  // One connection, while its task serves it. Not movable.
  class Entry {
   public:
    // `fiber` serves the connection.
    Entry(ConnectionTable& table, const Address& from, Fiber& fiber);
    ~Entry();
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

    // The client has just sent data.
    void used() noexcept;
    // Whether `make_room` has canceled its fiber.
    bool is_leaving() const noexcept { return self_->leaving; }

   private:
    ConnectionTable& table_;
    Sources::iterator source_;
    Connections::iterator self_;
  };

  // Selects the connection that must close, cancels its fiber, and returns the address of its
  // client. Empty if there is no connection left to close.
  std::optional<Address> make_room() noexcept;
  // Connections that were canceled but have not ended yet.
  std::size_t leaving() const noexcept { return leaving_.size(); }
  // Without those.
  std::size_t size() const noexcept { return entries_ - leaving_.size(); }

  // The address that connections are grouped by. For IPv6, this is the network, because a client
  // usually has all 2^64 addresses of it.
  static Address source_of(const Address& from);

 private:
  Sources sources_;  // each has at least one connection
  Connections leaving_;
  std::uint64_t uses_ = 0;
  std::size_t entries_ = 0;
};

}  // namespace piccolo
