#include "sample.hpp"

namespace piccolo::sample {
namespace {

[[gnu::noinline]] std::uint64_t address_of_call() {
  return reinterpret_cast<std::uintptr_t>(__builtin_return_address(0)) - 1;
}

[[gnu::always_inline]] inline Place inner() { return {address_of_call(), __LINE__}; }

}  // namespace

Place outer(int& line_of_call) {
  line_of_call = __LINE__ + 1;
  return inner();
}

Place in_lambda() {
  const auto lambda = []() __attribute__((noinline)) { return Place{address_of_call(), __LINE__}; };
  return lambda();
}

}  // namespace piccolo::sample
