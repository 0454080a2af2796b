#include "piccolo/replication/error.hpp"

#include <string>

namespace piccolo::replication {
namespace {

class ReplicationCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "piccolo.replication"; }
  std::string message(int value) const override {
    switch (static_cast<Error>(value)) {
      case Error::no_leader:
        return "no leader answered in time; check the client ports, that both sides or neither use "
               "TLS, the certificates, and that a majority of the members is running";
      case Error::overloaded:
        return "the leader has too many waiting commands; try again later";
      case Error::disk_full:
        return "too many members have a full disk; free some space";
      case Error::not_upgraded:
        return "the request needs a newer version than some member has; upgrade all members first";
      case Error::unknown_request:
        return "the leader's state machine does not know this request, or some of its fields; "
               "upgrade the members first";
      case Error::bad_request:
        return "the leader cannot decode the request; its fields have other types there, or are "
               "nested more than 50 deep";
      case Error::too_large:
        return "the request is larger than the leader's `request_bytes_max`; split it, or raise "
               "that limit";
      case Error::other_application:
        return "the members run another state machine than this client; check their addresses";
      case Error::outcome_unknown:
        return "no reply arrived in time, so the request may or may not have taken effect";
      case Error::session_expired:
        return "the client's session expired during a retry, so the command may or may not have "
               "been executed";
      case Error::bad_reply:
        return "the request was executed, but its reply has another type than the client expects, "
               "or more than 64 MiB or 100 levels";
      case Error::handler_failed:
        return "the request failed on the leader, whose log says why";
      case Error::not_a_member:
        return "no member has this address; use the port for members, not that for clients";
      case Error::last_member:
        return "the last member cannot be removed";
      case Error::no_majority:
        return "too many of the other members are down; start them first";
      case Error::machine_failed:
        return "the state machine has thrown an exception";
      case Error::not_executed:
        return "the command was not executed, and never will be; it is safe to propose it again";
      case Error::too_many_clients:
        return "the leader has `clients_max` clients; raise that limit, or let tasks share a "
               "client";
      case Error::not_permitted:
        return "only the leader's `administrators` and the members may do this; use one of their "
               "certificates, or list the name of yours in --administrators on all members";
      case Error::no_change:
        return "the state could not answer the watch before its timeout";
      case Error::other_group:
        return "a member belongs to another group than the one that this client has used; check "
               "the members with `status`";
      case Error::second_group:
        return "after this addition, a member with a lost disk could found a second group; restart "
               "the member that the log names, with all members and the new one in its `--members`";
    }
    return "an error of a newer version of piccolo::replication";
  }
};

const std::error_category& replication_category() noexcept {
  static const ReplicationCategory category;
  return category;
}

}  // namespace

std::error_code make_error_code(Error error) noexcept {
  return {static_cast<int>(error), replication_category()};
}

bool may_have_been_executed(const std::error_code& code) noexcept {
  if (code.category() != replication_category()) return true;
  const auto error = static_cast<Error>(code.value());
  const bool is_refused_change = error >= Error::not_a_member && error <= Error::no_majority;
  const bool is_refused = error >= Error::not_executed && error <= Error::second_group;
  return error >= Error::outcome_unknown && !is_refused_change && !is_refused;
}

}  // namespace piccolo::replication
