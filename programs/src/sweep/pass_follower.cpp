#include "pass_follower.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "faults/stable_sort.hpp"

namespace piccolo::programs {
namespace {

// The less likely something is, the more it costs. After a fault, the most likely thing is that the
// next case begins.
constexpr struct {
  int other_shape = 4, other_text = 3, other_rest = 1;
  int extra = 5, extra_after_fault = 4, retry = 1, reconnect = 1, handshake = 3;
  int begins_again = 3, lost_place = 10;
  int goes_on = 1, clean_up = 2, skip = 3;
  int skipped_case = 2, skipped_cases_max = 8, middle_of_case = 2, long_skip = 2;
  int unusual_giving_up = 6;  // only for a guess
  int hopeless = 30;          // more than the best path
} alignment_costs;

constexpr std::uint32_t skips_remembered = 16;  // concurrent requests can change their order
constexpr std::uint32_t short_skip_max = 3;     // requests of the case that a jump leads to

}  // namespace

PassFollower::PassFollower(const SuiteSweep& sweep, Reactions earlier)
    : sweep_(&sweep), earlier_(earlier) {
  for (std::uint32_t index = 0; index < sweep.ordered; ++index) {
    const RequestMarks& marks = sweep.requests[index].marks;
    for (const std::uint64_t each : {marks.kind, marks.shape, marks.text}) {
      if (each == 0) continue;
      std::vector<std::uint32_t>& places = places_[each];
      if (places.empty() || places.back() != index) places.push_back(index);
    }
  }
}

int PassFollower::cost_of_difference(const RequestMarks& marks, std::uint32_t request) const {
  const RequestMarks& own = sweep_->requests[request].marks;
  if (own.shape != 0 && own.shape != marks.shape) return alignment_costs.other_shape;
  const bool is_alike =
      own.text != 0 ? own.text == marks.text : own.has_new_text == marks.has_new_text;
  return (is_alike ? 0 : alignment_costs.other_text) +
         (own.follows_rest == marks.follows_rest ? 0 : alignment_costs.other_rest);
}

int PassFollower::cost_of_extra(const Path& path, const RequestMarks& marks) const {
  if (marks.is_handshake)
    return path.is_disturbed() ? alignment_costs.reconnect : alignment_costs.handshake;
  if (!path.is_disturbed()) return alignment_costs.extra;
  return marks.text == hit_text_ ? alignment_costs.retry : alignment_costs.extra_after_fault;
}

int PassFollower::cost_of_jump(const Path& path, std::uint32_t to) const {
  const auto& costs = alignment_costs;
  if (path.is_disturbed() && to == path.disturbed_until && to > 0) return 0;
  if (to == path.next) return path.is_at_fault ? costs.goes_on : 0;
  if (path.is_disturbed() && to < path.disturbed_until) return costs.clean_up;
  const std::uint32_t part = sweep_->requests[to].part;
  const std::uint32_t from = sweep_->requests[std::max(path.next, path.disturbed_until)].part;
  const int far = static_cast<int>(std::min<std::uint32_t>(
      (part - from) * static_cast<std::uint32_t>(costs.skipped_case), costs.skipped_cases_max));
  const std::uint32_t first = sweep_->parts[part].first;
  const int deep = to - std::max(first, path.next) > short_skip_max ? costs.long_skip : 0;
  if (path.is_disturbed()) return far + deep + (to == first ? 0 : costs.middle_of_case);
  return costs.skip + far + deep + (to == first || part == from ? 0 : costs.middle_of_case);
}

// The next few that look alike, both from here and from the beginning of the next case.
std::vector<std::uint32_t> PassFollower::candidates(const Path& path,
                                                    const RequestMarks& marks) const {
  constexpr int tried = 2;
  std::vector<std::uint32_t> found;
  if (path.next >= sweep_->ordered) return found;
  const std::uint32_t next_case = sweep_->parts[sweep_->requests[path.next].part].end;
  for (const std::uint64_t mark : {marks.kind, marks.shape, marks.text}) {
    const auto places = places_.find(mark);
    if (places == places_.end()) continue;
    for (const std::uint32_t from : {path.next, next_case}) {
      auto each = std::ranges::lower_bound(places->second, from);
      for (int left = tried; left > 0 && each != places->second.end(); --left, ++each) {
        if (std::ranges::count(found, *each) == 0) found.push_back(*each);
      }
    }
  }
  return found;
}

void PassFollower::extend(const Path& path, const RequestMarks& marks,
                          std::vector<Path>& to) const {
  const auto match = [&](std::uint32_t request, int cost) -> Path& {
    Path& made = to.emplace_back(path);
    made.cost += cost + cost_of_difference(marks, request);
    made.latest = request;
    made.is_at_fault = false;
    ++made.matched;
    return made;
  };
  for (const std::uint32_t request : candidates(path, marks)) {
    Path& made = match(request, cost_of_jump(path, request));
    const std::uint32_t distance = request - path.next;
    made.next = request + 1;
    if (awaits_retry_ && path.is_disturbed() && (distance > 0 || request >= path.disturbed_until))
      ++made.given_up;
    // A fault explains what it has skipped, so that will not come later.
    made.skipped = distance >= skips_remembered || (distance > 0 && path.is_disturbed())
                       ? 0
                       : (path.skipped << distance | ((1U << distance) - 1)) << 1U;
  }
  for (std::uint32_t back = 1; back < std::min(skips_remembered, path.next); ++back) {
    const std::uint32_t request = path.next - 1 - back;
    if ((path.skipped >> back & 1U) != 0 && sweep_->requests[request].marks.kind == marks.kind)
      match(request, 0).skipped &= ~(1U << back);
  }
  Path& extra = to.emplace_back(path);
  extra.cost += cost_of_extra(path, marks);
  extra.latest.reset();
  // After a retry, nothing is more likely than the rest of the case.
  if (marks.text == hit_text_ && path.next < path.disturbed_until) extra.is_at_fault = false;
}

// After a fault, a client can repeat a whole transaction. Otherwise, only a request that comes just
// once in the pass can show that the path has run ahead, and then its latest hits are wrong too.
void PassFollower::extend_backwards(const Path& path, const RequestMarks& marks,
                                    std::vector<Path>& to) const {
  const auto go_back = [&](std::uint32_t request, int cost) -> Path& {
    return to.emplace_back(Path{request + 1, path.cost + cost + cost_of_difference(marks, request),
                                request, 0, path.disturbed_until, false, path.matched, path.hits,
                                path.given_up});
  };
  const auto of_text = places_.find(marks.text);
  const auto places = of_text != places_.end() ? of_text : places_.find(marks.shape);
  if (places == places_.end() || marks.is_handshake) return;
  const auto later = std::ranges::lower_bound(places->second, path.next);
  if (later == places->second.begin()) return;
  const std::uint32_t request = *std::prev(later);
  const SuiteSweep::Part& part = sweep_->parts[sweep_->requests[request].part];
  if (path.is_at_fault && part.end == path.disturbed_until && request + 1 < path.next) {
    const bool is_retry = marks.text == hit_text_;
    go_back(request, is_retry ? alignment_costs.retry : alignment_costs.begins_again);
  } else if (places == of_text && places->second.size() == 1 && part.end < path.next) {
    std::vector<Index> hits = *path.hits;
    std::ranges::replace_if(hits, [&part](Index each) { return each >= part.first; }, Index());
    Path& made = go_back(request, alignment_costs.lost_place);
    made.disturbed_until = 0;
    made.hits = std::make_shared<std::vector<Index>>(std::move(hits));
  }
}

void PassFollower::keep_agreed_hits(Path& path, const Path& other) {
  if (path.hits == other.hits || *path.hits == *other.hits) return;
  std::vector<Index> agreed = *path.hits;
  for (std::size_t at = 0; at < agreed.size(); ++at) {
    if (agreed[at] != (*other.hits)[at]) agreed[at].reset();
  }
  path.hits = std::make_shared<std::vector<Index>>(std::move(agreed));
}

PassFollower::Index PassFollower::follow(const RequestMarks& marks) {
  constexpr std::size_t paths_max = 32;
  latest_ = marks;
  ++requests_;
  std::vector<Path> all;
  for (const Path& each : paths_) {
    extend(each, marks, all);
    extend_backwards(each, marks, all);
  }
  paths_.clear();
  const auto state = [](const Path& each) {
    return std::tuple(each.next, each.latest, each.is_disturbed());
  };
  for (Path& each : stably_sorted(std::move(all), &Path::cost)) {
    if (!paths_.empty() && each.cost > paths_.front().cost + alignment_costs.hopeless) break;
    const auto same = std::ranges::find(paths_, state(each), state);
    if (same != paths_.end() && same->cost == each.cost) keep_agreed_hits(*same, each);
    if (same == paths_.end() && paths_.size() < paths_max) paths_.push_back(std::move(each));
  }
  awaits_retry_ &= marks.text != hit_text_;
  return best_guess();
}

PassFollower::Reactions PassFollower::reactions_on(const Path& path) const {
  return {earlier_.faults + static_cast<std::uint32_t>(path.hits->size()),
          earlier_.given_up + path.given_up};
}

// If cases begin alike, a client that reconnects and retries looks like the beginning of the next
// case, sometimes for hundreds of requests. The fault for that case would then be a second one in
// this case. So if the suite usually retries, the guess expects it to do so again.
PassFollower::Index PassFollower::best_guess() const {
  const Reactions seen = reactions_on(paths_.front());
  if (2 * (seen.given_up + 1) >= seen.faults) return plain_guess();
  const auto expected_cost = [](const Path& each) {
    return each.cost + alignment_costs.unusual_giving_up * static_cast<int>(each.given_up);
  };
  return std::ranges::min_element(paths_, {}, expected_cost)->latest;
}

PassFollower::Index PassFollower::follow_rest_of_pipeline(const RequestMarks& marks) {
  for (Path& each : paths_) {
    each.is_at_fault = false;
    each.disturbed_until = 0;
  }
  const Index found = follow(marks);
  disturb_paths();
  return found;
}

void PassFollower::disturb_paths() {
  for (Path& each : paths_) {
    each.is_at_fault = true;
    if (each.next > 0)
      each.disturbed_until = sweep_->parts[sweep_->requests[each.next - 1].part].end;
  }
}

// Until its first fault, a pass usually does what the measured one did. If one explanation has
// found all of those requests, it is better evidence than whatever the client does after the fault.
// If it has skipped any, this could be an extra request that resembles a later one, so its text
// must be equal.
bool PassFollower::is_first_hit_clear() const {
  const Path& best = paths_.front();
  return best.hits->empty() && best.latest && best.matched == requests_ &&
         cost_of_difference(latest_, *best.latest) < alignment_costs.other_text &&
         (best.next == requests_ || sweep_->requests[*best.latest].marks.text != 0) &&
         (paths_.size() == 1 || paths_[1].cost > best.cost);
}

void PassFollower::add_fault() {
  if (is_first_hit_clear()) paths_.resize(1);
  hit_text_ = latest_.text;
  awaits_retry_ = true;
  for (Path& each : paths_) {
    std::vector<Index> hits = *each.hits;
    hits.push_back(each.latest);
    each.hits = std::make_shared<std::vector<Index>>(std::move(hits));
  }
  disturb_paths();
}

// A pass may end anywhere after a fault, because its runner may give up.
PassFollower::Outcome PassFollower::outcome() const {
  const auto total = [this](const Path& each) {
    const bool may_end = each.is_disturbed() || each.next == sweep_->ordered;
    return each.cost + (may_end ? 0 : alignment_costs.skip);
  };
  Path best = *std::ranges::min_element(paths_, {}, total);
  for (const Path& each : paths_) {
    if (total(each) == total(best)) keep_agreed_hits(best, each);
  }
  return {*best.hits, best.next == 0 ? Index() : Index(best.next - 1), best.matched,
          reactions_on(best)};
}

}  // namespace piccolo::programs
