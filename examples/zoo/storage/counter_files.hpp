#pragma once

// A counter in two files. The log has the latest additions. When it is full, a snapshot of the
// counter replaces it: written to a new file, synced and renamed. The log is cut off after that.

#include <array>
#include <cstdint>
#include <span>
#include <string>

#include "piccolo/piccolo.hpp"

namespace piccolo::zoo {

enum class StorageMistake : std::uint8_t {
  none,
  renames_unsynced,  // a snapshot gets its name before its content is durable
  forgets_folder,    // nobody makes the names of the files durable
  answers_early,     // before the addition is durable
  syncs_again,       // after a failed sync, and trusts the next one
  trusts_size,       // takes all bytes of the log for additions
  divides_snapshot,  // into two files, which can be of different age after a crash
  replays_all,       // additions of the log that the snapshot has, too
  removes_first,     // the old snapshot before there is a new one
};

struct Counts {
  static constexpr std::size_t clients_max = 16;
  std::uint64_t total = 0;
  std::array<std::uint64_t, clients_max> last{};  // number of each client's last addition
};

class CounterFiles {
 public:
  CounterFiles(Env& env, StorageMistake mistake) noexcept : env_(env), mistake_(mistake) {}

  // Reads the files. After an error, call it again.
  Task<Result<void>> recover();
  // The addition is durable when it completes. After an error, it may or may not be counted. One
  // call at a time.
  Task<Result<void>> count(std::uint64_t client, std::uint64_t number);
  const Counts& counts() const noexcept { return counts_; }  // all of it is durable

 private:
  static constexpr std::size_t page = 4096;
  // Has a page of its own, which no later sync writes again.
  struct Addition {
    std::uint64_t client;
    std::uint64_t number;
    std::uint64_t check;
    std::array<std::byte, page - 3 * sizeof(std::uint64_t)> unused{};
  };
  static constexpr std::size_t additions_max = 32;
  struct Log {
    std::uint64_t total = 0;  // before the first addition
    std::array<std::byte, page - sizeof(std::uint64_t)> unused{};
    std::array<Addition, additions_max> additions{};
  };
  static std::uint64_t check_of(const Addition& addition, std::uint64_t total) noexcept;

  Task<Result<void>> read(std::string path, std::span<std::byte> into);
  void replay(const Log& log, std::uint64_t bytes);
  void apply(const Addition& addition) noexcept;
  Task<Result<void>> log(const Addition* addition);
  Task<Result<void>> write_snapshot();
  Task<Result<void>> replace(std::string path, std::span<const std::byte> content);

  Env& env_;
  const StorageMistake mistake_;
  Counts counts_;
  File log_;
  std::size_t logged_ = 0;  // additions in the log
};

}  // namespace piccolo::zoo
