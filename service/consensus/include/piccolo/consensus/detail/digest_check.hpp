#pragma once

// Compares the data of this member with that of the others. Each announces the digest of its data
// after some entry, and only digests after the same entry are compared.
//
// A member that has loaded another member's snapshot is a copy, and no independent witness: it
// would repeat a mistake of that member. It does not count until the others have confirmed its
// data.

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
  // Another member's snapshot is about to replace the data.
  void will_be_replaced() noexcept { standing_.is_copy = is_being_replaced_ = true; }
  // The data was loaded from a snapshot, whether this member's own or another's.
  void loaded();
  // Compares what the other members have announced, now or when that entry is applied.
  void review();
  // Fills in what this member announces. `with_digest`: also the latest digest.
  void describe(MemberHealth& health, bool with_digest) const;

  // The data of another member was different when it was last compared.
  bool differs() const { return !members_with(Verdict::differs).empty(); }
  // It does, and it is unknown which of the two is right.
  bool is_disputed() const;
  // A majority of the voters has agreed on other data than this member has. That holds until the
  // data is replaced, or a majority is seen to agree with it.
  bool is_outvoted() const noexcept { return standing_.is_outvoted; }
  // The driver stores it, so that a restart changes no verdict.
  store::VoteFile::Standing standing() const noexcept { return standing_; }
  // Rises whenever another member needs a new digest, because it is a copy or was outvoted.
  std::uint64_t doubts() const noexcept { return doubts_; }

 private:
  enum class Verdict : std::uint8_t { none, same, differs };
  struct Digest {
    raft::Position at;
    std::uint64_t value = 0;
    bool is_of_copy = false;
  };
  struct Other {
    std::optional<Digest> ahead;  // of this member
    raft::Index compared = 0;
    Verdict verdict = Verdict::none;
    bool is_copy = false;                   // when it was compared
    std::vector<raft::ServerId> same_data;  // these two are as it says
    bool is_outvoted = false;
    std::uint64_t doubted_instance = 0;
  };

  void compare(raft::ServerId server, Other& other, const Digest& theirs);
  void hear(raft::ServerId server, const Hello& hello);
  void judge();
  bool has_majority_against() const;
  bool has_majority_for() const;
  bool is_confirmed() const;
  void explain_dispute();
  std::vector<raft::ServerId> members_with(Verdict verdict) const;

  Env& env_;
  const Settings& settings_;
  MemberObserver* const observer_;
  const raft::Raft& raft_;
  const Links& links_;
  const Machine& machine_;
  const Membership& membership_;

  std::deque<Digest> recent_;  // of consecutive entries
  std::map<raft::ServerId, Other> others_;
  store::VoteFile::Standing standing_;
  // After a restart, the members replay entries from before the divergence, on which they agree.
  const raft::Index acquittal_from_;
  bool is_being_replaced_ = false;
  std::optional<raft::Index> current_from_;  // the first digest that is about the loaded data
  std::uint64_t doubts_ = 0;
  std::optional<TimePoint> explain_at_;  // while there is a dispute
};

}  // namespace piccolo::consensus
