#include "command/new_process.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <system_error>

#include "command/own_outputs.hpp"
#include "command/seed_flags.hpp"
#include "piccolo/os/child_process.hpp"
#include "piccolo/os/frozen_tree.hpp"
#include "piccolo/sim/detail/export.hpp"

namespace piccolo::sim {
namespace {

// Printed commands have `$'\012'` for a line break (shell_word.cpp), but sh does not know that
// form.
std::string without_dollar_quotes(std::string_view command) {
  constexpr std::size_t escape_size = 4;
  std::string plain;
  while (!command.empty()) {
    const bool has_escapes = command.starts_with("$'");
    if (has_escapes) command.remove_prefix(1);
    std::size_t length = command.starts_with('\\') ? 2 : 1;
    if (command.starts_with('\'')) length = std::min(command.find('\'', 1), command.size() - 1) + 1;
    std::string_view part = command.substr(0, length);
    command.remove_prefix(part.size());
    for (auto at = part.find('\\'); has_escapes && at != std::string_view::npos;
         at = part.find('\\')) {
      const auto byte =
          static_cast<char>(number_in(part.substr(at + 1, escape_size - 1), 8).value_or('?'));
      plain.append(part.substr(0, at)).append(byte == '\'' ? R"('\'')" : std::string(1, byte));
      part.remove_prefix(std::min(at + escape_size, part.size()));
    }
    plain += part;
  }
  return plain;
}

// The standard output of `replay` with these options; empty if it cannot be started.
std::string replay_output(const CampaignHead& head, std::uint64_t seed, Duration patience,
                          std::string_view options) {
  // `timeout` is only for a replay that blocks, and so uses no CPU time.
  constexpr std::int64_t slowdown_max = 30;
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(patience).count();
  const std::string limit =
      seconds == 0 ? "" : fmt::format("ulimit -t {}; timeout {} ", seconds, seconds * slowdown_max);
  const os::FrozenTree* const tree = os::current_frozen_tree();
  const std::string command =
      fmt::format("export {}={}; {}{} --no-fork {}", frozen_tree_variable,
                  tree != nullptr ? tree->address() : "", limit,
                  without_dollar_quotes(replay_command(head, seed)), options);
  // The exit code only says whether the run passed.
  try {
    return os::run({.arguments = {"/bin/sh", "-c", command}, .errors = os::Command::discard})
        .output;
  } catch (const std::system_error&) {
    return {};
  }
}

}  // namespace

std::optional<Recording> record_in_new_process(const CampaignHead& head, std::uint64_t seed,
                                               Duration patience) {
  // The old name of --trace, which a world may have as a parameter.
  std::istringstream text(replay_output(head, seed, patience, "--jsonl -"));
  auto recording = read_jsonl(text, "replay");
  if (!recording) return std::nullopt;
  return std::move(*recording);
}

std::optional<std::uint64_t> hash_in_new_process(const CampaignHead& head, std::uint64_t seed,
                                                 Duration patience) {
  const std::string output = replay_output(head, seed, patience, "--only-trace-hash");
  return number_in(std::string_view(output).substr(output.rfind('\n') + 1),
                   16);  // a world can print, too
}

}  // namespace piccolo::sim
