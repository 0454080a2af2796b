// Seeded properties of the parts of a sweep: the shapes of requests, the division of a pass, the
// schedule, and the alignment of a pass with faults.

#include "sweep/sweep_parts.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "catch.hpp"
#include "faults/suite_seeds.hpp"
#include "piccolo/core/random.hpp"
#include "sweep/pass_follower.hpp"

namespace piccolo::programs {
namespace {

using std::string_literals::operator""s;

struct MadePass {
  std::vector<SuiteRequest> requests;
  SuitePasses::Results results;
};

std::string letters_of(std::uint64_t number) {
  return {static_cast<char>('a' + number / 26), static_cast<char>('a' + number % 26)};
}

void add_request(MadePass& to, const std::string& text, ConnectionId connection,
                 std::uint32_t position) {
  const auto number = static_cast<std::uint32_t>(to.requests.size());
  const TimePoint now(number * round_trip);
  to.requests.push_back({number,
                         1,
                         {1, 0},
                         connection,
                         position,
                         now,
                         marks_of_request({1, 0}, text, 1),
                         true,
                         number + 1,
                         number + 1,
                         now + round_trip / 2});
}

void add_case(MadePass& to, const std::string& name, std::size_t first_request) {
  const TimeSpan span{to.requests[first_request].at, to.requests.back().at + round_trip};
  to.results.cases.push_back({{}, {}, name, span});
  to.results.error = std::chrono::milliseconds(1);
}

// Each case begins with the same fixture, and then sends a few requests with a key of its own.
MadePass make_pass(Draws& draws) {
  MadePass made;
  const auto send = [&made](const std::string& text) {
    add_request(made, text, 1, static_cast<std::uint32_t>(made.requests.size()));
  };
  for (std::uint64_t each = 0, cases = draws.between(2, 30); each < cases; ++each) {
    const std::size_t first = made.requests.size();
    send("FLUSHDB");
    for (std::uint64_t at = 0, own = draws.between(1, 6); at < own; ++at)
      send("COMMAND" + letters_of(at) + " " + letters_of(each));
    add_case(made, letters_of(each), first);
  }
  return made;
}

// Each case connects, and runs the same transactions. Only its last request is its own.
MadePass make_pass_of_similar_cases(std::uint32_t transactions) {
  MadePass made;
  for (ConnectionId each = 1; each <= 8; ++each) {
    const std::size_t first = made.requests.size();
    const auto send = [&](const std::string& text) {
      add_request(made, text, each, static_cast<std::uint32_t>(made.requests.size() - first));
    };
    send("SELECT 1");
    for (std::uint32_t at = 0; at < transactions; ++at) {
      for (const std::string& text : {"MULTI"s, "SADD " + letters_of(at), "EXEC"s}) send(text);
    }
    send("GET " + letters_of(each));
    add_case(made, letters_of(each), first);
  }
  return made;
}

SuiteSweep sweep_of(const MadePass& pass) {
  return divide_pass(pass.requests, pass.results, pass.requests, false);
}

TEST_CASE("sweep: the shape of any text has no short word with a digit, and is its own shape") {
  constexpr std::string_view alphabet = "ab1 -:'\n\xff#";
  for (std::uint64_t seed = 0; seed < 2000; ++seed) {
    Draws draws(seed);
    std::string text;
    for (std::uint64_t left = draws.below(30); left > 0; --left)
      text += alphabet[draws.below(alphabet.size())];
    const std::string shape = shape_of_request(text);
    CAPTURE(text);
    REQUIRE(!shape.contains('1'));
    REQUIRE(shape_of_request(shape) == shape);
  }
  CHECK(shape_of_request("GET user:12:a-3f name") == "GET user:#:# name");
}

TEST_CASE("sweep: each round of seeds aims at each loss once, wherever it begins") {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Draws draws(seed);
    const MadePass pass = make_pass(draws);
    SuiteSweep sweep = sweep_of(pass);
    sweep.passes_max = static_cast<std::uint32_t>(draws.between(1, 12));
    sweep.make_schedule();
    std::multiset<std::pair<std::uint32_t, detail::SweepFault>> aimed;
    const std::uint64_t first = draws.below(1'000'000);
    for (std::uint64_t at = first; at < first + sweep.seeds_per_round(); ++at) {
      const SuiteSweep::Turn turn = sweep.turn(SuiteSweep::number_of(at));
      REQUIRE(!turn.is_extra);
      for (const SuiteSweep::Target each : turn.targets) aimed.emplace(each.request, each.fault);
    }
    CAPTURE(seed);
    REQUIRE(aimed.size() == 2 * pass.requests.size());
    REQUIRE(std::ranges::adjacent_find(aimed) == aimed.end());
  }
}

TEST_CASE("sweep: some round begins with each target, and seeds map back to their kinds") {
  for (std::size_t count = 1; count < 100; ++count) {
    std::set<std::size_t> starts;
    for (std::uint64_t round = 5; round < 5 + count; ++round)
      starts.insert(SuiteSweep::start_in(round, 3, count));
    REQUIRE(starts.size() == count);
    REQUIRE(SuiteSeed::of(count * 977).seed() == count * 977);
  }
}

TEST_CASE("sweep: the alignment names each request that was hit, after aborts and any retries") {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    Draws draws(seed);
    const MadePass pass = make_pass(draws);
    const SuiteSweep sweep = sweep_of(pass);
    PassReader reader(sweep);
    PassFollower follower(sweep, {});
    std::vector<PassFollower::Index> hit;
    const auto send = [&](std::uint32_t index) {
      SuiteRequest request = pass.requests[index];
      reader.read(request);
      follower.follow(request.marks);
    };
    for (const SuiteSweep::Part& part : sweep.parts) {
      const std::uint64_t target = draws.between(part.first + 1, part.end);
      for (std::uint32_t index = part.first; index < part.end; ++index) {
        send(index);
        if (index != target) continue;
        follower.add_fault();
        hit.emplace_back(index);
        if (draws.chance(1, 2)) break;
        for (std::uint64_t again = draws.between(part.first + 1, index + 1); again <= index;
             ++again)
          send(static_cast<std::uint32_t>(again));
      }
    }
    CAPTURE(seed);
    REQUIRE(sweep.has_edges);
    REQUIRE(follower.outcome().hits == hit);
  }
}

