#pragma once

// What the user asks of `crash-test`.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/options.hpp"

namespace piccolo::programs::crash_test {

// A crash, and what it has lost.
struct StateId {
  std::size_t step = 0;  // the last one before it, from 1
  // The answers to `ChooseLoss`, by their position. Those that are missing are 0. With none, the
  // state is that of a kill.
  std::vector<std::uint64_t> choices = {};

  // "7" or "7:0.2,3.1": the positions and values of the choices that are not 0.
  std::string to_string() const;
  static std::optional<StateId> parse(std::string_view text);
  bool is_kill() const noexcept;
};

// An error that one file operation of the command gets.
struct ErrorId {
  enum class Kind : std::uint8_t {
    write,  // EIO, once
    sync,   // EIO, once
    full,   // the disk is full from then on
  };

  std::size_t operation = 0;  // among the file operations, from 1
  Kind kind = Kind::write;
  std::uint64_t free_pages = 0;  // on a full disk; then the write is short

  // "7:write", "7:sync", "7:full" or "7:full.2".
  std::string to_string() const;
  static std::optional<ErrorId> parse(std::string_view text);
};

// For each of the three commands.
inline constexpr std::chrono::hours virtual_time_max{1};

struct Options {
  std::string setup;
  std::string check;
  std::vector<std::string> command;
  FileSystem file_system = FileSystem::ext4_xfs;
  std::size_t states_max = 0;
  std::size_t samples = 0;
  std::uint64_t seed = 0;
  Duration timeout{0};
  std::optional<StateId> state;
  std::optional<ErrorId> error;
  std::string out;
  std::string junit;
  bool tears = false;
  bool injects_errors = false;
  bool json = false;
  bool is_strict = false;
  std::string called;  // the name of this command, for messages
  std::string repeat;  // the command line without `--state`, `--error`, `--out` and the command
  // Adds the secrets of the project, and those in the files that the programs have read so far.
  // Call it before their output is quoted, because a secret that was cut off cannot be recognised.
  std::function<void()> add_secrets;

  std::string command_to_repeat(const StateId& id) const;
};

}  // namespace piccolo::programs::crash_test
