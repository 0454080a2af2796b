#pragma once

// The errors of a replicated service, and what they say about a command.

#include <cstdint>
#include <system_error>

namespace piccolo::replication {

// Why a request has failed, or a member has stopped. `error_name` gives the cause and the fix.
enum class Error : std::uint8_t {
  // The command was not executed, and never will be.
  no_leader = 1,
  overloaded = 2,
  disk_full = 3,
  not_upgraded = 4,  // some member has a version that is older than the request's `since`
  unknown_request = 5,
  bad_request = 6,
  too_large = 7,
  other_application = 8,
  // The command may have been executed, or may still be.
  outcome_unknown = 9,
  session_expired = 10,
  bad_reply = 11,
  handler_failed = 12,
  // The leader has refused to change the members.
  not_a_member = 13,
  last_member = 14,
  no_majority = 15,
  // `Member::run` has ended, because a function of the state machine has thrown an exception.
  machine_failed = 16,
  // The request was not executed, and never will be.
  not_executed = 17,  // `Client::settle` has made sure of that
  too_many_clients = 18,
  not_permitted = 19,  // the client is none of the leader's `administrators`
  other_group = 20,
  no_change = 21,     // the state could not answer a watch before its timeout
  second_group = 22,  // after the addition, a member with a lost disk could found a second group
};

std::error_code make_error_code(Error error) noexcept;

// Returns false if it is certain that a command that has failed with this error was not executed,
// and never will be. Only then is it safe to propose the command again.
bool may_have_been_executed(const std::error_code& code) noexcept;

}  // namespace piccolo::replication

template <>
struct std::is_error_code_enum<piccolo::replication::Error> : std::true_type {};
