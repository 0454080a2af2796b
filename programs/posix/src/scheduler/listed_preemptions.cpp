#include "scheduler/listed_preemptions.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <functional>

#include "machine/call_names.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo::posix {

using piccolo::detail::Preemption;

PointId PointId::of_call(std::uint64_t call, bool is_after) {
  static const auto names = [] {
    std::array<std::uint64_t, 512> hashes{};
    for (std::size_t i = 0; i < hashes.size(); ++i) hashes[i] = site_hash(call_name(i));
    return hashes;
  }();
  return {names.at(call), is_after ? 1U : 0U};
}

PointId PointId::in_file(std::string_view name, std::uint64_t offset) noexcept {
  return {~site_hash(name), offset};
}

ListedPreemptions::ListedPreemptions(const std::vector<Preemption>& listed) {
  for (const Preemption& each : listed) {
    later_.push_back(&each);
    if (each.point == "clock_gettime" || each.point == "gettimeofday") has_clock_points_ = true;
  }
  std::ranges::sort(later_, std::greater(),
                    [](const Preemption* each) { return std::pair(each->from, each); });
}

bool ListedPreemptions::advance(Duration now) {
  constexpr std::string_view before_offset = "+0x";
  bool has_new_code_point = false;
  for (; !later_.empty() && later_.back()->from <= now; later_.pop_back()) {
    const std::string_view text = later_.back()->point;
    PointId point{site_hash(text), later_.back()->is_after ? 1U : 0U};
    if (const std::size_t plus = text.rfind(before_offset); plus != std::string_view::npos) {
      point = PointId::in_file(text.substr(0, plus), 0);
      std::from_chars(text.data() + plus + before_offset.size(), text.data() + text.size(),
                      point.offset, 16);
      has_code_points_ = has_new_code_point = true;
    }
    counting_.emplace(point, Count{later_.back()});
  }
  return has_new_code_point;
}

std::vector<std::uint64_t> ListedPreemptions::offsets_in(std::string_view file) const {
  const PointId first = PointId::in_file(file, 0);
  std::vector<std::uint64_t> offsets;
  for (auto each = counting_.lower_bound(first);
       each != counting_.end() && each->first.name == first.name; ++each)
    offsets.push_back(each->first.offset);
  return offsets;
}

const Preemption* ListedPreemptions::pass(PointId point, ProcessId process, int thread) {
  // Each costs a trap, and the thread of a preemption may never come.
  constexpr std::uint64_t most_passes = 100'000;
  const Preemption* due = nullptr;
  for (auto [each, end] = counting_.equal_range(point); each != end;) {
    Count& count = each->second;
    const bool is_own = count.of->process == process && count.of->thread == thread;
    const bool is_due = is_own && ++count.own == count.of->nth;
    if (is_due) due = count.of;
    const bool expires = count.of->point.contains('+') && ++count.all == most_passes;
    each = is_due || expires ? counting_.erase(each) : std::next(each);
  }
  return due;
}

}  // namespace piccolo::posix
