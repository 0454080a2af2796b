#include "faults/network_faults.hpp"

#include <algorithm>

#include "faults/rules.hpp"

namespace piccolo {

LinkOptions fast_link(const LinkOptions& link) {
  constexpr Duration of_one_switch = std::chrono::microseconds(20);
  const bool is_fast = link.latency.shape == LatencyModel::Shape::constant;
  return LatencyModel{.base = is_fast ? link.latency.base : of_one_switch};
}

TcpOptions with_fast_timers(TcpOptions tcp) {
  constexpr Duration context_switch = std::chrono::microseconds(50);
  tcp.wake_delay_max = std::min(tcp.wake_delay_max, context_switch);
  tcp.ack_delay = std::min(tcp.ack_delay, TcpOptions().ack_delay);
  return tcp;
}

FaultPlan network_faults(const LinkOptions& link, const FaultScene& scene,
                         const FaultProfile& profile) {
  FaultPlan plan;
  if (scene.hosts.size() < 2 || profile.count_max == 0U) return plan;
  const auto add = [&](FaultKind kind, std::uint8_t form, Duration by, std::uint64_t amount) {
    if (amount == 0 || profile.of(kind).count_max == 0U) return;
    Fault& fault = plan.emplace_back();
    fault.kind = kind;
    fault.form = form;
    fault.lasting = scene.duration;
    fault.by = by;
    fault.amount = static_cast<std::int64_t>(amount);
  };
  const LatencyModel& latency = link.latency;
  add(FaultKind::delay,
      latency.shape == LatencyModel::Shape::long_tailed ? DelayForm::all_with_rare_jitter
                                                        : DelayForm::all_with_jitter,
      latency.base - fast_link(link).latency.base,
      static_cast<std::uint64_t>(latency.spread.count()));
  add(FaultKind::loss, LinkForm::all, {}, link.loss_ppm);
  add(FaultKind::duplicate, LinkForm::all, {}, link.duplicate_ppm);
  add(FaultKind::reorder, LinkForm::all, link.reorder_by, link.reorder_ppm);
  add(FaultKind::throttle, LinkForm::all, {}, link.bandwidth_bytes_per_second);
  return plan;
}

}  // namespace piccolo
