#include "store/reference/transaction.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "store/reference/expected_reply.hpp"

namespace piccolo::sim {
namespace {

bool may_meet_limit(const CommandWords& words) {
  return words[0].starts_with("EVAL") ||
         (words[0] == "SETRANGE" && words[2] == offset_beyond_limit);
}

bool is_about_limit(std::string_view expected) {
  return expected.starts_with('!') &&
         (expected.contains(out_of_memory) || expected.contains("exceeded the limit") ||
          expected.contains("maximum allowed size"));
}

}  // namespace

bool Transaction::only_reads() const { return std::ranges::all_of(commands, is_reference_read); }

bool Transaction::must_abort(const ReferenceData& data, raft::Index after, bool is_in_entry) const {
  for (const KeyWatch* each = watch.get(); each != nullptr; each = each->earlier.get()) {
    const raft::Index begin = std::min(each->latest, is_in_entry ? after - 1 : after);
    for (const std::string& key : each->keys) {
      if (data.has_changed(key, begin, after)) return true;
    }
  }
  return false;
}

bool Transaction::may_abort(const ReferenceData& data, raft::Index after) const {
  for (const KeyWatch* each = watch.get(); each != nullptr; each = each->earlier.get()) {
    for (const std::string& key : each->keys) {
      if (data.has_changed(key, each->earliest, after) || data.find(key, after) == nullptr)
        return true;
    }
  }
  return false;
}

std::string Transaction::expect(const ReferenceRead& read) const {
  std::vector<std::string> replies;
  replies.reserve(commands.size());
  for (const CommandWords& words : commands) replies.push_back(expect_read(read, words));
  return resp_array(replies);
}

std::string Transaction::expect(const ReferenceWrite& write) const {
  std::vector<std::string> replies;
  replies.reserve(commands.size());
  std::optional<ReferenceData> before;
  if (write.data.version() >= 4 && std::ranges::any_of(commands, may_meet_limit))
    before = write.data;
  for (const CommandWords& words : commands) {
    replies.push_back(expect_write(write, words));
    if (!before || !is_about_limit(replies.back())) continue;
    write.data = *std::move(before);
    return any_error_with("EXECABORT Transaction discarded because of");
  }
  return resp_array(replies);
}

}  // namespace piccolo::sim
