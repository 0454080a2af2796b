#include "piccolo/core/random.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <limits>
#include <stdexcept>
#include <vector>

#include "property.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

std::vector<std::uint64_t> take(Draws draws, int count) {
  std::vector<std::uint64_t> values;
  for (int index = 0; index < count; ++index) values.push_back(draws.next());
  return values;
}

}  // namespace

TEST_CASE("random: the generator is SplitMix64") {
  // The published sequence for state 1234567, and the first number for state 0.
  CHECK(take(Draws(1234567), 5) ==
        std::vector<std::uint64_t>{6457827717110365317U, 3203168211198807973U, 9817491932198370423U,
                                   4593380528125082431U, 16408922859458223821U});
  CHECK(take(Draws(0), 1) == std::vector<std::uint64_t>{0xe220a8397b1dcdafU});
}

TEST_CASE("random: names are hashed with FNV-1a") {
  CHECK(site_hash("") == 0xcbf29ce484222325U);
  CHECK(site_hash("a") == 0xaf63dc4c8601ec8cU);
  CHECK(site_hash("foobar") == 0x85944171f73967e8U);
}

// Every recorded seed depends on these numbers: a change here changes all runs.
TEST_CASE("random: known seeds give known numbers") {
  CHECK(mix(1, 2) == 0x08a7c50fc8079195U);
  CHECK(Random(42).stream("link.latency", 7).next() == 0x86b474c2f81b958bU);
  CHECK(Random(42).child("host", 3).seed() == 0x5fb2946c122e4181U);
  CHECK(Random(42).stream("link.latency", 7).below(1000) == 526U);
  CHECK(Random(42).stream("x").between(10, 20) == 15U);
}

TEST_CASE("random: all functions work at compile time") {
  static_assert(Random(1).stream("a").next() == Random(1).stream("a").next());
  static_assert(scale_to(std::numeric_limits<std::uint64_t>::max(), 10) == 9);
  static_assert(scale_to(0, 10) == 0);
  SUCCEED();
}

TEST_CASE("random: different coordinates give different sequences") {
  const Random random(1);
  const auto base = take(random.stream("site", 0), 4);
  CHECK(base == take(random.stream("site"), 4));
  CHECK(base != take(random.stream("site", 1), 4));
  CHECK(base != take(random.stream("sitf", 0), 4));
  CHECK(base != take(Random(2).stream("site", 0), 4));
  CHECK(base != take(random.child("site", 0).stream("site", 0), 4));
  CHECK(random.child("site", 0).seed() != random.child("site", 1).seed());
}

TEST_CASE("random: draws from one sequence do not change another") {
  rc::prop("a hundred draws from another sequence", [](std::uint64_t seed) {
    const Random random(seed);
    Draws alone = random.stream("latency", 5);
    const auto expected = take(alone, 10);
    Draws other = random.stream("latency", 6);
    std::vector<std::uint64_t> seen;
    for (int index = 0; index < 10; ++index) {
      for (int more = 0; more < index * 2; ++more) other.next();
      seen.push_back(alone.next());
    }
    RC_ASSERT(seen == expected);
  });
}

TEST_CASE("random: mix is not commutative, and different inputs give different results") {
  CHECK(mix(1, 2) != mix(2, 1));
  rc::prop("not commutative", [](std::uint64_t a, std::uint64_t b) {
    RC_PRE(a != b);
    RC_ASSERT(mix(a, b) != mix(b, a));
  });
  rc::prop("for one b, different a give different numbers", [](std::uint64_t a, std::uint64_t b) {
    const auto other = *rc::gen::arbitrary<std::uint64_t>();
    RC_PRE(a != other);
    RC_ASSERT(mix(a, b) != mix(other, b));
  });
}

TEST_CASE("random: draws stay in their range") {
  rc::prop("below", [](std::uint64_t key, std::uint64_t bound) {
    Draws draws(key);
    for (int index = 0; index < 20; ++index) {
      const std::uint64_t value = draws.below(bound);
      RC_ASSERT((bound == 0 ? value == 0 : value < bound));
    }
  });
  rc::prop("between", [](std::uint64_t key, std::uint64_t a, std::uint64_t b) {
    const auto low = std::min(a, b);
    const auto high = std::max(a, b);
    const std::uint64_t value = Draws(key).between(low, high);
    RC_ASSERT(value >= low);
    RC_ASSERT(value <= high);
  });
  rc::prop("between durations", [](std::uint64_t key, std::int32_t a, std::int32_t b) {
    const Duration low(std::min(a, b));
    const Duration high(std::max(a, b));
    const Duration value = Draws(key).between(low, high);
    RC_ASSERT(value >= low);
    RC_ASSERT(value <= high);
  });
}

