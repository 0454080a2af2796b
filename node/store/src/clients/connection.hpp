#pragma once

// What one client has sent, and the replies that it has not been sent yet. Without input or output.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "clients/input_buffer.hpp"
#include "clients/session.hpp"
#include "piccolo/node/store/client_port.hpp"
#include "piccolo/node/store/database.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

// Requests for `Database::execute`.
struct Run {
  Access access = Access::read;
  std::string_view requests;
  std::size_t count = 0;
};

class ClientConnection {
 public:
  // Both must outlive the connection.
  ClientConnection(const ClientOptions& options, Database& database, std::uint64_t id)
      : options_(options), database_(database), session_(options.password, id) {}

  // For the next read; then `received` adds what has arrived.
  std::span<std::byte> space() { return input_.space(); }
  void received(std::size_t bytes) noexcept { input_.add(bytes); }

  // Takes the longest run of requests with the same access, and itself replies to everything in
  // front of it. Empty if no whole request is left. Execute it before the next call: it is valid
  // until then, and its replies go into `reply`.
  Run next_run();
  Reply reply() noexcept { return Reply(replies_, session_.protocol()); }

  std::span<const std::byte> replies() const noexcept { return std::as_bytes(std::span(replies_)); }
  void sent() noexcept;
  std::size_t backlog_max() const noexcept {
    return session_.is_authenticated() ? options_.backlog_bytes : 0;
  }
  bool has_ended() const noexcept { return session_.has_ended(); }

 private:
  bool handle_request(Run& run);
  bool add_to(Run& run, Access access) const;

  const ClientOptions& options_;
  Database& database_;
  Session session_;
  InputBuffer input_;
  RequestParser request_;
  std::string replies_;
};

}  // namespace piccolo::store
