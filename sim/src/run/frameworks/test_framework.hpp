#pragma once

// What the simulator needs of the test frameworks that the program is linked with.

#include <array>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/adapters/detail/adapter.hpp"

namespace piccolo::sim {

namespace adapters = piccolo::detail::adapters;

// By `adapters::Framework`: the names of the adapters' headers, and the values of `--emit-test`.
inline constexpr std::array<std::string_view, adapters::framework_count> framework_names{
    "gtest", "catch2", "doctest", "boost_test"};

struct RunningTest {
  using Framework = adapters::Framework;
  Framework framework = Framework::google_test;
  const adapters::Adapter* adapter = nullptr;
  std::string name;
  // The arguments with which the program runs this test alone.
  std::vector<std::string> filter;
};

// Null if no test is running, or its framework has no adapter. `arguments` are those of the
// program.
std::unique_ptr<RunningTest> running_test(std::span<const std::string> arguments = {});

// Those of the frameworks that accept assertions now.
std::vector<const adapters::Adapter*> active_adapters();

// Calls `Adapter::watch_process` for each framework of the program.
void watch_process(adapters::Sink& sink);

// The name of a framework that is running, and whose assertions cannot be diverted.
std::optional<std::string_view> missing_adapter();

}  // namespace piccolo::sim
