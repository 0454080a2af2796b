#include "piccolo/node/store/election_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <variant>

#include "links/codec.hpp"
#include "links/frame.hpp"

namespace piccolo::store {
namespace {

std::string election_step_text(const raft::Message& message) {
  if (const auto* const request = std::get_if<raft::RequestVote>(&message.body)) {
    return fmt::format("{} term {} last index {}", request->is_pre_vote ? "PreVote" : "RequestVote",
                       message.term, request->last_log.index);
  }
  if (const auto* const reply = std::get_if<raft::RequestVoteReply>(&message.body)) {
    return fmt::format("{} term {} {}", reply->is_pre_vote ? "PreVoteReply" : "RequestVoteReply",
                       message.term, reply->granted ? "granted" : "denied");
  }
  if (!std::holds_alternative<raft::TimeoutNow>(message.body)) return {};
  return fmt::format("TimeoutNow term {}", message.term);
}

}  // namespace

std::string election_text(std::string_view frames) {
  consensus::link::FrameReader reader;
  for (std::string_view rest = frames; !rest.empty();) {
    const auto room = reader.room();
    const std::size_t count = std::min(room.size(), rest.size());
    std::memcpy(room.data(), rest.data(), count);
    reader.received(count);
    rest.remove_prefix(count);
  }
  std::string text;
  for (;;) {
    const auto frame = reader.next(frames.size()).value_or(std::nullopt);
    if (!frame) return text;
    if (frame->kind != consensus::link::FrameKind::raft) continue;
    const auto message = consensus::link::decode<raft::Message>(frame->content);
    const std::string step = message ? election_step_text(*message) : std::string();
    if (!step.empty()) text += (text.empty() ? "" : " | ") + step;
  }
}

}  // namespace piccolo::store
