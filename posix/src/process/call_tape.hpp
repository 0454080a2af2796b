#pragma once

// What passes between the system calls and the memory of a process while its start is saved or
// checked. See docs/internals/saved-starts.md.

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "piccolo/core/random.hpp"

namespace piccolo::posix {

class CallTape {
 public:
  enum class Mode : std::uint8_t {
    off,
    records,
    replays,  // calls do not touch the memory
  };

  explicit CallTape(std::uint64_t random_key) noexcept : random(random_key) {}

  // `inputs` is what the call has read when it was recorded, and must outlive the call.
  void begin_call(Mode mode, std::string_view inputs = {}) noexcept;
  bool replays() const noexcept { return mode_ == Mode::replays; }

  // ---- for calls ----
  void note_input(std::span<const std::byte> bytes);
  // False if the recorded call has not read so much.
  bool replay_input(std::span<std::byte> into) noexcept;
  void note_output(std::uint64_t address, std::span<const std::byte> bytes);
  // Something that the result stands for, such as the identity of a file.
  void note_fact(std::uint64_t fact) noexcept { digest_ = mix(digest_, fact); }
  // The call concerns the outside, and has had no effect. Returns a result for it.
  std::int64_t end_start() noexcept {
    ends_start_ = true;
    return -ECANCELED;
  }

  // ---- of the last call ----
  const std::string& inputs() const noexcept { return recorded_; }
  std::uint64_t digest() const noexcept { return digest_; }  // of its outputs and facts
  bool ends_start() const noexcept { return ends_start_; }

  Draws random;                                      // in place of that of the process
  std::function<void(std::string_view)> see_output;  // of recorded calls

 private:
  Mode mode_ = Mode::off;
  std::string recorded_;
  std::string_view to_replay_;
  std::uint64_t digest_ = 0;
  bool ends_start_ = false;
};

}  // namespace piccolo::posix
