#pragma once

// The connection of a client to a node of the store, with pipelined requests.

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/env.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/resp.hpp"
#include "piccolo/node/store/tls.hpp"

namespace piccolo::sim {

class StoreConnection {
 public:
  explicit StoreConnection(Env& env) noexcept : env_(env) {}

  bool is_open() const noexcept { return stream_.is_open(); }
  Endpoint local_endpoint() const noexcept { return stream_.local_endpoint(); }
  // Connects, without sending a request. `tls` may be null, and is the same in each call.
  Task<Result<void>> open(Endpoint node, Duration patience, const TlsConfig* tls = nullptr);
  void close() noexcept;

  // Sends all requests, and adds their replies to `replies` as they arrive. After an error, those
  // that are missing never arrive. `damaged_data`: what arrived is not a reply.
  Task<Result<void>> exchange(std::string requests, std::size_t count, Duration patience,
                              std::vector<store::ReplyValue>* replies);

  // The same in steps, without a timeout, and with the bytes of each reply.
  Task<Result<void>> send(std::string_view requests);
  Task<Result<std::string>> next_reply();
  bool has_unread() const noexcept { return !received_.empty(); }

 private:
  Task<Result<void>> converse(std::string requests, std::size_t count,
                              std::vector<store::ReplyValue>* replies);
  // Returns the length of the reply, which stays at the start of `received_`.
  Task<Result<std::size_t>> receive(store::ReplyValue* reply);

  Env& env_;
  std::optional<store::Tls> tls_;
  Stream stream_;
  std::array<std::byte, 16 << 10> buffer_{};
  std::string received_;
};

}  // namespace piccolo::sim
