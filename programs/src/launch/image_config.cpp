#include "launch/image_config.hpp"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/image_paths.hpp"

namespace piccolo::programs {
namespace {

using ConfigJson = nlohmann::json;

const ConfigJson& member_of(const ConfigJson& object, const char* key) {
  static const ConfigJson absent;
  const auto found = object.find(key);
  return found == object.end() ? absent : *found;
}

// The kernel would end it at a NUL, too.
std::string string_of(const ConfigJson& value) {
  const std::string text = value.is_string() ? value.get<std::string>() : "";
  return text.substr(0, text.find('\0'));
}

std::vector<std::string> strings_of(const ConfigJson& list) {
  std::vector<std::string> texts;
  if (!list.is_array()) return texts;
  for (const ConfigJson& each : list) texts.push_back(string_of(each));
  return texts;
}

void read_health_check(const ConfigJson& check, ImageConfig& into) {
  std::vector<std::string> words = strings_of(member_of(check, "Test"));
  if (words.size() < 2) return;
  if (words.front() == "CMD-SHELL") into.health_check = {"/bin/sh", "-c", words[1]};
  if (words.front() == "CMD") into.health_check.assign(words.begin() + 1, words.end());
  const ConfigJson& interval = member_of(check, "Interval");
  constexpr Duration longest = std::chrono::hours(24);
  if (interval.is_number_unsigned() && interval > 0 && interval <= longest.count())
    into.health_interval = Duration(interval.get<std::int64_t>());
}

}  // namespace

std::optional<ImageConfig> read_image_config(const std::string& image) {
  constexpr std::size_t bytes_max = std::size_t{16} << 20U;
  const auto text = os::current_tree()->read(os::image_config(image), bytes_max);
  const ConfigJson json = ConfigJson::parse(text.value_or(""), nullptr, false);
  if (!json.is_object()) return std::nullopt;
  ImageConfig config;
  config.entrypoint = strings_of(member_of(json, "Entrypoint"));
  config.command = strings_of(member_of(json, "Cmd"));
  config.environment = strings_of(member_of(json, "Env"));
  config.working_dir = string_of(member_of(json, "WorkingDir"));
  config.user = string_of(member_of(json, "User"));
  config.stop_signal = string_of(member_of(json, "StopSignal"));
  if (const ConfigJson& volumes = member_of(json, "Volumes"); volumes.is_object()) {
    for (const auto& each : volumes.items())
      config.volumes.push_back(std::filesystem::path("/") / string_of(each.key()));
  }
  read_health_check(member_of(json, "Healthcheck"), config);
  return config;
}

}  // namespace piccolo::programs
