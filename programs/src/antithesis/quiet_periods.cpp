#include "quiet_periods.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "piccolo/config/printable.hpp"
#include "piccolo/config/quantities.hpp"
#include "results/verdict.hpp"
#include "run/run_facts.hpp"

namespace piccolo::programs {

void QuietPeriods::program_wrote(ProcessId process, const ProgramLine& line) {
  constexpr std::string_view before = R"({"piccolo_stop_faults": ")";
  constexpr std::string_view after = R"("})";
  if (!line.is_assertion || !line.text.starts_with(before)) return;
  std::string_view seconds = line.text.substr(before.size());
  if (seconds.ends_with(after)) seconds.remove_suffix(after.size());
  World& world = simulation_.world();
  const auto time = parse_duration(std::string(seconds) + "s");
  if (!time) {
    return simulation_.reject(
        fmt::format("{} called `$ANTITHESIS_STOP_FAULTS` with `{}`; pass a number of seconds",
                    world.process_name(process), printable(seconds, 40)));
  }
  if (count_++ == 0)
    simulation_.counter(std::string(sim::quiet_periods_counter), [this] { return count_; });
  // Longer than any run, and still far from an overflow.
  const Duration quiet = std::min<Duration>(*time, std::chrono::days(1000));
  world.at(world.now(), [this, quiet] { simulation_.facts().pause_faults(quiet); });
}

}  // namespace piccolo::programs
