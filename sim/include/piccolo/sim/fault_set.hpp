#pragma once

// A set of kinds of faults, as the user writes it.

#include <bitset>
#include <cstdint>
#include <string>
#include <string_view>

#include "piccolo/core/result.hpp"
#include "piccolo/net_sim/faults.hpp"

namespace piccolo {

class FaultSet {
 public:
  // What a system can promise to survive, from the most ordinary. See docs/reference/faults.md.
  enum class Family : std::uint8_t {
    deploys,
    network,
    stalls,
    kills,
    power,
    moves,
    clocks,
    disks,
    failed_syncs
  };

  // All kinds that a correct program can survive. Without those that damage files.
  static FaultSet all() noexcept;
  static std::string known();  // names of all kinds: "refuse,delay,…"
  static FaultSet none() noexcept { return FaultSet(); }
  // Reads "none", "all", "refuse,hup", "all,-clock-step", "all,damage" or "power-loss,-torn-write".
  // A family stands wherever a kind can: "deploys,network", "all,-kills".
  // The error is one line that names the wrong word and how to fix it.
  static std::expected<FaultSet, std::string> parse(std::string_view text);

  bool has(FaultKind kind) const noexcept { return kinds_[static_cast<std::size_t>(kind)]; }
  // `all` also gives existing programs a few faults of the kinds `dead_flow` and `new_address`,
  // and hosts that allow it a few of `recreate`, unless these were removed. `has` is false for
  // them.
  bool implies_for_programs(FaultKind kind) const noexcept;
  void add(FaultKind kind) noexcept;
  void remove(FaultKind kind) noexcept;
  bool empty() const noexcept { return kinds_.none(); }
  // False for "all", "all,-KIND" and with families. If the user names a kind, it must have an
  // effect in the campaign, otherwise the campaign fails.
  bool by_name() const noexcept { return !from_all_; }
  // Whether the text has included this kind, or this family, by its name.
  bool names(FaultKind kind) const noexcept;
  bool names(Family family) const noexcept;
  // Whether the text has excluded the family, or is a list of other families.
  bool leaves_out(Family family) const noexcept;
  bool is_list_of_families() const noexcept { return is_list_; }
  // Whether the families admit this line of the kind; see `Fault::form`.
  bool admits(FaultKind kind, std::uint8_t form) const noexcept;
  // Whether power losses can tear pages. A list of kinds need not name `torn-write` for that.
  bool tears() const noexcept {
    return has(FaultKind::power_loss) &&
           (names(FaultKind::power_loss) ? !keeps_pages_ : has(FaultKind::torn_write));
  }
  // The text that `parse` reads.
  std::string to_string() const;

  bool operator==(const FaultSet&) const noexcept = default;

 private:
  FaultSet without_named_kinds() const noexcept;
  // Returns what is wrong, or nothing.
  std::string apply(FaultKind kind, bool without);

  std::bitset<fault_kinds> kinds_;
  std::bitset<fault_kinds> named_;  // beside families
  std::uint64_t included_ = 0;      // a bit for each family
  std::uint64_t excluded_ = 0;
  bool is_list_ = false;
  std::bitset<fault_kinds> declined_;  // of those that `all` implies for programs
  bool from_all_ = false;
  bool keeps_pages_ = false;  // a list with "-torn-write"
};

}  // namespace piccolo
