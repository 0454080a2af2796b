#pragma once

// What one client has sent, and the replies that it has not been sent yet. Without input or output.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "clients/input_buffer.hpp"
#include "clients/session.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

// Requests for `Database::execute`. With `Access::connection`: see `ClientConnection::errand`.
struct Run {
  Access access = Access::read;
  std::string_view requests;
  std::size_t count = 0;
  std::size_t answered = 0;      // requests in front of it, by the connection itself
  std::size_t value_writes = 0;  // of `count`: writes that reply with a value
};

class ClientConnection {
 public:
  // The session must outlive the connection.
  explicit ClientConnection(Session& session) : session_(session) {}

  // For the next read; then `received` adds what has arrived.
  std::span<std::byte> space() { return input_.space(); }
  void received(std::size_t bytes) noexcept {
    input_.add(bytes);
    needs_input_ = false;
  }
  // Whether no whole request is left, and whether not even a part of one is.
  bool needs_input() const noexcept { return needs_input_; }
  bool is_drained() const noexcept { return input_.rest().empty(); }

  // Takes a run of at most `most` requests with the same access, and itself replies to those in
  // front of it. It may be empty. Execute it before the next call: it is valid until then, and its
  // replies go into `reply`.
  Run next_run(std::size_t most);
  Reply reply() noexcept { return Reply(replies_, session_.protocol); }

  // What the command of a run with `Access::connection` waits for. Do it, then call
  // `finish_errand`, which returns the number of failed logins.
  Errand& errand() noexcept { return errand_; }
  std::size_t finish_errand();

  std::string& replies() noexcept { return replies_; }
  void sent() noexcept;

  std::size_t bytes() const noexcept {
    return input_.capacity() + replies_.capacity() + errand_.request.size() + errand_.answer.size();
  }
  // Frees all but the replies. No request can be taken after this.
  void drop_input();

 private:
  bool handle_request(Run& run);
  bool add_to(Run& run, Access access) const;
  void serve();
  void drop_errand();

  Session& session_;
  InputBuffer input_;
  bool needs_input_ = true;
  RequestParser request_;
  const Command* command_ = nullptr;  // of `request_`, if the connection executes it
  Errand errand_;
  std::string replies_;
};

}  // namespace piccolo::store
