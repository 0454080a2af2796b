#include "results/warnings_json.hpp"

#include <nlohmann/json.hpp>

#include "catch.hpp"

namespace piccolo::sim {

TEST_CASE("a log keeps the kinds of warnings and requirements, whatever their texts are") {
  const std::vector<RunWarning> warnings{
      {.text = "a"},
      {.text = "b", .kind = RunWarning::Kind::guard_off},
      {.text = "c", .kind = RunWarning::Kind::refuted_known, .pattern = "needs crash: x"}};
  CHECK(warnings_in(json_of_warnings(warnings)) == warnings);
  const std::vector<Requirement> requirements{
      {.complaint = "a"},
      {.complaint = "b", .kind = Requirement::Kind::client_succeeds},
      {.complaint = "c", .kind = Requirement::Kind::request_succeeds}};
  CHECK(requirements_in(json_of_requirements(requirements)) == requirements);
}

TEST_CASE("the warnings in a log of 0.4.0 get their kinds") {
  const auto read = warnings_in(json_of_warnings(
      {{.text = "real files, sockets and threads of nodes cannot be noticed under a debugger"},
       {.text = "a failure that looks like `needs crash: `x`` also occurs without `crash`, so it "
                "is not known"}}));
  CHECK(read.at(0).kind == RunWarning::Kind::guard_off);
  CHECK(read.at(1).kind == RunWarning::Kind::refuted_known);
  CHECK(read.at(1).pattern == "needs crash: `x`");
}

}  // namespace piccolo::sim
