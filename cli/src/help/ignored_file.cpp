#include "help/ignored_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>
#include <system_error>

namespace piccolo::cli {

IgnoredFileNotice ignored_file_notice(std::span<char*> arguments) {
  constexpr std::array<std::string_view, 6> commands{"sim",  "replay", "shrink",
                                                     "when", "debug",  "diff"};
  const auto asks_for_help = [](std::string_view word) {
    return word == "-h" || word == "--help" || word == "--help-all";
  };
  const std::string_view command = arguments.size() > 1 ? arguments[1] : "";
  std::error_code ignored;
  if (std::ranges::count(commands, command) == 0 || std::ranges::any_of(arguments, asks_for_help) ||
      !std::filesystem::exists("piccolo.toml", ignored))
    return {};
  const std::string right =
      command == "sim" ? "piccolo run" : fmt::format("piccolo run {}", command);
  return {fmt::format("warning: `piccolo {}` ignores piccolo.toml and simulates a built-in world; "
                      "did you mean `{}`?\n",
                      command, right),
          fmt::format("warning: piccolo.toml was not tested; for that, use `{}`\n", right)};
}

}  // namespace piccolo::cli
