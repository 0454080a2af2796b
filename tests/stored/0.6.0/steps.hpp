#pragma once

// Shorthands for worlds that go through a list of steps. A step that does not hold throws an
// exception, which fails the run.

#include <piccolo/piccolo.hpp>
#include <stdexcept>

#define MUST(...)                                                \
  if (const bool holds = static_cast<bool>(__VA_ARGS__); !holds) \
  throw std::runtime_error("error: " #__VA_ARGS__)
#define AWAIT(name, ...) auto name = co_await __VA_ARGS__

template <class T, class Code>
bool fails(const piccolo::Result<T>& result, Code code) {
  return !result && result.error() == code;
}
