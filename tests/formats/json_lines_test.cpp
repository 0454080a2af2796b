#include "trace/json_lines.hpp"

#include <nlohmann/json.hpp>
#include <sstream>
#include <string>

#include "catch.hpp"
#include "piccolo/core/random.hpp"

namespace piccolo::sim {
namespace {

using OrderedJson = nlohmann::ordered_json;

// The objects as text, and then the error.
std::string read_all(const std::string& bytes) {
  std::istringstream stream(bytes);
  JsonLines lines(stream, "fix");
  std::string text;
  for (OrderedJson object;; text += object.dump()) {
    const auto has_line = lines.next(object);
    if (!has_line) return text + std::to_string(lines.line()) + ": " + has_line.error().what;
    if (!*has_line) return text;
  }
}

OrderedJson random_scalar(Draws& draws) {
  const OrderedJson scalars = {draws.next(), -7, 0.5, "\"[{\\\r\n", "é", true, false, nullptr};
  return scalars[draws.below(scalars.size())];
}

// An object at depth 0.
OrderedJson random_value(Draws& draws, unsigned depth) {
  if (draws.below(4) < depth) return random_scalar(draws);
  const bool is_object = depth == 0 || draws.below(2) == 0;
  OrderedJson value = is_object ? OrderedJson::object() : OrderedJson::array();
  for (auto left = draws.below(6); left > 0; --left) {
    OrderedJson& place = is_object ? value[std::to_string(draws.below(100))] : value.emplace_back();
    place = random_value(draws, depth + 1);
  }
  return value;
}

std::string nested(std::size_t depth) {
  return "{\"a\":" + std::string(depth - 1, '[') + std::string(depth - 1, ']') + "}";
}

TEST_CASE("json lines: objects are read as they were written, and parts of them are refused") {
  for (std::uint64_t seed = 1; seed <= 500; ++seed) {
    Draws draws(seed);
    const std::string line = random_value(draws, 0).dump();
    const std::string with_blank_lines = line + "\n\n \t\r\n";
    REQUIRE(read_all(with_blank_lines + line) == line + line);
    const std::string part = line.substr(0, draws.between(1, line.size() - 1));
    CAPTURE(part);
    REQUIRE(read_all(part) == "1: the file ends in the middle of a line: it is incomplete; fix");
    REQUIRE(read_all("\n" + part + "\n") == "2: this is not a JSON object; fix");
  }
}

TEST_CASE("json lines: nothing may follow the object on its line") {
  CHECK(read_all("{} {}\n") == "1: this is not a JSON object; fix");
  CHECK(read_all(std::string("{  }\0x\n", 7)) == "1: this is not a JSON object; fix");
}

TEST_CASE("json lines: the depth is limited") {
  CHECK(read_all(nested(32)) == nested(32));
  for (const std::size_t depth : {33U, 300'000U}) {
    CHECK(read_all("{}\n" + nested(depth)) ==
          "{}2: the JSON is nested more than 32 levels deep; fix");
  }
}

TEST_CASE("json lines: the length of a line is limited") {
  const std::string longest = "{}" + std::string((16 << 20) - 2, ' ');
  CHECK(read_all(longest + "\r\n" + longest + " ") == "{}2: the line is longer than 16 MiB; fix");
}

}  // namespace
}  // namespace piccolo::sim
