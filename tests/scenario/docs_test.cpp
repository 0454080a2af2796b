// The reference pages document every key of a scenario and every line of a fault, and their
// examples are valid.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <sstream>

#include "catch.hpp"
#include "piccolo/sim/fault.hpp"
#include "piccolo/sim/run_world.hpp"
#include "scenario/file_format.hpp"
#include "worlds.hpp"

using namespace piccolo;
using namespace piccolo::sim;
using namespace piccolo::test;

namespace {

const std::string page = "docs/reference/piccolo-toml.md";

bool is_key_of_programs(const ScenarioKey& key) {
  return std::ranges::any_of(linked_format().keys(), [&key](const ScenarioKey& each) {
    return each.section == key.section && each.name == key.name;
  });
}

// The text under the heading of the key's section; empty if there is no such heading.
std::string text_about_section(const std::string& text, const ScenarioKey& key) {
  const std::size_t at =
      text.find(key.section.empty() ? "## Top level\n" : fmt::format("## `[{}]`\n", key.section));
  return at == std::string::npos ? "" : text.substr(at, text.find("\n## ", at) - at);
}

// The fenced blocks in this language.
std::vector<std::string> examples(const std::string& text, std::string_view language) {
  std::vector<std::string> all;
  const std::string open = fmt::format("```{}\n", language);
  for (std::size_t at = text.find(open); at != std::string::npos; at = text.find(open, at)) {
    at += open.size();
    all.push_back(text.substr(at, text.find("```", at) - at));
  }
  return all;
}

// Without the variants that the page describes in words.
std::string without_variants(std::string text) {
  for (std::size_t at = 0; (at = text.find("<->")) != std::string::npos;) text.erase(at, 1);
  for (std::size_t at = 0; (at = text.find("(FIN)")) != std::string::npos;)
    text.replace(at, 5, "(RST)");
  return text;
}

std::string pages_about_faults() {
  return text_of_file("docs/reference/faults.md") + text_of_file("docs/reference/disks.md") +
         text_of_file("docs/reference/piccolo-toml.md");
}

}  // namespace

TEST_CASE("docs: every key is listed in its section, with its default if that is a value") {
  const std::string text = text_of_file(page);
  const std::string of_programs = text_of_file("docs/reference/piccolo-toml.md");
  const std::string of_repros = text_of_file("docs/reference/repro-file.md");
  for (const ScenarioKey& key : scenario_keys()) {
    std::string entry = fmt::format("`{}`", key.name);
    INFO(fmt::format("[{}] {}, default: {}", key.section, key.name, key.by_default));
    if (is_key_of_programs(key)) {
      CHECK(of_programs.contains(entry));
      continue;
    }
    if (key.section == "repro") {
      CHECK(of_repros.contains("`" + key.name));  // some are shown with a value
      continue;
    }
    if (!key.by_default.empty() && !key.by_default.contains(' '))
      entry += fmt::format(" ({})", key.by_default);
    CHECK(text_about_section(text, key).contains(entry));
  }
}

TEST_CASE("docs: the examples are valid scenarios for any world") {
  const auto all = examples(text_of_file(page), "toml");
  CHECK_FALSE(all.empty());
  for (const std::string& example : all) {
    INFO(example);
    const LoadedScenario loaded = read_text(example);
    CHECK(complaint_about(*loaded.world, loaded.scenario) == std::nullopt);
    const LoadedScenario toy = read_text(example, two_worlds().last(1));
    CHECK(complaint_about(*toy.world, toy.scenario) == std::nullopt);
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      CHECK_FALSE(run_world(*loaded.world, loaded.scenario, seed).violation.has_value());
    }
  }
}

TEST_CASE("docs: every built-in scenario is documented") {
  const std::string text = text_of_file(page);
  for (const BuiltInScenario& scenario : built_in_scenarios()) {
    INFO(scenario.name);
    CHECK(text.contains(fmt::format("`{}`", scenario.name)));
  }
}

TEST_CASE("docs: every kind of fault is listed with the syntax of all its lines") {
  const std::string text = without_variants(pages_about_faults());
  CHECK(text.contains(fmt::format("the {} kinds", fault_kinds)));
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    INFO(fault_kind_name(kind));
    CHECK(text.contains(
        fmt::format("\n- `{}`", kind == FaultKind::crash ? "kill" : fault_kind_name(kind))));
    for (const std::string& line : fault_lines(kind)) {
      INFO(line);
      CHECK(text.contains(fmt::format("`{}`", without_variants(line))));
    }
  }
}

TEST_CASE("docs: the examples of faults are valid") {
  FaultScene scene;
  scene.hosts = {"n1", "n2", "n3", "c1"};
  scene.clients = 1;
  scene.processes = {"n1", "n2", "n3"};
  scene.host_of = {0, 1, 2};
  scene.duration = std::chrono::seconds(30);
  scene.roles = {"leader"};
  for (const std::string& example : examples(pages_about_faults(), "text")) {
    std::istringstream lines(example);
    for (std::string line; std::getline(lines, line);) {
      if (line.starts_with('#')) continue;
      const auto fault = parse_fault(line, scene);
      INFO(line << ": " << (fault ? "" : fault.error()));
      CHECK(fault.has_value());
    }
  }
}
