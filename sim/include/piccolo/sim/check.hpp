#pragma once

// Runs a campaign in a test of GoogleTest, Catch2, doctest or Boost.Test, or in a plain `main`:
//
//   const auto result = piccolo::sim::check(build, 100);
//   EXPECT_TRUE(result) << result;  // Catch2: CHECK(result);
//
// Include the framework's header from piccolo/sim/adapters in one source file. An assertion that
// fails in `build`, a node, a client or an invariant then fails its seed as `assertion`. Seeds run
// in forked processes, so they change no variable of the test.
//
// The report has commands such as `./tests FILTER --piccolo-check 1 replay 7`. With these
// arguments, the program runs as usual up to that call of `check` in the test. It then executes the
// command, which can be any of `run` (run.hpp), and exits with its code. See
// docs/start/test-suite.md.

#include <concepts>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/sim/adapters/detail/automatic.hpp"
#include "piccolo/sim/simulation.hpp"
#include "piccolo/sim/world_description.hpp"

namespace piccolo::sim {

// The seeds that `sim::check` runs.
// `100` is the seeds 1 to 100. `{5, 9}`, "5..9" and a `SeedRange` include both ends.
class CheckSeeds {
 public:
  // NOLINTBEGIN(google-explicit-constructor): each is a way to write the argument of `check`
  template <std::integral Count>
  CheckSeeds(Count count) : text_(std::to_string(count)) {}
  template <std::integral First, std::integral Last>
  CheckSeeds(First first, Last last) : text_(std::to_string(first) + ".." + std::to_string(last)) {}
  template <class Range>
    requires std::integral<decltype(Range::last)>
  CheckSeeds(const Range& range) : CheckSeeds(range.first, range.last) {}
  CheckSeeds(const char* text) : text_(text) {}
  CheckSeeds(std::string text) : text_(std::move(text)) {}
  // NOLINTEND(google-explicit-constructor)

  const std::string& text() const noexcept { return text_; }

 private:
  std::string text_;
};

// The verdict and the report of `sim::check`.
// If a campaign has not passed and nothing but `<<` was called on its result, the last copy of the
// result fails the running test. Outside of a test, it prints the report and ends the program.
// If the campaign has passed and nobody has read its report, the last copy prints its warnings.
class [[nodiscard]] CheckResult {
 public:
  CheckResult(int exit_code, std::string report);
  // No moves, so that there is no empty result.
  CheckResult(const CheckResult&) = default;
  CheckResult& operator=(const CheckResult&) = default;

  explicit operator bool() const noexcept { return exit_code() == 0; }
  // Both are those of the command `sim`; usage.hpp has the codes.
  int exit_code() const noexcept;
  const std::string& report() const noexcept;

  friend std::ostream& operator<<(std::ostream& out, const CheckResult& result);

 private:
  struct Outcome;
  std::shared_ptr<Outcome> outcome_;
};

// Runs a campaign inside a unit test.
// `options` are those of the command `sim`, such as `{"--faults", "crash", "--keep-going"}`. Wrong
// options and an empty range of seeds give a result that has failed. Environment variables select
// no shard. Call it on the thread of the test, while no other thread holds a lock that nodes need.
CheckResult check(const WorldDescription& world, const CheckSeeds& seeds = 100,
                  const std::vector<std::string>& options = {});
// With the default world around `build`, named after the executable.
CheckResult check(const std::function<void(Simulation&)>& build, const CheckSeeds& seeds = 100,
                  const std::vector<std::string>& options = {});

// Replays the text of a repro file in the world of another test, by starting this program with
// `arguments`: those before `replay` in that test's report. `shrink --emit-test` writes such calls.
CheckResult check_repro(const std::vector<std::string>& arguments, std::string_view repro);

}  // namespace piccolo::sim
