#pragma once

// The RPC requests between a client and the members. Only the leader executes them, apart from
// `GetStatus`. The others answer with the leader's address. docs/reference/replication-protocol.md
// describes them for other clients.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "piccolo/replication/error.hpp"
#include "piccolo/replication/status.hpp"
#include "state/formats.hpp"

namespace piccolo::replication::detail {

inline constexpr std::size_t reply_bytes_max = std::size_t{64} << 20U;

// Version 2 has appended `Sender`, `Answer::group`, `Answer::warning` and more of `Status`, and
// has added `Poll`.
inline constexpr std::uint32_t client_protocol = 2;

// The last field of each request for the leader. These defaults stand for a client of version 1.
struct Sender {
  std::uint32_t protocol = 1;
  std::uint64_t group = 0;  // the id of the group for which the request is meant; 0: any
  static constexpr std::array field_names{"protocol", "group"};
  auto fields() { return std::tie(protocol, group); }
};

struct Answer {
  enum class Kind : std::uint8_t {
    done = 0,
    refused = 1,    // it was not executed, and trying again would not help
    try_again = 2,  // it was not executed
    unsure = 3,     // it may have been executed, or may still be
  };

  Answer() = default;
  explicit Answer(std::string result) : reply(std::move(result)) {}
  Answer(Kind what, Error why) : kind(what), error(why) {}

  Kind kind = Kind::done;
  Error error = Error::no_leader;  // unless it is done
  std::string reply;
  std::string leader;       // the address for its clients, if this member knows of another leader
  std::uint64_t group = 0;  // this member's, if it is done or the error is `other_group`
  std::string warning;      // about a backup, or the reason for `second_group`
  static constexpr std::array field_names{"kind", "error", "reply", "leader", "group", "warning"};
  auto fields() { return std::tie(kind, error, reply, leader, group, warning); }
};

struct Propose {
  static constexpr std::string_view name = "replication.Propose";
  using Reply = Answer;
  std::string application;
  std::uint32_t since = 1;  // the version that the command needs, as the client knows it
  LoggedCommand command;
  Sender sender = {};
  static constexpr std::array field_names{"application", "since", "command", "sender"};
  auto fields() { return std::tie(application, since, command, sender); }
};

struct Read {
  static constexpr std::string_view name = "replication.Read";
  using Reply = Answer;
  std::string application;
  std::uint32_t since = 1;
  std::string query;
  std::string body;
  Sender sender = {};
  bool is_watch = false;  // it is refused with `no_change`, unless the state can answer it
  static constexpr std::array field_names{"application", "since",  "query",
                                          "body",        "sender", "is_watch"};
  auto fields() { return std::tie(application, since, query, body, sender, is_watch); }
};

// A `Read` of a watch. If the state cannot answer it within `wait`, the answer is `no_change`, and
// the client asks again. So it notices a leader that has gone silent. If the reply is large, the
// poll is refused with `too_large`, and the client sends a `Read`.
struct Poll {
  static constexpr std::string_view name = "replication.Poll";
  using Reply = Answer;
  std::string application;
  std::uint32_t since = 1;
  std::string query;
  std::string body;
  Duration wait{0};
  Sender sender = {};
  static constexpr std::array field_names{"application", "since", "query",
                                          "body",        "wait",  "sender"};
  auto fields() { return std::tie(application, since, query, body, wait, sender); }
};

// The client repeats it while the answer is `unsure`, which means that the change is under way.
struct Administer {
  static constexpr std::string_view name = "replication.Administer";
  using Reply = Answer;
  enum class Action : std::uint8_t { find_leader = 0, add = 1, remove = 2, lead = 3 };
  std::string application;
  Action action = Action::find_leader;
  std::string address;
  Sender sender = {};
  static constexpr std::array field_names{"application", "action", "address", "sender"};
  auto fields() { return std::tie(application, action, address, sender); }
};

struct GetStatus {
  static constexpr std::string_view name = "replication.GetStatus";
  using Reply = Status;
  auto fields() { return std::tie(); }
};

// Each message has a part of the file as its reply. An answer that is not `done` ends the stream.
struct Backup {
  static constexpr std::string_view name = "replication.Backup";
  using ServerMessage = Answer;
  std::string application;
  Sender sender = {};
  auto fields() { return std::tie(application, sender); }
};

}  // namespace piccolo::replication::detail
