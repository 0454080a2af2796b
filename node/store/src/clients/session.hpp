#pragma once

// The state of one connection, and the commands that need nothing else.

#include <cstdint>
#include <string>
#include <string_view>

#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

class Session {
 public:
  // `password`: empty if clients need none. It must outlive the session.
  Session(std::string_view password, std::uint64_t id) noexcept
      : password_(password), id_(id), is_authenticated_(password.empty()) {}

  int protocol() const noexcept { return protocol_; }
  bool is_authenticated() const noexcept { return is_authenticated_; }
  // Whether the connection must be closed, after the replies are sent.
  bool has_ended() const noexcept { return has_ended_; }
  void end() noexcept { has_ended_ = true; }

  // Returns the command if it may be executed, or null after it has appended the reply. Call it for
  // each request, in their order. A request that follows an admitted one may be passed twice.
  const Command* admit(const RequestParser& request, Reply& reply);

  // Executes a command with `Access::connection`, except INFO, and appends its reply.
  void execute(const Command& command, const RequestParser& request, std::string& replies);

 private:
  bool refuse_transaction(const RequestParser& request, Reply& reply);
  void authenticate(const RequestParser& request, Reply& reply);
  void greet(const RequestParser& request, std::string& replies);
  void client(const RequestParser& request, Reply& reply);
  bool log_in(std::string_view user, std::string_view password) noexcept;

  std::string_view password_;
  std::uint64_t id_;
  std::string name_;
  int protocol_ = 2;
  bool is_authenticated_;
  bool has_ended_ = false;
  // A client that pipelines has sent the next commands before it sees the refusal.
  bool is_in_transaction_ = false;  // after MULTI, which is always refused
};

}  // namespace piccolo::store
