#pragma once

// Addresses for the memory of processes.

#include <cstdint>
#include <memory>
#include <vector>

namespace piccolo::posix {

class AddressSpace;

// 64 GiB of addresses that nothing else uses.
class AddressRange {
 public:
  static constexpr std::uint64_t bytes = std::uint64_t{64} << 30U;

  static constexpr int places = 128;

  // Null if something else is there.
  static std::shared_ptr<AddressRange> at(int place);
  // Any addresses, for memory that no program sees there. These and the next throw
  // std::runtime_error if there are none left.
  static std::unique_ptr<AddressRange> any();
  // Frees ranges that only a cache holds. `any` calls it before it gives up; may be null.
  static thread_local void (*free_cached)();
  // Only one program at a time can have it.
  static std::shared_ptr<AddressRange> for_thread_sanitizer();
  ~AddressRange();
  AddressRange(const AddressRange&) = delete;
  AddressRange& operator=(const AddressRange&) = delete;

  std::uint64_t begin() const noexcept { return begin_; }
  int place() const noexcept;

  // Processes that were forked from each other have the same addresses. The memory of one of them
  // is there, and that of the others is elsewhere until they run.
  std::vector<AddressSpace*> members;
  AddressSpace* present = nullptr;

 private:
  explicit AddressRange(std::uint64_t begin) noexcept : begin_(begin) {}

  std::uint64_t begin_;
};

}  // namespace piccolo::posix
