#include "piccolo/sim/fault_set.hpp"

#include <fmt/format.h>

#include <vector>

#include "faults/rules.hpp"
#include "piccolo/config/suggest.hpp"

namespace piccolo {

namespace {

std::string unknown_kind(std::string_view word) {
  std::vector<std::string_view> known;
  known.reserve(fault_kinds);
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    known.push_back(fault_kind_name(static_cast<FaultKind>(kind)));
  }
  std::string meant;
  if (const auto name = closest_name(word, known))
    meant = fmt::format("did you mean `{}`? ", *name);
  return fmt::format("`{}` is not a kind of fault; {}use all, none, or some of {}", word, meant,
                     FaultSet::known());
}

// The grammar is `none`, `KIND,KIND,...`, `all` or `all,-KIND,...`. Other combinations are
// rejected, because they are probably mistakes.
std::string misplaced(std::string_view word) {
  if (word == "none") {
    return fmt::format("`none` cannot be combined with kinds; remove it, or use some of {}",
                       FaultSet::known());
  }
  return fmt::format(
      "`all` must come first and can only be followed by kinds to exclude, as in all,-hup; use "
      "all, none, or some of {}",
      FaultSet::known());
}

std::string mixed(std::string_view word, bool without) {
  if (without && word == fault_kind_name(FaultKind::upgrade)) {
    return "upgrades are added to all other kinds; to exclude them, use `--faults-max upgrade=0`, "
           "or `max = 0` in `[faults.upgrade]`";
  }
  if (without && word == fault_kind_name(FaultKind::action)) {
    return "actions are added to all other kinds; to exclude them, use `--faults-max action=0`, "
           "or `max = 0` in `[faults.action]`";
  }
  if (without && word == fault_kind_name(FaultKind::preempt)) {
    return "threads are preempted whatever the other kinds are; to prevent that, use `--faults-max "
           "preempt=0`, or `max = 0` in `[faults.preempt]`";
  }
  if (without) {
    return fmt::format(
        "`-{0}` excludes a kind that was not included; use all,-{0} for all but {0}, none, or some "
        "of {1}",
        word, FaultSet::known());
  }
  return fmt::format(
      "`all` already includes `{0}`; use all, all,-{0} for all but {0}, none, or some of {1}", word,
      FaultSet::known());
}

}  // namespace

std::string FaultSet::known() {
  std::string text;
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    if (kind > 0) text += ',';
    text += fault_kind_name(static_cast<FaultKind>(kind));
  }
  return text;
}

FaultSet FaultSet::all() noexcept {
  FaultSet set;
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    set.kinds_[kind] = rules_of(static_cast<FaultKind>(kind)).usual != Usual::by_name;
  }
  set.from_all_ = true;
  return set;
}

bool FaultSet::implies_for_programs(FaultKind kind) const noexcept {
  return from_all_ && rules_of(kind).is_usual_for_programs &&
         !declined_[static_cast<std::size_t>(kind)];
}

void FaultSet::add(FaultKind kind) noexcept {
  kinds_[static_cast<std::size_t>(kind)] = true;
  declined_[static_cast<std::size_t>(kind)] = false;
}

void FaultSet::remove(FaultKind kind) noexcept {
  kinds_[static_cast<std::size_t>(kind)] = false;
  declined_[static_cast<std::size_t>(kind)] = from_all_ && rules_of(kind).is_usual_for_programs;
}

std::expected<FaultSet, std::string> FaultSet::parse(std::string_view text) {
  if (text == "none") return none();
  FaultSet set;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    std::string_view word = text.substr(begin, end - begin);
    const bool first = begin == 0;
    begin = end + 1;
    if (first && word == "all") {
      set = all();
      continue;
    }
    const bool without = word.starts_with('-');
    if (without) word.remove_prefix(1);
    if (word == "all" || word == "none") return std::unexpected(misplaced(word));
    const auto kind = parse_fault_kind(word);
    if (!kind) return std::unexpected(unknown_kind(word));
    if (without && kind == FaultKind::torn_write && !set.from_all_ && !set.has(*kind) &&
        set.has(FaultKind::power_loss)) {
      set.keeps_pages_ = true;
      continue;
    }
    const bool in_all = set.from_all_ && rules_of(*kind).usual != Usual::by_name;
    const bool is_implied = set.from_all_ && rules_of(*kind).is_usual_for_programs;
    if (without != in_all && !is_implied) return std::unexpected(mixed(word, without));
    without ? set.remove(*kind) : set.add(*kind);
    if (kind == FaultKind::torn_write) set.keeps_pages_ = false;
  }
  return set;
}

std::string FaultSet::to_string() const {
  if (kinds_.none()) return "none";
  const FaultSet standard = from_all_ ? all() : none();
  std::string text = from_all_ ? "all" : "";
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    if (kinds_[kind] == standard.kinds_[kind] && !declined_[kind]) continue;
    if (!text.empty()) text += ',';
    if (!kinds_[kind]) text += '-';
    text += fault_kind_name(static_cast<FaultKind>(kind));
  }
  const bool names_tearing = keeps_pages_ && has(FaultKind::power_loss);
  return names_tearing ? text + ",-torn-write" : text;
}

}  // namespace piccolo
