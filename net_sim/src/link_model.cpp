#include "piccolo/net_sim/link_model.hpp"

#include <algorithm>

#include "piccolo/core/assert.hpp"

namespace piccolo {
namespace {

__extension__ using WideUnsigned = unsigned __int128;
constexpr std::uint64_t nanoseconds_per_second = 1'000'000'000;

Duration time_on_wire(std::uint64_t bytes, std::uint64_t bytes_per_second) noexcept {
  const WideUnsigned nanoseconds = WideUnsigned{bytes} * nanoseconds_per_second / bytes_per_second;
  constexpr auto most = static_cast<WideUnsigned>(Duration::max().count());
  return Duration(static_cast<std::int64_t>(std::min(nanoseconds, most)));
}

std::uint64_t bytes_in(Duration time, std::uint64_t bytes_per_second) noexcept {
  const WideUnsigned bytes = WideUnsigned{static_cast<std::uint64_t>(time.count())} *
                             bytes_per_second / nanoseconds_per_second;
  return static_cast<std::uint64_t>(std::min(bytes, WideUnsigned{UINT64_MAX}));
}

// Whether an event with a probability of `own` + `extra` parts per million happens, and whether the
// extra part, that of a fault, caused it.
struct Chance {
  bool happens = false;
  bool by_fault = false;
};
Chance chance(std::uint64_t own, std::uint64_t extra, Draws& draws) noexcept {
  if (own + extra == 0) return {};
  const std::uint64_t drawn = draws.below(ppm_always);
  return {drawn < own + extra, drawn >= own};
}

Duration draw_jitter(const LinkFault& fault, Draws& draws) noexcept {
  using enum LatencyModel::Shape;
  Duration jitter{0};
  if (fault.jitter.count() > 0) jitter += LatencyModel{uniform, {}, fault.jitter}.draw(draws);
  if (fault.rare_jitter.count() > 0)
    jitter += LatencyModel{long_tailed, {}, fault.rare_jitter}.draw(draws);
  return jitter;
}

}  // namespace

std::string_view complaint_about(const LinkOptions& options) noexcept {
  const LatencyModel& latency = options.latency;
  if (latency.base.count() < 0 || latency.spread.count() < 0) {
    return "a link has a negative latency: base and spread must be 0 or more";
  }
  // An exponential latency is at most `base` plus 16 times `spread`.
  if (latency.spread > (Duration::max() - latency.base) / 16) {
    return "a link's latency is too large: reduce base or spread";
  }
  if (options.loss_ppm > ppm_always || options.duplicate_ppm > ppm_always ||
      options.reorder_ppm > ppm_always) {
    return "a link has a probability above 1,000,000 parts per million";
  }
  if (options.reorder_by.count() < 0) return "a link's reorder_by is negative";
  if (options.mtu_bytes < 576 || options.mtu_bytes > 65535) {
    return "a link's mtu_bytes must be between 576 and 65535 (RFC 791)";
  }
  if (options.bandwidth_bytes_per_second > 0 && options.queue_bytes < options.mtu_bytes) {
    return "a link's queue_bytes must be at least its mtu_bytes";
  }
  return {};
}

PacketFate LinkModel::send(TimePoint now, std::uint32_t bytes, TimePoint not_before,
                           Draws& draws) noexcept {
  PacketFate fate;
  const auto drop = [&fate](PacketFate::Loss why) {
    fate.loss = why;
    fate.copies = 0;
    return fate;
  };
  if (cuts_ > 0) return drop(PacketFate::Loss::cut);
  if (bytes > options_.mtu_bytes) return drop(PacketFate::Loss::too_long);
  const auto draw_latency = [&] {
    const Duration own = options_.latency.draw(draws);
    return own + std::min(draw_jitter(extra_, draws), Duration::max() - own);
  };
  // Drawn first, so that losses and faults do not change the latency that a packet draws.
  const Duration latency = draw_latency();
  if (!queue_has_room(now, bytes)) return drop(PacketFate::Loss::queue_full);
  fate.departs = depart(now, bytes);
  const std::uint64_t own_rate = options_.bandwidth_bytes_per_second;
  fate.throttled_by_fault = own_rate != rate();
  const Chance loss = chance(options_.loss_ppm, extra_.loss_ppm, draws);
  if (loss.happens) return drop(loss.by_fault ? PacketFate::Loss::fault : PacketFate::Loss::chance);
  TimePoint arrival = saturating_add(saturating_add(fate.departs, latency), extra_.delay);
  fate.delayed_by_fault = extra_.delay.count() > 0;
  const Chance reorder = chance(options_.reorder_ppm, extra_.reorder_ppm, draws);
  if (reorder.happens) {
    fate.reordered = true;
    fate.reordered_by_fault = reorder.by_fault;
    const Duration most = reorder.by_fault ? extra_.reorder_by : options_.reorder_by;
    arrival = saturating_add(arrival, draws.between(Duration(0), most));
  } else {
    arrival = std::max(arrival, not_before);
  }
  fate.arrivals[0] = arrival;
  const Chance duplicate = chance(options_.duplicate_ppm, extra_.duplicate_ppm, draws);
  if (duplicate.happens) {
    fate.copies = 2;
    fate.duplicated_by_fault = duplicate.by_fault;
    const TimePoint again = saturating_add(fate.departs, draw_latency());
    fate.arrivals[1] = std::max(arrival, saturating_add(again, extra_.delay));
  }
  return fate;
}

void LinkModel::classify() noexcept {
  const std::uint64_t chances = options_.loss_ppm + options_.duplicate_ppm + options_.reorder_ppm +
                                extra_.loss_ppm + extra_.duplicate_ppm + extra_.reorder_ppm;
  plain_ = cuts_ == 0 && !narrowed_ && chances == 0 && extra_.delay.count() == 0 && !is_limited();
}

std::uint64_t LinkModel::rate() const noexcept {
  std::uint64_t rate = options_.bandwidth_bytes_per_second;
  for (const std::uint64_t throttle : throttles_) {
    if (rate == 0 || throttle < rate) rate = throttle;
  }
  return rate;
}

bool LinkModel::queue_has_room(TimePoint now, std::uint32_t bytes) const noexcept {
  const std::uint64_t limit = rate();
  if (limit == 0 || wire_free_at_ <= now) return true;
  return bytes_in(wire_free_at_ - now, limit) + bytes <= options_.queue_bytes;
}

TimePoint LinkModel::depart(TimePoint now, std::uint32_t bytes) noexcept {
  const std::uint64_t limit = rate();
  if (limit == 0) return now;
  wire_free_at_ = saturating_add(std::max(wire_free_at_, now), time_on_wire(bytes, limit));
  return wire_free_at_;
}

void LinkModel::restore() noexcept {
  PICCOLO_ASSERT(cuts_ > 0, "cannot restore a link that is not cut");
  --cuts_;
  classify();
}

void LinkModel::add(const LinkFault& fault) noexcept {
  PICCOLO_ASSERT(fault.delay.count() >= 0, "a delay cannot be negative");
  PICCOLO_ASSERT(fault.delay <= Duration::max() - extra_.delay,
                 "the sum of all delays is too large");
  PICCOLO_ASSERT(
      fault.reorder_by.count() >= 0 && fault.reorder_by <= Duration::max() - extra_.reorder_by,
      "the delay of reordered packets is negative or too large");
  extra_.delay += fault.delay;
  extra_.loss_ppm += fault.loss_ppm;
  extra_.duplicate_ppm += fault.duplicate_ppm;
  extra_.reorder_ppm += fault.reorder_ppm;
  extra_.reorder_by += fault.reorder_by;
  extra_.jitter += fault.jitter;
  extra_.rare_jitter += fault.rare_jitter;
  classify();
}

void LinkModel::remove(const LinkFault& fault) noexcept {
  PICCOLO_ASSERT(extra_.delay >= fault.delay && extra_.loss_ppm >= fault.loss_ppm &&
                     extra_.duplicate_ppm >= fault.duplicate_ppm &&
                     extra_.reorder_ppm >= fault.reorder_ppm &&
                     extra_.reorder_by >= fault.reorder_by,
                 "cannot remove a fault that was not added to the link");
  extra_.delay -= fault.delay;
  extra_.loss_ppm -= fault.loss_ppm;
  extra_.duplicate_ppm -= fault.duplicate_ppm;
  extra_.reorder_ppm -= fault.reorder_ppm;
  extra_.reorder_by -= fault.reorder_by;
  extra_.jitter -= fault.jitter;
  extra_.rare_jitter -= fault.rare_jitter;
  classify();
}

void LinkModel::unthrottle(std::uint64_t bytes_per_second) noexcept {
  const auto found = std::find(throttles_.begin(), throttles_.end(), bytes_per_second);
  PICCOLO_ASSERT(found != throttles_.end(), "cannot remove a throttle that was not added");
  throttles_.erase(found);
  classify();
}

}  // namespace piccolo
