#include "command/new_process.hpp"

#include <fmt/format.h>

#include <array>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <sstream>

#include "command/seed_flags.hpp"
#include "piccolo/sim/detail/export.hpp"

namespace piccolo::sim {
namespace {

// The standard output of `replay` with these options; empty if it cannot be started.
std::string replay_output(const CampaignHead& head, std::uint64_t seed, Duration patience,
                          std::string_view options) {
  const auto limit = std::chrono::ceil<std::chrono::milliseconds>(patience).count();
  const std::string command =
      fmt::format("timeout {}.{:03} {} --no-fork {} </dev/null 2>/dev/null", limit / 1000,
                  limit % 1000, replay_command(head, seed), options);
  std::string text;
  FILE* const output = popen(command.c_str(), "r");
  if (output == nullptr) return text;
  std::array<char, std::size_t{64} * 1024> buffer{};
  while (const std::size_t got = std::fread(buffer.data(), 1, buffer.size(), output))
    text.append(buffer.data(), got);
  // The exit code only says whether the run passed.
  pclose(output);
  return text;
}

}  // namespace

std::optional<Recording> record_in_new_process(const CampaignHead& head, std::uint64_t seed,
                                               Duration patience) {
  std::istringstream text(replay_output(head, seed, patience, "--jsonl -"));
  auto recording = read_jsonl(text, "replay");
  if (!recording) return std::nullopt;
  return std::move(*recording);
}

std::optional<std::uint64_t> hash_in_new_process(const CampaignHead& head, std::uint64_t seed,
                                                 Duration patience) {
  const auto result =
      nlohmann::json::parse(replay_output(head, seed, patience, "--json"), nullptr, false);
  if (!result.is_object()) return std::nullopt;
  return number_in(result.value("trace_hash", ""), 16);
}

}  // namespace piccolo::sim
