#include "program_changes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "file_extension.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/shell.hpp"
#include "piccolo/sim/usage.hpp"
#include "program_flags.hpp"
#include "project_paths.hpp"
#include "simple_command.hpp"

namespace piccolo::programs {
namespace {

std::string commands_of(const std::vector<sim::ProgramSection>& programs) {
  std::vector<std::string> texts;
  texts.reserve(programs.size());
  for (const sim::ProgramSection& each : programs)
    texts.push_back(fmt::format("`{}={}`", each.name, each.run.text));
  return texts.empty() ? "none" : fmt::format("{}", fmt::join(texts, ", "));
}

std::vector<std::string> texts_of(sim::Programs programs) {
  std::vector<std::string> texts;
  for (const sim::ProgramSection* const each : programs.sections()) {
    texts.insert(texts.end(), {each->name, each->run.text, each->init.text, each->ready.text});
    for (const auto& words : {each->container.entrypoint, each->container.command}) {
      if (words) texts.insert(texts.end(), words->begin(), words->end());
    }
    for (const sim::ShellCommand& action : each->actions) texts.push_back(action.text);
    for (const auto& rule : each->log_checks)
      texts.insert(texts.end(), {rule.pattern.text(), rule.check});
    texts.insert(texts.end(), each->environment.begin(), each->environment.end());
  }
  return texts;
}

// Each of them may name a file.
std::vector<std::string> words_in(const sim::ProgramSection& program) {
  std::string text = fmt::format("{} {} {} {}", program.init.text, program.run.text,
                                 program.ready.text, program.upgrade.text);
  for (const sim::ShellCommand& each : program.actions) text += " " + each.text;
  std::vector<std::string> words = split_simple_command(program.run.text, program.environment)
                                       .value_or(std::vector<std::string>());
  std::ranges::replace_if(
      text, [](char c) { return std::string_view(";|&<>()'\"=").contains(c); }, ' ');
  std::istringstream stream(text);
  for (std::string word; stream >> word;) words.push_back(word);
  return words;
}

std::string warning(std::string_view text) { return fmt::format("warning: {}\n", one_line(text)); }

}  // namespace

std::vector<std::string> FileExtension::input_files(const sim::Scenario& scenario) const {
  std::vector<std::string> files;
  sim::Programs programs = scenario.programs;
  for (const sim::ProgramSection* const program : programs.sections()) {
    const std::filesystem::path directory = real_directory(program->directory);
    for (const std::string& word : words_in(*program)) {
      const std::string path = (directory / word).lexically_normal();
      // A suite writes its results, so a file of that name is only left from an earlier run.
      if (word == program->results || std::ranges::count(program->more_results, word) > 0) continue;
      std::error_code ignored;
      if (std::filesystem::is_regular_file(path, ignored) && std::ranges::count(files, path) == 0)
        files.push_back(path);
    }
  }
  return files;
}

std::string program_changes(const sim::Scenario& scenario, const sim::Programs& recorded) {
  std::string text;
  if (!scenario.repro || recorded.nodes.empty()) return text;
  const auto compare = [&text](std::string_view what, const std::string& then,
                               const std::string& now) {
    if (then == now) return;
    text += warning(fmt::format("the {} have changed since the repro file was written: {}, not {}",
                                what, now, then));
  };
  compare("nodes", commands_of(recorded.nodes), commands_of(scenario.programs.nodes));
  compare("clients", commands_of(recorded.clients), commands_of(scenario.programs.clients));
  return text;
}

std::string unused_program_file(const sim::Scenario& scenario, const sim::WorldDescription& world) {
  const sim::Programs& own = scenario.programs;
  if (!scenario.repro || own.nodes.empty()) return {};
  std::error_code error;
  const std::string file = std::filesystem::proximate(
      std::filesystem::path(own.nodes.front().directory) / default_program_file, ".", error);
  if (error || !std::filesystem::is_regular_file(file, error)) return {};
  try {
    const auto loaded = sim::load_scenario(file, std::span(&world, 1));
    if (!loaded || texts_of(loaded->scenario.programs) == texts_of(own)) return {};
  } catch (const sim::UsageError&) {
    return {};  // about its Compose files, which a repro file does not need
  }
  return warning(fmt::format(
      "the repro file runs its own commands, and {} has others; to test those, add `-f {}`", file,
      sim::shell_word(file)));
}

}  // namespace piccolo::programs
