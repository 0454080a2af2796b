#pragma once

#include <sys/mman.h>

#include <cerrno>
#include <new>
#include <system_error>
#include <type_traits>

namespace piccolo::os {

// A value that this process shares with those that it forks later. Throws std::system_error.
template <class Value>
class SharedValue {
  static_assert(std::is_trivially_destructible_v<Value>);

 public:
  SharedValue() {
    void* const memory =
        mmap(nullptr, sizeof(Value), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED)
      throw std::system_error(errno, std::generic_category(), "cannot allocate shared memory");
    value_ = new (memory) Value();
  }
  ~SharedValue() { munmap(value_, sizeof(Value)); }
  SharedValue(const SharedValue&) = delete;
  SharedValue& operator=(const SharedValue&) = delete;

  Value& operator*() const noexcept { return *value_; }
  Value* operator->() const noexcept { return value_; }

 private:
  Value* value_ = nullptr;
};

}  // namespace piccolo::os