// A fault hits this request of the second case, and the client reconnects and repeats the whole
// transaction. Returns how many later requests of that case are guessed wrongly. Each of those
// could get the fault that is meant for the next case.
int wrong_guesses_after_retry(std::uint32_t request_of_case, PassFollower::Reactions earlier) {
  const MadePass pass = make_pass_of_similar_cases(10);
  const SuiteSweep sweep = sweep_of(pass);
  const SuiteSweep::Part& part = sweep.parts.at(1);
  const std::uint32_t target = part.first + request_of_case;
  const std::uint32_t transaction = target - (request_of_case - 1) % 3;
  PassReader reader(sweep);
  PassFollower follower(sweep, earlier);
  const auto marks_of = [&](std::uint32_t index, bool has_reconnected) {
    SuiteRequest request = pass.requests[index];
    if (has_reconnected) request.connection = 100;
    reader.read(request);
    return request.marks;
  };
  // The first fault of a pass is a special case, so the first case has one too.
  for (std::uint32_t index = 0; index <= target; ++index) {
    follower.follow(marks_of(index, false));
    if (index + 1 == part.first || index == target) follower.add_fault();
  }
  for (std::uint32_t index = target + 1; index < transaction + 3; ++index)
    follower.follow_rest_of_pipeline(marks_of(index, false));
  follower.follow(marks_of(part.first, true));
  int wrong = 0;
  for (std::uint32_t index = transaction; index < part.end; ++index) {
    const PassFollower::Index guess = follower.follow(marks_of(index, true));
    wrong += index >= transaction + 3 && guess != index ? 1 : 0;
  }
  return wrong;
}

// The `MULTI` after the retry also fits the next case, but the request that follows it does not.
TEST_CASE("sweep: a retry in the middle of a case is soon told from the next case") {
  for (std::uint32_t request = 7; request <= 30; ++request) {
    CAPTURE(request);
    CHECK(wrong_guesses_after_retry(request, {}) <= 1);
  }
}

TEST_CASE("sweep: no retry is taken for the next case once the suite has retried a few times") {
  for (std::uint32_t request = 1; request <= 30; ++request) {
    CAPTURE(request);
    CHECK(wrong_guesses_after_retry(request, {.faults = 8, .given_up = 0}) == 0);
  }
}

}  // namespace
}  // namespace piccolo::programs
