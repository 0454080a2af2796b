#include "piccolo/net_sim/detail/host_limits.hpp"

#include <fmt/format.h>

#include "process_instance.hpp"

namespace piccolo::detail {

HostLimits& host_limits(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder().host.limits;
}

std::string format_limit(std::uint64_t bytes) {
  const double mebibytes = static_cast<double>(bytes) / (1U << 20U);
  return mebibytes < 1024 ? fmt::format("{:.4g} MiB", mebibytes)
                          : fmt::format("{:.4g} GiB", mebibytes / 1024);
}

}  // namespace piccolo::detail
