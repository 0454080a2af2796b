#include "command/output_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "command/own_outputs.hpp"
#include "command/world_flags.hpp"
#include "piccolo/sim/usage.hpp"
#include "run/world_extension.hpp"

void piccolo::detail::OutputPath::must_not_replace(const std::string& input) const {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(input, ignored) ||
      !std::filesystem::equivalent(path, input, ignored))
    return;
  throw sim::UsageError(fmt::format("{}: `{}` is an input of this command{}; write to another file",
                                    option, path, path == input ? "" : " (`" + input + "`)"));
}

namespace piccolo::sim {
namespace {

using piccolo::detail::OutputPath;

constexpr std::array writing_commands{"sim", "replay", "shrink", "merge", "crash-test"};
constexpr std::array output_options{"--output",  "--out",    "--junit",    "--jsonl",
                                    "--report",  "--pcapng", "--perfetto", "--mermaid",
                                    "--knossos", "--elle",   "--trace"};
constexpr std::array input_options{"--file", "--config", "--fault-list", "LOG", "COMMAND"};
// Of `crash-test`. Any part of these can name a file.
constexpr std::array shell_options{"--setup", "--check", "COMMAND"};

thread_local OutputGuard* newest_guard = nullptr;

std::vector<std::string> values_of(const args::Command& command, const char* name) {
  const args::Option* const option = command.get_option_no_throw(name);
  // A world may have a parameter with such a name.
  if (option == nullptr || option->get_group() == "World parameters") return {};
  return option->results();
}

// Without standard output, devices and pipes, which lose nothing.
std::vector<OutputPath> outputs_of(const args::Command& command) {
  std::vector<OutputPath> outputs;
  std::error_code ignored;
  for (const char* const option : output_options) {
    const args::Option* const found = command.get_option_no_throw(option);
    if (found == nullptr || found->is_hidden()) continue;  // an old name passes its value on
    for (const std::string& path : values_of(command, option)) {
      if (!path.empty() && path != "-" && !std::filesystem::is_other(path, ignored))
        outputs.push_back({option, path});
    }
  }
  return outputs;
}

void add_parts(std::string_view text, std::string_view separators, std::vector<std::string>& to) {
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find_first_of(separators, at), text.size());
    if (end > at) to.emplace_back(text.substr(at, end - at));
    at = end + 1;
  }
}

bool is_scenario_path(std::string_view word) {
  return word.ends_with(".toml") || word.contains('/');
}

std::vector<std::string> inputs_of(const args::Command& command) {
  std::vector<std::string> inputs;
  for (const char* const option : input_options) {
    for (const std::string& path : values_of(command, option)) inputs.push_back(path);
  }
  for (const std::string& name : values_of(command, "--scenario"))
    inputs.push_back(is_scenario_path(name) ? name : "scenarios/" + name + ".toml");
  // `shrink FILE -o FILE` continues to shrink, and the result is a repro of the same failure.
  const bool updates_repro = command.get_name() == "shrink" && command.count("--emit-test") == 0;
  for (const std::string& seed : values_of(command, "SEED")) {
    const bool is_bundle = seed.ends_with(".zst") || seed.ends_with(".tar");
    if (is_bundle || (is_scenario_path(seed) && !updates_repro)) inputs.push_back(seed);
  }
  if (command.get_name() != "crash-test") return inputs;
  for (const char* const option : shell_options) {
    for (const std::string& text : values_of(command, option)) {
      add_parts(text, " \t\n;|&<>()`'\"=", inputs);
      add_parts(text, "'\"", inputs);
    }
  }
  return inputs;
}

// A run can start programs that nothing names, through PATH or a script. So none is replaced,
// except for the executable repro files that `shrink` writes.
void refuse_program(const OutputPath& output) {
  std::string start(64, '\0');
  std::ifstream(output.path, std::ios::binary).read(start.data(), std::ssize(start));
  const bool is_script = start.starts_with("#!") && !start.contains("piccolo-run replay");
  if (!is_script && !start.starts_with("\177ELF")) return;
  throw UsageError(
      fmt::format("{}: `{}` is a program, which this command may run; write to another file",
                  output.option, output.path));
}

// Where a write to `path` goes. Unlike `weakly_canonical`, it follows a link to a missing file.
std::filesystem::path destination_of(const std::string& path) {
  constexpr int links_max = 40;
  std::error_code error;
  std::filesystem::path place = std::filesystem::absolute(path, error);
  for (int links = 0; links < links_max && is_symlink(place, error); ++links)
    place = place.parent_path() / read_symlink(place, error);
  const std::filesystem::path real = weakly_canonical(place, error);
  return (error ? place : real) / "";
}

void refuse_shared_path(const OutputPath& one, const OutputPath& other) {
  if (one.path == other.path && one.path.starts_with("/dev/std")) return;  // both append
  std::error_code ignored;
  if (destination_of(one.path) != destination_of(other.path) &&
      !std::filesystem::equivalent(one.path, other.path, ignored))
    return;
  throw UsageError(fmt::format("{}: {} already writes to `{}`; give each its own path", one.option,
                               other.option, other.path));
}

void check_outputs(std::span<const OutputPath> outputs, std::span<const std::string> inputs) {
  for (std::size_t at = 0; at < outputs.size(); ++at) {
    for (const std::string& input : inputs) outputs[at].must_not_replace(input);
    refuse_program(outputs[at]);
    for (const OutputPath& earlier : outputs.first(at)) refuse_shared_path(outputs[at], earlier);
  }
}

}  // namespace

OutputGuard::OutputGuard(args::Command& app) : outer_(std::exchange(newest_guard, this)) {
  app.parse_complete_callback([this, &app] {
    if (const args::Command* const command = app.chosen_subcommand()) {
      if (std::ranges::count(writing_commands, command->get_name()) > 0) {
        outputs_ = outputs_of(*command);
        check_outputs(outputs_, inputs_of(*command));
      }
      freeze_inputs(command->get_name(), outputs_);
    }
  });
}

OutputGuard::~OutputGuard() { newest_guard = outer_; }

void protect_inputs(const ChosenWorld& chosen) {
  if (newest_guard == nullptr) return;
  // Only once: later, the command may have created its outputs.
  const std::vector<OutputPath> outputs = std::exchange(newest_guard->outputs_, {});
  if (outputs.empty()) return;
  std::vector<std::string> inputs = extension_of(*chosen.world).input_files(chosen.scenario);
  if (chosen.file) inputs.push_back(*chosen.file);
  check_outputs(outputs, inputs);
}

}  // namespace piccolo::sim
