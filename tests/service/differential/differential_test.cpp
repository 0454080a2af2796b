// Holds the two environments together. It generates small concurrent programs, and runs each on the
// real loop and in many seeds. A program fails if it breaks a promise in either environment, and
// the test fails if the real loop does something to an operation that no seed does.
//
// It compares facts about single operations, because whole outcomes are noisy: some need 100,000
// seeds. RC_PARAMS chooses the programs, as in RC_PARAMS="seed=7 max_success=1000".

#include <array>
#include <chrono>
#include <cstdlib>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "piccolo/net_real/real_world.hpp"
#include "piccolo/net_sim/world.hpp"
#include "program.hpp"
#include "property.hpp"
#include "temporary_folder.hpp"

namespace piccolo::differential {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t real_runs = 4;
constexpr std::uint64_t seeds = 24;
// For each of a few programs that have shown a fact on the real loop that no seed has so far.
constexpr std::uint64_t further_seeds = 20'000;
constexpr std::size_t examples_max = 4;

rc::Gen<Expression> expressions(const std::vector<Subject>& subjects, int depth) {
  auto leaves = rc::gen::apply([](Form form, Subject subject) { return Expression{form, subject}; },
                               rc::gen::element(Form::take, Form::take, Form::give),
                               rc::gen::elementOf(subjects));
  if (depth == 0) return leaves;
  const rc::Gen<Expression> parts = expressions(subjects, depth - 1);
  const auto combined = rc::gen::apply(
      [](Form form, const Expression& first, const Expression& second) {
        Expression made{form, Subject::clock, {first}};
        if (form == Form::race || form == Form::sequence) made.parts.push_back(second);
        return made;
      },
      rc::gen::element(Form::timeout, Form::timeout, Form::plain_timeout, Form::plain_timeout,
                       Form::race, Form::race, Form::race, Form::race, Form::grace,
                       Form::plain_grace, Form::joined, Form::canceled, Form::sequence),
      parts, parts);
  return rc::gen::weightedOneOf<Expression>({{1, leaves}, {3, combined}});
}

// Operations only meet if they share few subjects. The last tasks feed them.
Plan generate_plan() {
  const auto any =
      rc::gen::cast<Subject>(rc::gen::resize(rc::kNominalSize, rc::gen::inRange(0, subject_count)));
  const Subject main = *any;
  const Subject other = *any;
  const auto task = rc::gen::container<std::vector<Expression>>(
      2, expressions({Subject::clock, main, main, other}, 3));
  Plan plan{*rc::gen::container<std::vector<std::vector<Expression>>>(
                *rc::gen::element<std::size_t>(1, 2, 3), task),
            *rc::gen::noShrink(rc::gen::arbitrary<std::uint64_t>())};
  for (const Subject each : {main, other})
    plan.tasks.push_back({Expression(), {Form::give, each}, Expression(), {Form::give, each}});
  return plan;
}

Findings simulate(const Plan& plan, std::uint64_t number) {
  const std::uint64_t seed = mix(plan.seed, number);
  Draws draws(~seed);
  const auto short_or_long = [&draws]() -> Duration { return draws.chance(1, 2) ? 10us : 400us; };
  WorldOptions options;
  options.ready_order =
      pick(std::array{ReadyOrder::fifo, ReadyOrder::random, ReadyOrder::random, ReadyOrder::pct(3)},
           Draws(draws.next()));
  options.loopback = LatencyModel{LatencyModel::Shape::constant, short_or_long(), Duration(0)};
  options.disk.call = short_or_long();
  options.longest_job = short_or_long();
  Findings findings;
  World world(seed, options);
  world.start(world.add_process(world.add_host("h"), "p", [&](Env& env) {
    return run_plan(env, plan, seed, false, findings);
  }));
  world.run_until(TimePoint(1min));
  if (world.failure()) findings.bugs.insert(world.failure()->rule + ": " + world.failure()->detail);
  if (!findings.has_ended) findings.bugs.insert("the program does not end\n" + world.task_tree());
  return findings;
}

TEST_CASE("differential: what the real loop does to an operation, some seed does too") {
  piccolo::test::seed_properties("seed=1 max_success=120");
  const TemporaryFolder directory;
  RealWorld real(
      {.log_level = LogLevel::off, .handle_signals = false, .directory = directory.path()});
  std::set<std::string> simulated;
  std::map<std::string, std::vector<Plan>> examples;  // by real fact
  const std::set<std::string> none;
  const bool holds = rc::check("no call loses what it has consumed", [&] {
    const Plan plan = generate_plan();
    RC_LOG() << plan << '\n';
    for (std::uint64_t seed = 0; seed < seeds; ++seed) {
      Findings findings = simulate(plan, seed);
      RC_ASSERT(findings.bugs == none);
      simulated.merge(findings.facts);
    }
    for (std::uint64_t run = 0; run < real_runs; ++run) {
      Findings on_real_loop;
      real.start(
          0, [&](Env& env) { return run_plan(env, plan, plan.seed + run, true, on_real_loop); });
      real.run();
      RC_ASSERT(on_real_loop.has_ended);
      RC_ASSERT(on_real_loop.bugs == none);
      for (const std::string& fact : on_real_loop.facts) {
        std::vector<Plan>& plans = examples[fact];
        if (plans.empty() || (plans.size() < examples_max && plans.back().seed != plan.seed))
          plans.push_back(plan);
      }
    }
  });
  REQUIRE(holds);
  REQUIRE(!examples.empty());
  for (const auto& [fact, plans] : examples) {
    for (std::uint64_t seed = seeds; seed < further_seeds && !simulated.contains(fact); ++seed) {
      Findings findings = simulate(plans[seed % plans.size()], seed);
      INFO(plans[seed % plans.size()]);
      REQUIRE(findings.bugs == none);
      simulated.merge(findings.facts);
    }
    INFO("only the real loop has shown `" << fact << "`, for example in" << plans.front());
    REQUIRE(simulated.contains(fact));
  }
}

}  // namespace
}  // namespace piccolo::differential
