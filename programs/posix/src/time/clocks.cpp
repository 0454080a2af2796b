#include "time/clocks.hpp"

#include "piccolo/net_sim/host_info.hpp"
#include "piccolo/net_sim/host_state.hpp"

namespace piccolo::posix {

Clocks::Clocks(Env& env) : env_(&env), clock_(&env.clock), host_(host_state<OfHost>(env)) {
  const Boot boot = last_boot(env);
  const Duration uptime = boot.reboots == 0 ? uptime_at_start : uptime_after_reboot;
  monotonic_offset_ = uptime - boot.at.time_since_epoch();
  watch_wall_clock(env, [of_host = std::weak_ptr(host_)] {
    if (const auto host = of_host.lock()) host->wall_stepped.notify();
  });
}

Duration Clocks::time_asleep() const noexcept { return time_suspended(*env_); }

}  // namespace piccolo::posix
