#include "process/call_tape.hpp"

#include <algorithm>

namespace piccolo::posix {
namespace {

std::string_view bytes_as_text(std::span<const std::byte> bytes) noexcept {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

}  // namespace

void CallTape::begin_call(Mode mode, std::string_view inputs) noexcept {
  mode_ = mode;
  recorded_.clear();
  to_replay_ = inputs;
  digest_ = 0;
  ends_start_ = false;
}

void CallTape::note_input(std::span<const std::byte> bytes) {
  if (mode_ == Mode::records) recorded_ += bytes_as_text(bytes);
}

bool CallTape::replay_input(std::span<std::byte> into) noexcept {
  if (into.size() > to_replay_.size()) return false;
  std::ranges::copy(std::as_bytes(std::span(to_replay_)).first(into.size()), into.begin());
  to_replay_.remove_prefix(into.size());
  return true;
}

// Digests stay in this process, so the hash may differ between compilers.
void CallTape::note_output(std::uint64_t address, std::span<const std::byte> bytes) {
  if (mode_ == Mode::off) return;
  note_fact(mix(address, std::hash<std::string_view>()(bytes_as_text(bytes))));
  if (mode_ == Mode::records) see_output(bytes_as_text(bytes));
}

}  // namespace piccolo::posix
