#pragma once

// Decides what the answers of a name server mean for the peers that a name has had so far.
//
// One answer seldom proves that a peer is gone. A name server can be down, it can deny a name for a
// moment, and glibc reports success if only one of its two queries, for IPv4 and IPv6, has failed.
// So only an answer that has addresses of the family in use counts at once.
//
// A denial cannot be told from an outage: the C library reports one if a later name server, search
// domain or module of nsswitch.conf denies the name after an earlier one has failed. So denials
// never end a connection that works, however long they last.

#include <cstdint>
#include <optional>
#include <vector>

#include "piccolo/core/detail/look_up.hpp"

namespace piccolo::detail {

bool has_family(const std::vector<Endpoint>& addresses, Address::Family family) noexcept;

class NameWatch {
 public:
  enum class Verdict : std::uint8_t {
    current,    // the answer has the name's addresses
    uncertain,  // the earlier addresses stay
    gone,       // the name has been denied for some time, and none of its addresses works
  };

  explicit NameWatch(Duration lookup_interval) noexcept : interval_(lookup_interval) {}

  // `in_use` is the family of the earlier addresses, if there are any. `is_connected` says whether
  // one of those still works.
  Verdict judge(const Answer& answer, std::optional<Address::Family> in_use, bool is_connected,
                TimePoint now) noexcept;

 private:
  // A series of answers of one sort. Failed lookups neither count nor interrupt it.
  struct Series {
    void add(TimePoint now) noexcept;
    bool has_lasted(TimePoint now, Duration interval, std::int64_t intervals,
                    Duration at_least) const noexcept;

    TimePoint since;
    std::int64_t answers = 0;
  };

  const Duration interval_;
  Series denials_;
  Series partial_answers_;
};

// Works out which addresses belong to a name whose answers have only one address family. The name
// may really have no others, or the answer may be partial, and only time can tell these apart.
class FamilyWatch {
 public:
  explicit FamilyWatch(Duration lookup_interval) noexcept : interval_(lookup_interval) {}

  void add(const std::vector<Endpoint>& answer, TimePoint now);

  // The latest answer. If it is a part of an earlier answer with both families, this also has the
  // other family of that one, for as long as a `NameWatch` would keep its connections.
  const std::vector<Endpoint>& addresses() const noexcept { return addresses_; }
  // The family that the latest answer lacks, unless the answers have lacked it for a minute.
  std::optional<Address::Family> missing(TimePoint now) const noexcept;
  TimePoint missing_until() const noexcept;
  // The time until the next lookup. It is at most a minute while a family is `missing`.
  Duration pause(TimePoint now) const noexcept;

 private:
  const Duration interval_;
  std::vector<Endpoint> addresses_;
  std::optional<Address::Family> lacked_;  // by all answers since `since_`
  TimePoint since_;
};

}  // namespace piccolo::detail
