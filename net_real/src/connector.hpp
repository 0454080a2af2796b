#pragma once

// One attempt to connect, from the start of the operation until it finishes or is forgotten.

#include "boost_asio.hpp"
#include "piccolo/core/network.hpp"
#include "waiter.hpp"

namespace piccolo::real {

class Connector final : public Waiter {
 public:
  // Finishes the operation at once, or stores a connector in its `backend`.
  static void start(boost::asio::io_context& io, ConnectOperation& operation);
  static void forget(ConnectOperation& operation) noexcept;

 private:
  Connector(WatchedSocket socket, ConnectOperation& operation) noexcept
      : Waiter(std::move(socket)), operation_(&operation) {}
  void ready(Event event) override;
  // The result of the attempt, after the socket has connected or failed.
  Result<Stream> outcome(int error, const Result<Endpoint>& remote);

  ConnectOperation* operation_;
};

}  // namespace piccolo::real
