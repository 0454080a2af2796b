#include "piccolo/sim/fault_set.hpp"

#include <fmt/format.h>

#include <vector>

#include "faults/families.hpp"
#include "faults/kind_labels.hpp"
#include "faults/rules.hpp"
#include "piccolo/config/suggest.hpp"

namespace piccolo {

namespace {

std::string kind_labels() { return with_labels(FaultSet::known()); }

std::string unknown_kind(std::string_view word) {
  std::vector<std::string_view> known;
  known.reserve(fault_kinds);
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    known.push_back(fault_kind_name(static_cast<FaultKind>(kind)));
  }
  known.push_back(fault_kind_label(FaultKind::crash));
  known.insert(known.end(), family_names.begin(), family_names.end());
  std::string meant;
  if (const auto name = closest_name(word, known))
    meant = fmt::format("did you mean `{}`? ", with_labels(std::string(*name)));
  return fmt::format(
      "`{}` is not a kind of fault; {}use all, none, or some of {}, or of the families {}", word,
      meant, kind_labels(), families_text(all_families));
}

// The grammar is `none`, `KIND,KIND,...`, `all` or `all,-KIND,...`. Other combinations are
// rejected, because they are probably mistakes.
std::string misplaced(std::string_view word) {
  if (word == "none") {
    return fmt::format("`none` cannot be combined with kinds; remove it, or use some of {}",
                       kind_labels());
  }
  return fmt::format(
      "`all` must come first and can only be followed by kinds to exclude, as in all,-hup; use "
      "all, none, or some of {}",
      kind_labels());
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
        word, kind_labels());
  }
  return fmt::format(
      "`all` already includes `{0}`; use all, all,-{0} for all but {0}, none, or some of {1}", word,
      kind_labels());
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
  named_[static_cast<std::size_t>(kind)] = is_list_;
  declined_[static_cast<std::size_t>(kind)] = false;
}

void FaultSet::remove(FaultKind kind) noexcept {
  kinds_[static_cast<std::size_t>(kind)] = false;
  named_[static_cast<std::size_t>(kind)] = false;
  declined_[static_cast<std::size_t>(kind)] = from_all_ && rules_of(kind).is_usual_for_programs;
}

bool FaultSet::names(FaultKind kind) const noexcept {
  return (from_all_ ? named_ : kinds_)[static_cast<std::size_t>(kind)];
}

bool FaultSet::names(Family family) const noexcept { return (included_ & family_bit(family)) != 0; }

bool FaultSet::leaves_out(Family family) const noexcept {
  return (excluded_ & family_bit(family)) != 0 || (is_list_ && !names(family));
}

bool FaultSet::admits(FaultKind kind, std::uint8_t form) const noexcept {
  if (excluded_ != 0 && (effects_of(kind, form) & excluded_) != 0) return false;
  return !is_list_ || names(kind) || (family_of(kind, form) & included_) != 0;
}

FaultSet FaultSet::without_named_kinds() const noexcept {
  if (!from_all_) return none();
  FaultSet set = all();
  set.included_ = included_;
  set.excluded_ = excluded_;
  set.is_list_ = is_list_;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (kind == FaultKind::new_address) set.kinds_[index] = names(Family::moves);
    if (!set.admits(kind, 0) && !set.admits(kind, 1)) set.remove(kind);
  }
  return set;
}

std::string FaultSet::apply(FaultKind kind, bool without) {
  const std::string_view word = fault_kind_label(kind);
  if (without && kind == FaultKind::torn_write && !has(kind) && names(FaultKind::power_loss)) {
    keeps_pages_ = true;
    return {};
  }
  if (const Families against = effects_of(kind, 0) & excluded_; against != 0 && !without)
    return fmt::format("`-{}` excludes `{}`; remove one of the two", families_text(against, ",-"),
                       word);
  if (kind == FaultKind::new_address && names(Family::moves))
    return "`moves` already chooses the faults of `new-address`; remove one of the two";
  const bool in_all = from_all_ && rules_of(kind).usual != Usual::by_name;
  const bool is_implied = from_all_ && rules_of(kind).is_usual_for_programs;
  if (without != in_all && !is_implied && (without || !is_list_)) return mixed(word, without);
  without ? remove(kind) : add(kind);
  if (kind == FaultKind::torn_write) keeps_pages_ = false;
  return {};
}

// Families count first, wherever they stand. A list of them is `all` without the others.
std::expected<FaultSet, std::string> FaultSet::parse(std::string_view text) {
  if (text == "none") return none();
  FaultSet set;
  std::vector<std::pair<FaultKind, bool>> kinds;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    std::string_view word = text.substr(begin, end - begin);
    const bool first = begin == 0;
    begin = end + 1;
    if (first && word == "all") {
      set.from_all_ = true;
      continue;
    }
    const bool without = word.starts_with('-');
    if (without) word.remove_prefix(1);
    if (word == "all" || word == "none") return std::unexpected(misplaced(word));
    if (const auto family = parse_family(word)) {
      (without ? set.excluded_ : set.included_) |= family_bit(*family);
    } else if (const auto kind = parse_fault_kind(word)) {
      kinds.emplace_back(*kind, without);
    } else {
      return std::unexpected(unknown_kind(word));
    }
  }
  set.is_list_ = !set.from_all_ && set.included_ != 0;
  set.from_all_ |= set.is_list_;
  if (!set.from_all_ && set.excluded_ != 0)
    return std::unexpected(fmt::format("`-{0}` needs `all` or other families; use all,-{0}",
                                       families_text(set.excluded_, ",-")));
  set = set.without_named_kinds();
  for (const auto& [kind, without] : kinds) {
    if (std::string error = set.apply(kind, without); !error.empty())
      return std::unexpected(std::move(error));
  }
  if (set.is_list_ && set.empty())
    return std::unexpected("the exclusions leave no fault; remove one, or use none");
  return set;
}

std::string FaultSet::to_string() const {
  if (kinds_.none()) return "none";
  const FaultSet standard = without_named_kinds();
  std::string text = from_all_ && !is_list_ ? "all" : "";
  if (included_ != 0) text += (is_list_ ? "" : ",") + families_text(included_, ",");
  if (excluded_ != 0) text += ",-" + families_text(excluded_, ",-");
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    if (kinds_[kind] == standard.kinds_[kind] && declined_[kind] == standard.declined_[kind] &&
        !named_[kind])
      continue;
    if (!text.empty()) text += ',';
    if (!kinds_[kind]) text += '-';
    text += fault_kind_name(static_cast<FaultKind>(kind));
  }
  const bool names_tearing = keeps_pages_ && has(FaultKind::power_loss);
  return names_tearing ? text + ",-torn-write" : text;
}

}  // namespace piccolo
