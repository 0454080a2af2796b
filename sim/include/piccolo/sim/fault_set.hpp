#pragma once

// A set of kinds of faults, as the user writes it.

#include <bitset>
#include <string>
#include <string_view>

#include "piccolo/core/result.hpp"
#include "piccolo/net_sim/faults.hpp"

namespace piccolo {

class FaultSet {
 public:
  // All kinds that a correct program can survive. Without those that damage files.
  static FaultSet all() noexcept;
  static std::string known();  // names of all kinds: "refuse,delay,…"
  static FaultSet none() noexcept { return FaultSet(); }
  // Reads "none", "all", "refuse,hup", "all,-clock-step", "all,damage" or "power-loss,-torn-write".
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
  // False for "all" and "all,-KIND". If the user names a kind, it must have an effect in the
  // campaign, otherwise the campaign fails.
  bool by_name() const noexcept { return !from_all_; }
  // Whether power losses can tear pages. A list of kinds need not name `torn-write` for that.
  bool tears() const noexcept {
    return has(FaultKind::power_loss) && (from_all_ ? has(FaultKind::torn_write) : !keeps_pages_);
  }
  // The text that `parse` reads.
  std::string to_string() const;

  bool operator==(const FaultSet&) const noexcept = default;

 private:
  std::bitset<fault_kinds> kinds_;
  std::bitset<fault_kinds> declined_;  // of those that `all` implies for programs
  bool from_all_ = false;
  bool keeps_pages_ = false;  // a list with "-torn-write"
};

}  // namespace piccolo
