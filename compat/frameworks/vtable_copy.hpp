#pragma once

// Overrides virtual functions of an object whose class is not declared here (Itanium C++ ABI).

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>

namespace piccolo::sim {

class VtableCopy {
 public:
  // The offset to the top and the type information precede the functions.
  static constexpr std::size_t prefix = 2;

  static const void* const* of(const void* object) noexcept {
    const void* const* table = nullptr;
    std::memcpy(static_cast<void*>(&table), object, sizeof(table));
    return table;
  }

  // Copies the table up to `last`, which is the last virtual function of the object.
  VtableCopy(const void* object, const void* last) noexcept {
    const void* const* from = of(object) - prefix;
    for (const void*& entry : entries_) {
      entry = *from++;
      if (entry == last) break;
    }
  }

  // False if the table has no such function.
  template <class Function>
  bool replace(Function* original, Function* by) noexcept {
    const auto found = std::ranges::find(entries_, reinterpret_cast<const void*>(original));
    if (original == nullptr || found == entries_.end()) return false;
    *found = reinterpret_cast<const void*>(by);
    return true;
  }

  const void* const* functions() const noexcept { return entries_.data() + prefix; }
  // This copy must outlive the object.
  void install(void* object) const noexcept {
    const void* const* const table = functions();
    std::memcpy(object, static_cast<const void*>(&table), sizeof(table));
  }

 private:
  std::array<const void*, 48> entries_{};
};

}  // namespace piccolo::sim
