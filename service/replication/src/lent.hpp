#pragma once

// Makes an object in a coroutine's frame visible to other code. The pointer is reset even if the
// coroutine is destroyed while it waits.

namespace piccolo::replication::detail {

template <class T>
class Lent {
 public:
  Lent(T*& pointer, T& object) noexcept : pointer_(pointer) { pointer_ = &object; }
  ~Lent() { pointer_ = nullptr; }
  Lent(const Lent&) = delete;
  Lent& operator=(const Lent&) = delete;

 private:
  T*& pointer_;
};

}  // namespace piccolo::replication::detail
