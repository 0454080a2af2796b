#pragma once

// What the simulator needs of the test framework that the program is linked with.

#include <memory>
#include <span>
#include <string>
#include <vector>

namespace piccolo::sim {

struct RunningTest {
  enum class Framework : unsigned char { google_test, catch2 };
  Framework framework = Framework::google_test;
  std::string name;
  // The arguments with which the program runs this test alone.
  std::vector<std::string> filter;
  void (*fail)(const std::string& text) = nullptr;  // adds a failure, and the test continues
};

// Null if the program lacks the framework, or none of its tests is running. `arguments` are those
// of the program.
std::unique_ptr<RunningTest> running_google_test();
std::unique_ptr<RunningTest> running_catch2_test(std::span<const std::string> arguments);

inline std::unique_ptr<RunningTest> running_test(std::span<const std::string> arguments = {}) {
  auto test = running_google_test();
  return test ? std::move(test) : running_catch2_test(arguments);
}

// Until the result is destroyed, the failures on this thread go to the `AssertionTrap`.
std::shared_ptr<void> divert_google_test();
// For the rest of the program, the failures on a thread that has an `AssertionTrap` go there.
// False if Catch2 is running, in a version for which this does not work.
bool divert_catch2();

}  // namespace piccolo::sim
