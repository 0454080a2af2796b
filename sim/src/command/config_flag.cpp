#include "command/config_flag.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "command/world_flags.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/shell_word.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t config_bytes_max = std::size_t{1} << 20U;

// These messages are those of `piccolo node`.
[[noreturn]] void refuse_config_file(const std::string& path, std::string_view why) {
  throw UsageError(one_line(
      fmt::format("cannot read {}: {}; use a readable TOML file with --config", path, why)));
}

[[noreturn]] void explain_unread_config(const std::string& path) {
  std::error_code error;
  const std::filesystem::file_status status = std::filesystem::status(path, error);
  if (error == std::errc::no_such_file_or_directory) {
    throw UsageError(one_line(
        fmt::format("--config: no such file: {}; omit the option to use the defaults", path)));
  }
  if (error) refuse_config_file(path, error.message());
  // A replay could not read a pipe again.
  if (is_other(status)) refuse_config_file(path, "it is not a regular file");
  refuse_config_file(path, std::generic_category().message(is_directory(status) ? EISDIR : EACCES));
}

// From the frozen tree, because a campaign starts replays, which must find the same content.
std::string content_of_config(const std::string& path) {
  std::optional<std::string> content = os::current_tree()->read(path, config_bytes_max + 1);
  if (!content) explain_unread_config(path);
  if (content->size() > config_bytes_max) refuse_config_file(path, "it is larger than 1 MiB");
  return std::move(*content);
}

void load_config_file(const std::string& path, ChosenWorld& chosen) {
  if (chosen.world->read_config == nullptr) {
    throw UsageError(fmt::format(
        "--config: the world `{}` reads no configuration file; omit --config, or use another world",
        chosen.world->name));
  }
  auto config = chosen.world->read_config(content_of_config(path), path);
  if (!config) throw UsageError(one_line(config.error()));
  const bool has_own_cluster =
      chosen.scenario.config.empty()
          ? chosen.scenario.parameters != Scenario(*chosen.world).parameters
          : chosen.scenario.config != *config;
  if (has_own_cluster) {
    chosen.warnings += fmt::format(
        "warning: --config {} replaces the `config` or `[parameters]` of the scenario\n",
        one_line(path));
  }
  chosen.scenario.config = std::move(*config);
  chosen.file = path;
  chosen.flags += fmt::format("{}--config {}", chosen.flags.empty() ? "" : " ",
                              shell_word(path.starts_with('-') ? "./" + path : path));
}

}  // namespace

bool has_config_flag(std::span<const WorldDescription> worlds) {
  bool is_read = false;
  for (const WorldDescription& world : worlds) {
    if (std::ranges::count(world.parameters, "config", &Parameter::name) > 0) return false;
    is_read = is_read || world.read_config != nullptr;
  }
  return is_read;
}

void apply_config_flag(const WorldFlags& flags, ChosenWorld& chosen) {
  if (flags.config) load_config_file(*flags.config, chosen);
  if (chosen.scenario.config.empty()) return;
  for (const auto& [name, text] : flags.parameters) {
    if (!text) continue;
    throw UsageError(one_line(
        fmt::format("--{0}: the cluster is that of {1}; omit --{0}, or change that file", name,
                    flags.config ? *flags.config : "`config` in " + flags.scenario.value_or(""))));
  }
}

}  // namespace piccolo::sim