TEST_CASE("random: draws include both ends of the range") {
  Draws draws(3);
  std::array<int, 3> seen{};
  for (int index = 0; index < 300; ++index) ++seen[draws.between(0, 2)];
  for (const int count : seen) CHECK(count > 60);
  CHECK(draws.between(7, 7) == 7);
  CHECK(draws.between(5ms, 5ms) == 5ms);
}

TEST_CASE("random: the range can span all 64-bit values") {
  Draws draws(3);
  const std::uint64_t high = std::numeric_limits<std::uint64_t>::max();
  CHECK(draws.between(0, high) != draws.between(0, high));
}

TEST_CASE("random: events occur with the given probability") {
  Draws draws(9);
  int never = 0;
  int quarter = 0;
  int always = 0;
  for (int index = 0; index < 10'000; ++index) {
    if (draws.chance(0, 4)) ++never;
    if (draws.chance(1, 4)) ++quarter;
    if (draws.chance(4, 4)) ++always;
  }
  CHECK(never == 0);
  CHECK(always == 10'000);
  CHECK(quarter > 2'350);
  CHECK(quarter < 2'650);
}

TEST_CASE("random: a copied sequence repeats the same numbers") {
  Draws draws(4);
  draws.next();
  Draws copy = draws;
  CHECK(copy.next() == draws.next());
}

TEST_CASE("random: bytes are taken from 64-bit numbers, lowest byte first") {
  rc::prop("any length", [](std::uint64_t key) {
    std::vector<std::byte> bytes(*rc::gen::inRange<std::size_t>(0, 40));
    Draws draws(key);
    draws.fill(bytes);
    const auto words = take(Draws(key), 6);
    for (std::size_t at = 0; at < bytes.size(); ++at) {
      const auto expected = static_cast<std::byte>((words[at / 8] >> (at % 8 * 8)) & 0xffU);
      RC_ASSERT((bytes[at] == expected));
    }
    RC_ASSERT(draws.next() == words[(bytes.size() + 7) / 8]);
  });
  std::array<std::byte, 2> two{};
  Draws(0).fill(two);  // the low bytes of 0xe220a8397b1dcdaf
  CHECK(two == std::array{std::byte{0xaf}, std::byte{0xcd}});
}

TEST_CASE("random: between returns every number of its range, and a new one at each call") {
  const Random random(1);
  std::array<int, 7> seen{};
  for (int call = 0; call < 200; ++call) {
    const int place = random.between(-3, 3) + 3;
    ++seen.at(static_cast<std::size_t>(place));
  }
  CHECK(std::ranges::min(seen) > 0);
  CHECK(random.between(0, seen.size() - 1) < seen.size());
  CHECK(random.between(5, 5) == 5);
  const Duration pause = random.between(150ms, 2s);
  CHECK((pause >= 150ms && pause <= 2s));
  const std::int64_t any = random.between(INT64_MIN, INT64_MAX);
  CHECK(random.between(INT64_MIN, INT64_MAX) != any);
}

TEST_CASE("random: between depends on the seed and the salt, and leaves the streams alone") {
  std::uint64_t salt = 0;
  const Random salted(1, &salt);
  const Random same(1);
  const Random other(2);
  const std::uint64_t first = same.between(0, UINT64_MAX);
  CHECK(salted.between(0, UINT64_MAX) == first);
  CHECK(other.between(0, UINT64_MAX) != first);
  salt = 1;
  CHECK(salted.between(0, UINT64_MAX) != same.between(0, UINT64_MAX));
  CHECK(take(same.stream("site"), 3) == take(Random(1).stream("site"), 3));
}

TEST_CASE("random: between refuses bounds without a number between them") {
  const Random random(1);
  CHECK_THROWS_AS(random.between(2, 1), std::invalid_argument);
  CHECK_THROWS_AS(random.between(1s, 999ms), std::invalid_argument);
  CHECK_THROWS_AS(random.between(-1, 5U), std::invalid_argument);
  CHECK_THROWS_AS(random.between(0U, -1), std::invalid_argument);
}
