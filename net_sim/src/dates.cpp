#include "piccolo/net_sim/detail/dates.hpp"

#include "process_instance.hpp"

namespace piccolo::detail {

WallTime wall_start_of(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder().world.options.wall_start;
}

void report_certificates(Env& env, std::string_view path, std::string_view content) {
  ProcessInstance& instance = static_cast<SimNetwork&>(env.network).holder();
  const TrueWallClock clock = [&world = instance.world] {
    return world.options.wall_start + world.now.time_since_epoch();
  };
  instance.world.observe([&](Observer& observer) {
    if (auto* const interested = dynamic_cast<CertificateObserver*>(&observer))
      interested->certificates_read(instance.process.id, path, content, clock);
  });
}

}  // namespace piccolo::detail
