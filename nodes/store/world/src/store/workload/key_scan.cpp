#include "store/workload/key_scan.hpp"

#include <fmt/format.h>

#include "store/workload/data_commands.hpp"

namespace piccolo::sim {

CommandWords KeyScan::next_request(Draws& draws) {
  asked_after_ = workload_.ledger.commit_index();
  if (cursor_ == "0") {
    began_after_ = asked_after_;
    pattern_ = draw_pattern(draws);
    cursors_.clear();
    found_.clear();
  }
  CommandWords words{"SCAN", cursor_};
  if (pattern_ != "*") words.insert(words.end(), {"MATCH", pattern_});
  if (draws.chance(3, 4)) {
    const std::uint64_t count = draws.chance(1, 8) ? 1000 : draws.between(1, 8);
    words.insert(words.end(), {"COUNT", std::to_string(count)});
  }
  if (!workload_.features.collections && draws.chance(1, 4))
    words.insert(words.end(), {"TYPE", "string"});
  return words;
}

std::string KeyScan::take(const store::ReplyValue& reply) {
  if (reply.type == store::ReplyValue::Type::error) return {};
  if (reply.items.size() != 2) return "SCAN returns no cursor and keys";
  const ReferenceData& data = workload_.data;
  const raft::Index last = workload_.ledger.commit_index();
  for (const store::ReplyValue& key : reply.items[1].items) {
    if (!matches_pattern(pattern_, key.text) || !data.has_had(key.text, asked_after_, last)) {
      return fmt::format("SCAN for `{}` returns the key {}, which does not match or exist",
                         pattern_, excerpt(key.text));
    }
    found_.insert(key.text);
  }
  cursor_ = reply.items[0].text;
  if (!cursors_.insert(cursor_).second) return "SCAN returns a cursor for the second time";
  if (cursor_ != "0") return {};
  ++workload_.scans;
  for (const std::string& key : data.keys(pattern_, last)) {
    if (!found_.contains(key) && data.has_kept(key, began_after_, last)) {
      return fmt::format("a full SCAN misses the key {}, which has existed from entry {} to {}",
                         excerpt(key), began_after_, last);
    }
  }
  return {};
}

}  // namespace piccolo::sim
