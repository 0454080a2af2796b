#pragma once

// Settings of a world that can be changed without changing its code: whole numbers and durations,
// with names and limits. `nodes` is `--nodes 5` on the command line and `nodes = 5` in a scenario.

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/random.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::sim {

// A number that changes a world, and that users can set on the command line.
struct Parameter {
  enum class Kind : std::uint8_t { count, time };

  static Parameter count(std::string name, std::string about, std::int64_t value, std::int64_t min,
                         std::int64_t max);
  static Parameter time(std::string name, std::string about, Duration value, Duration min,
                        Duration max);

  // Each seed picks one of these values unless the parameter is set; a value listed twice is picked
  // twice as often. All lie within the limits. `value` is for scenarios that name hosts.
  Parameter drawn_from(std::vector<std::int64_t> values) &&;

  std::string name;   // lower case letters, digits and hyphens
  std::string about;  // one line, for help
  Kind kind = Kind::count;
  std::int64_t value = 0;  // the default; times and their limits are in nanoseconds
  std::int64_t min = 0;    // both limits are included
  std::int64_t max = 0;
  std::vector<std::int64_t> drawn;  // see `drawn_from`; empty once the value is settled

  bool operator==(const Parameter&) const = default;
};

// "5", or "1.5s": what `Parameters::set` reads back.
std::string value_text(const Parameter& parameter);

// The parameters of one world, each with a value within its limits.
class Parameters {
 public:
  Parameters() = default;
  explicit Parameters(std::vector<Parameter> declared);

  // The error is one line that names the parameter and says how to fix it.
  std::expected<void, std::string> set(std::string_view name, std::string_view text);
  // Fixes the parameters that the seed still has to choose: with `random`, chooses their values;
  // without it (null), uses their `value`.
  void settle(const Random* random);
  // `name` must be declared, with this kind.
  std::int64_t count(std::string_view name) const;
  Duration time(std::string_view name) const;

  const std::vector<Parameter>& all() const noexcept { return all_; }
  bool has(std::string_view name) const noexcept { return find(name) != nullptr; }

  bool operator==(const Parameters&) const = default;

 private:
  const Parameter* find(std::string_view name) const noexcept;
  const Parameter& get(std::string_view name, Parameter::Kind kind) const;

  std::vector<Parameter> all_;
};

}  // namespace piccolo::sim
