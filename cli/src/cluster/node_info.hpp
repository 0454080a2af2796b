#pragma once

// What a node of the store says about itself: the reply to INFO.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/store_access.hpp"
#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::cli {

// A member of the store, as another one sees it.
struct MemberInfo {
  std::string address;            // for the other members: "10.0.0.1:19919"
  std::string client_address;     // empty: never heard of it
  std::string part;               // "voter", "learner", or "none": it has not joined yet
  std::string state;              // "self", "connected", or why it is not
  std::uint64_t match_index = 0;  // only known to the leader: it has the log up to here
};

struct NodeInfo {
  std::string role;
  std::string leader;
  std::string disk;
  std::string data;  // "ok", "differs" or "outvoted"; empty: the node does not compare it
  // Whether it is unknown which of the differing members is right. 0.7.0 does not say.
  std::optional<bool> is_disputed;
  bool is_repairing = false;
  std::uint64_t term = 0;
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = UINT64_MAX;  // if the node does not say
  std::uint64_t last_index = 0;
  std::uint64_t configuration_index = 0;  // of the latest change of the members
  std::uint64_t keys = 0;
  // It would create a new store if so many hosts were empty, including itself. 0: never, or
  // unknown.
  std::uint64_t founding_hosts = 0;
  std::vector<MemberInfo> members;

  bool is_leader() const noexcept { return role == "leader"; }
  // What it knows about this member, or null.
  const MemberInfo* find(std::string_view member) const noexcept;
  // Its own address for the other members, or an empty text.
  std::string_view address() const noexcept;
};

// Nothing if the text does not come from a node of the store.
std::optional<NodeInfo> parse_info(std::string_view text);

// Sends a request to the node that serves clients at this address, and gives its reply.
// Gives up after `patience`.
Task<Result<store::ReplyValue>> call_node(Env& env, HostPort at, Login login, std::string request,
                                          Duration patience);

// A member closes its connections at a failover.
bool is_closed_by_node(const std::error_code& error) noexcept;

// `call_node` for a request that is safe to repeat. It does that if the node closes the connection.
Task<Result<store::ReplyValue>> call_node_until(Env& env, HostPort at, Login login,
                                                std::string request, Duration patience);

// `call_node` for a request with several replies: passes them to `use` until it returns false.
// Gives up if nothing arrives for `patience`.
Task<Result<void>> read_replies(Env& env, HostPort at, Login login, std::string request,
                                Duration patience, std::function<bool(store::ReplyValue)> use);

// Of a problem that is shown. Those of TLS end with their fix.
inline constexpr std::size_t problem_characters_max = 200;

struct NodeAnswer {
  std::optional<NodeInfo> info;
  std::string problem;            // without `info`: why not, such as "connection_refused"
  bool may_answer_later = false;  // it is stalled, or has closed the connection
};

// Asks the node with INFO.
Task<NodeAnswer> ask_node(Env& env, HostPort at, Login login, Duration patience);

}  // namespace piccolo::cli
