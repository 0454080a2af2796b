#include "piccolo/sim/detail/recording.hpp"

#include "piccolo/sim/scenario_file.hpp"
#include "secrets/references.hpp"
#include "trace/recorder.hpp"

namespace piccolo::sim {

Recording empty_recording(const WorldDescription& world, const Scenario& scenario, LogLevel level) {
  Recording recording;
  recording.world = world.name;
  recording.log_level = level;
  recording.scenario = with_references(to_toml(scenario, world.name), "").text;
  return recording;
}

std::string format_log_line(const Recording& recording, const LogLine& line) {
  const std::string_view who =
      line.process ? std::string_view(recording.processes[*line.process].name) : "*";
  return format_log_line(line.at, who, printed_text(line));
}

}  // namespace piccolo::sim
