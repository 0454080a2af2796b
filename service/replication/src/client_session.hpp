#pragma once

// The client's side of a session. Commands are numbered within it, and a retry has the same number,
// so the group executes it only once.

#include <cstdint>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

#include "state/formats.hpp"

namespace piccolo::replication::detail {

struct ClientSession {
  std::uint64_t id = 0;
  std::uint64_t era = 0;  // see `Router::era`
  std::uint64_t last_number = 0;
  std::set<std::uint64_t> open;  // the numbers of the commands whose outcome somebody wants
  std::uint64_t last_large = 0;  // the last command with a large reply
  std::uint64_t released = 0;    // the highest `first_open` that has been sent
  // The oldest open command when a later one last got its reply first, and the value of
  // `last_number` when that command was overtaken for the first time.
  std::uint64_t overtaken = 0;
  std::uint64_t last_number_when_overtaken = 0;
  bool is_retired = false;  // it gets no new commands, and is closed once none is open

  std::uint64_t first_open() const noexcept {
    return open.empty() ? last_number + 1 : *open.begin();
  }

  // Call it when an open command has got its reply. The group keeps that reply while an older
  // command is open, so a session whose oldest command keeps waiting is retired. Replies that
  // merely arrive out of order do not count: this command must have begun after the first of them.
  void note_reply(std::uint64_t number) noexcept {
    if (number == first_open()) return;
    if (std::exchange(overtaken, first_open()) != first_open())
      last_number_when_overtaken = last_number;
    if (number > last_number_when_overtaken) is_retired = true;
  }
  bool can_be_closed() const noexcept { return is_retired && open.empty(); }
};

// Returns null if the reply is not the id of a session.
inline std::shared_ptr<ClientSession> session_from(std::string_view reply) {
  const Result<std::uint64_t> id = rpc::Codec<std::uint64_t>::decode(reply);
  if (!id) return nullptr;
  auto session = std::make_shared<ClientSession>();
  session->id = *id;
  return session;
}

// A command counts as open while this exists.
class OpenCommand {
 public:
  explicit OpenCommand(std::shared_ptr<ClientSession> session)
      : session_(std::move(session)),
        place_(session_->open.insert(session_->open.end(), ++session_->last_number)) {}
  ~OpenCommand() { session_->open.erase(place_); }
  OpenCommand(const OpenCommand&) = delete;
  OpenCommand& operator=(const OpenCommand&) = delete;

  const std::shared_ptr<ClientSession>& session() const noexcept { return session_; }
  std::uint64_t number() const noexcept { return *place_; }
  void label(LoggedCommand& command) const noexcept {
    command.session = session_->id;
    command.number = *place_;
    command.first_open = session_->released = session_->first_open();
  }

 private:
  const std::shared_ptr<ClientSession> session_;
  const std::set<std::uint64_t>::iterator place_;
};

}  // namespace piccolo::replication::detail
