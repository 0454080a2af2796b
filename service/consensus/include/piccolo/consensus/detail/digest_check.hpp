#pragma once

// Compares the data of this member with that of the others. Each announces the digest of its data
// after some entry, and only digests after the same entry are compared.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "piccolo/consensus/detail/membership.hpp"
#include "piccolo/consensus/detail/parts.hpp"

namespace piccolo::consensus {

class DigestCheck {
 public:
  DigestCheck(const Parts& parts, const Membership& membership);

  // The data after this entry, which was applied or is the last one of a loaded snapshot.
  void applied(raft::Position at, std::uint64_t digest);
  // Compares what the other members have announced, now or when that entry is applied.
  void review();
  // Fills in what this member announces. `with_digest`: also the latest digest.
  void describe(MemberHealth& health, bool with_digest) const;

  // The data of another member was different when it was last compared.
  bool differs() const { return !members_with(Verdict::differs).empty(); }
  // A majority of the voters agrees on other data than this member has.
  bool is_outvoted() const noexcept { return is_outvoted_; }

 private:
  enum class Verdict : std::uint8_t { none, same, differs };
  struct Digest {
    raft::Position at;
    std::uint64_t value = 0;
  };
  struct Other {
    std::optional<Digest> ahead;  // of this member
    raft::Index compared = 0;
    Verdict verdict = Verdict::none;
    std::vector<raft::ServerId> same_data;  // as it says
  };

  void compare(raft::ServerId server, Other& other, const Digest& theirs);
  bool has_majority_against() const;
  std::vector<raft::ServerId> members_with(Verdict verdict) const;

  Env& env_;
  const Settings& settings_;
  MemberObserver* const observer_;
  const raft::Raft& raft_;
  const Links& links_;
  const Membership& membership_;

  std::deque<Digest> recent_;  // of consecutive entries
  std::map<raft::ServerId, Other> others_;
  bool is_outvoted_ = false;
};

}  // namespace piccolo::consensus
