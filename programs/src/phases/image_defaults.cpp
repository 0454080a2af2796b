#include "image_defaults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "container_values.hpp"
#include "instances.hpp"
#include "launch/find_executable.hpp"
#include "launch/image_config.hpp"
#include "piccolo/config/printable.hpp"
#include "section_rules.hpp"

namespace piccolo::programs {
namespace {

using sim::ProgramSection;

constexpr const char* docker_path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

[[noreturn]] void refuse_image(const ProgramSection& section, std::string_view why) {
  const sim::ShellCommand& image = section.container.image;
  throw CannotStart(fmt::format("{}: {}: the image `{}` {}", image.place, section.name,
                                printable(image.text, 200), why));
}

// An empty first word is the usual way to remove an entrypoint.
std::vector<std::string> words_to_run(const ProgramSection::Container& own,
                                      const ImageConfig& config) {
  std::vector<std::string> words = own.entrypoint.value_or(config.entrypoint);
  if (words.size() == 1 && words.front().empty()) words.clear();
  const std::vector<std::string> command =
      own.command.value_or(own.entrypoint ? std::vector<std::string>() : config.command);
  words.insert(words.end(), command.begin(), command.end());
  return words;
}

void add_volumes(const std::vector<std::string>& targets, ProgramSection& section) {
  const auto normal = [](const std::string& path) {
    return std::filesystem::path(path + "/").lexically_normal();
  };
  for (const std::string& target : targets) {
    const auto is_there = [&](const auto& each) { return normal(each.target) == normal(target); };
    if (std::ranges::none_of(section.mounts, is_there))
      section.mounts.push_back({.target = target});
  }
}

// `shared` are the variables of the top level.
void take_from_image(ProgramSection& section, bool is_server,
                     const std::vector<std::string>& shared) {
  ProgramSection::Container& own = section.container;
  const std::optional<ImageConfig> config = read_image_config(own.image.text);
  if (!config) refuse_image(section, "is missing; run `piccolo run pull`");
  if (!section.run) section.run = {command_of_words(words_to_run(own, *config)), own.image.place};
  if (!section.run) refuse_image(section, "has no command; add `command` or `run`");
  if (is_server && !section.ready && !config->health_check.empty()) {
    section.ready = {command_of_words(config->health_check), own.image.place};
    // As Docker's default while a container starts. Intervals of minutes are meant for later.
    constexpr Duration longest = std::chrono::seconds(5);
    if (!section.ready_interval && config->health_interval)
      section.ready_interval = std::min(*config->health_interval, longest);
  }
  if (section.stop_signal.empty()) section.stop_signal = config->stop_signal;
  if (!section.stop_signal.empty() && !signal_number(section.stop_signal))
    refuse_image(section, "has an unknown stop signal; set `stop_signal`");
  if (own.user.empty()) own.user = config->user;
  if (own.working_dir.empty()) own.working_dir = config->working_dir;
  section.path = docker_path;
  for (const auto* const earlier : {&shared, &config->environment})
    section.environment.insert(section.environment.begin(), earlier->begin(), earlier->end());
  add_volumes(config->volumes, section);
}

void take_from_host(ProgramSection& guest, const ProgramSection& owner) {
  const ProgramSection::Container own = std::exchange(guest.container, owner.container);
  if (!own.user.empty()) guest.container.user = own.user;
  if (!own.working_dir.empty()) guest.container.working_dir = own.working_dir;
  guest.path = owner.path;
  guest.environment.insert(guest.environment.begin(), owner.environment.begin(),
                           owner.environment.end());
  guest.mounts = owner.mounts;
}

}  // namespace

sim::Programs with_image_defaults(sim::Programs programs) {
  const std::vector<std::string> shared = programs.setup.environment;
  for (ProgramSection& node : programs.nodes) {
    if (node.container.image) take_from_image(node, !node.job, shared);
    if (node.ready.text == "none") node.ready = {};
  }
  for (ProgramSection& client : programs.clients) {
    if (client.container.image) take_from_image(client, false, shared);
  }
  for (ProgramSection* const each : programs.sections()) {
    const ProgramSection* const owner = owner_of_hosts(programs, *each);
    if (owner == nullptr || !owner->container.image) continue;
    if (each == &programs.setup || each == &programs.final) each->environment.clear();
    take_from_host(*each, *owner);
  }
  return programs;
}

}  // namespace piccolo::programs
