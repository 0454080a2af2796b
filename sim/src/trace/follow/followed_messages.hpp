#pragma once

// Logs the messages that contain a value, their replies, the ends of their transactions, and what
// has become of them.

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/sim/detail/decoded_message.hpp"
#include "trace/follow/blind_spots.hpp"
#include "trace/follow/step_log.hpp"

namespace piccolo::sim {

class FollowedMessages {
 public:
  using Message = piccolo::detail::DecodedMessage;

  FollowedMessages(StepLog& log, BlindSpots& blind_spots) noexcept
      : log_(log), blind_spots_(blind_spots) {}

  void opened(const StreamEnd& end);
  void wrote(const StreamEnd& end, const Message& message);
  void read(const StreamEnd& end, std::size_t bytes);
  // This end has closed or lost its connection. `how`: "closes its connection to".
  void ended(const StreamEnd& end, std::string_view how);
  // `hash` is that of its bytes.
  void datagram_sent(ProcessId process, const Endpoint& to, const Message& message,
                     std::uint64_t hash);
  void datagram_received(ProcessId process, std::uint64_t hash);

 private:
  struct Direction {
    std::uint64_t read = 0;
    std::vector<std::pair<LoggedStep*, std::uint64_t>> unread;  // with the offsets of their ends
    LoggedStep* last = nullptr;                                 // its message may still grow
    std::uint64_t last_begin = 0;
  };
  struct Connection {
    std::array<std::optional<ProcessId>, 2> processes;           // by role
    std::array<Direction, 2> directions;                         // by the role of the writer
    std::map<std::uint64_t, std::string> requests;               // the latest ones, by exchange
    std::map<std::uint64_t, std::vector<LoggedStep*>> followed;  // until their replies are read
    std::map<std::uint64_t, LoggedStep*> replies;                // to those
    std::uint64_t transaction = 0;                               // an open one that has the value
    std::optional<TimePoint> opened_at;
  };

  std::optional<ValueForms::Sighting> value_in(const Message& message) const;
  std::string text_of(const Message& message) const;
  LoggedStep& add(PathStep::Kind kind, ProcessId from, const Endpoint& to, const Message& message);
  LoggedStep* add_occurrence(ProcessId from, const Endpoint& to, const Message& message,
                             const std::string& subject, Role role);
  LoggedStep* add_request(Connection& connection, const StreamEnd& end, const Message& message);
  LoggedStep* add_reply(Connection& connection, const StreamEnd& end, const Message& message);
  void received(LoggedStep& step, ProcessId process) const;

  StepLog& log_;
  BlindSpots& blind_spots_;
  std::map<ConnectionId, Connection> connections_;
  std::map<std::pair<ProcessId, std::string>, LoggedStep*>
      repeated_;                                         // the last, by sender and subject
  std::multimap<std::uint64_t, LoggedStep*> datagrams_;  // unread, by hash
};

}  // namespace piccolo::sim
