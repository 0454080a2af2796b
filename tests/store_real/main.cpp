// store_real: runs the store as real processes, makes them fail, and checks what clients see.
//
//   store_real faults|power-cuts PICCOLO [--seconds 0] [--length 1] [--seed 1]

#include <fmt/format.h>

#include <chrono>
#include <exception>
#include <filesystem>
#include <string>

#include "namespace.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "recording.hpp"
#include "rounds.hpp"

namespace piccolo::store_real {
namespace {

constexpr int exit_skipped = 4;  // SKIP_RETURN_CODE in CMakeLists.txt

// What this machine lacks; empty if nothing.
std::string missing() {
  if (!netns::why_unavailable().empty()) return netns::why_unavailable();
  try {
    const crash::FileDescriptor disk = crash::make_file_system("ext4");
    const crash::RecordingDisk recording(disk.get());
  } catch (const std::exception& error) {
    return error.what();
  }
  return {};
}

int run(const std::string& what, Round round, unsigned time) {
  if (const std::string why = missing(); !why.empty()) {
    fmt::print("skipped: {}\n", why);
    return exit_skipped;
  }
  round.program = std::filesystem::absolute(round.program);
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(time);
  do {
    fmt::print("seed {}: ", round.seed++);
    const std::string complaint =
        what == "faults" ? survive_faults(round) : survive_power_cuts(round);
    if (!complaint.empty()) {
      fmt::print("FAILED: {}\n", complaint);
      return 1;
    }
  } while (std::chrono::steady_clock::now() < end);
  return 0;
}

}  // namespace
}  // namespace piccolo::store_real

int main(int count, char** words) {
  std::string what;
  piccolo::store_real::Round round;
  unsigned seconds = 0;
  piccolo::args::Command app("Runs the store as real processes, and makes them fail.",
                             "store_real");
  app.add_option("what", what, "faults or power-cuts")
      ->required()
      ->check([](const std::string& text) {
        return text == "faults" || text == "power-cuts" ? "" : "use faults or power-cuts";
      });
  app.add_option("program", round.program, "path of `piccolo`")->required();
  app.add_option("--seconds", seconds, "begin new rounds for this time");
  app.add_option("--length", round.length, "of each round")->check_range(1, 100);
  app.add_option("--seed", round.seed, "of the first round");
  if (const auto exit_code = app.parse_or_report(count, words)) return *exit_code;
  try {
    return piccolo::store_real::run(what, round, seconds);
  } catch (const std::exception& error) {
    fmt::print("FAILED: {}\n", error.what());
    return 1;
  }
}
