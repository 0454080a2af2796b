#pragma once

// The state of a client's connection, and the requests whose replies depend on nothing else: the
// commands of the connection, invalid commands, and bytes that are not a command.

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/core/random.hpp"
#include "store/reference/transaction.hpp"

namespace piccolo::sim {

struct KnownRequest {
  CommandWords words;
  std::string reply;       // or its beginning
  std::string bytes = {};  // if they cannot be made from the words
};

// Each function that returns a request changes the state as if it was executed.
class SessionModel {
 public:
  explicit SessionModel(std::string password)
      : password_(std::move(password)), is_authenticated_(password_.empty()) {}

  int protocol() const noexcept { return protocol_; }
  bool is_authenticated() const noexcept { return is_authenticated_; }
  // The store closes the connection, and executes nothing more.
  bool has_ended() const noexcept { return has_ended_; }
  // The reply to a command on keys, if it is not executed now.
  std::optional<std::string> refusal() const;

  KnownRequest draw(Draws& draws);
  // A step to a state without `refusal`.
  KnownRequest draw_recovery(Draws& draws);

  std::shared_ptr<KeyWatch> watch;  // until the next EXEC

 private:
  KnownRequest draw_stateless(Draws& draws) const;
  KnownRequest draw_login(Draws& draws);
  KnownRequest draw_naming(Draws& draws);
  KnownRequest draw_end(Draws& draws);
  KnownRequest hello(int protocol, const std::string* password);

  std::string password_;
  std::string name_;
  int protocol_ = 2;
  bool is_authenticated_;
  bool has_ended_ = false;
};

}  // namespace piccolo::sim
