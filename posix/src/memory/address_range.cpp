#include "memory/address_range.hpp"

#include <initializer_list>
#include <stdexcept>

#include "machine/guard.hpp"
#include "memory/map.hpp"

namespace piccolo::posix {

std::shared_ptr<AddressRange> AddressRange::at(int place) {
  const std::uint64_t begin = programs_begin + static_cast<std::uint64_t>(place) * bytes;
  if (reserve_free(begin, bytes) < 0) return nullptr;
  return std::shared_ptr<AddressRange>(new AddressRange(begin));
}

thread_local void (*AddressRange::free_cached)() = nullptr;

std::unique_ptr<AddressRange> AddressRange::any() {
  for (const bool is_second_try : {false, true}) {
    if (is_second_try && free_cached != nullptr) free_cached();
    for (std::uint64_t begin = programs_begin + places * bytes; begin < programs_end;
         begin += bytes) {
      if (reserve_free(begin, bytes) >= 0)
        return std::unique_ptr<AddressRange>(new AddressRange(begin));
    }
  }
  throw std::runtime_error("too many simulated processes run at the same time");
}

std::shared_ptr<AddressRange> AddressRange::for_thread_sanitizer() {
  if (reserve_free(tsan_program_begin, bytes) < 0)
    throw std::runtime_error("only one program at a time can have ThreadSanitizer");
  return std::shared_ptr<AddressRange>(new AddressRange(tsan_program_begin));
}

AddressRange::~AddressRange() { unmap(begin_, bytes); }

int AddressRange::place() const noexcept {
  return static_cast<int>((begin_ - programs_begin) / bytes);
}

}  // namespace piccolo::posix
