#pragma once

// Tells which pages have been written, by write-protecting them until then. No program sees that:
// the fault is repaired, and any change to their real mapping ends the watch first.

#include <bitset>
#include <cstddef>
#include <cstdint>

#include "memory/map.hpp"

namespace piccolo::posix {

class WriteWatch {
 public:
  static constexpr std::size_t most_pages = 256;
  using Pages = std::bitset<most_pages>;

  WriteWatch() = default;
  ~WriteWatch() { stop(); }
  WriteWatch(const WriteWatch&) = delete;
  WriteWatch& operator=(const WriteWatch&) = delete;

  // The memory must be readable and writable. Some pages can count as written from the start. It
  // stops at once if the real kernel refuses.
  void start(Extent addresses, const Pages& written);
  void stop() noexcept;
  bool is_running() const noexcept { return addresses_.size() != 0; }
  const Pages& written() const noexcept { return written_; }

  // These two concern the watches of this thread.
  static void stop_all(Extent addresses) noexcept;
  // False unless a watch has caused the fault of this write.
  static bool repair(std::uint64_t address) noexcept;

 private:
  Extent addresses_;
  Pages written_;
  WriteWatch* next_ = nullptr;  // that is running
};

}  // namespace piccolo::posix
