#include "piccolo/net_sim/detail/host_limits.hpp"

#include <fmt/format.h>

#include "process_instance.hpp"

namespace piccolo::detail {

HostLimits& host_limits(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder().host.limits;
}

std::string format_limit(std::uint64_t bytes) {
  if (bytes % (1U << 30U) == 0) return fmt::format("{} GiB", bytes >> 30U);
  if (bytes % (1U << 20U) == 0) return fmt::format("{} MiB", bytes >> 20U);
  return fmt::format("{} bytes", bytes);
}

}  // namespace piccolo::detail
