#include "pass_text.hpp"

#include <nlohmann/json.hpp>

namespace piccolo::detail {

// NOLINTBEGIN(misc-use-internal-linkage): the library finds these by their arguments
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RequestMarks, kind, shape, text, has_new_text, follows_rest,
                                   is_handshake)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SuiteSweep::Request, marks, caller, server, call, reply,
                                   comes_last, part, number)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SuiteSweep::Part, class_name, name, is_case, first, end)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SuiteSweep, suite, requests, ordered, parts, links, handshakes,
                                   polls, remarks, is_by_kind, has_edges, passes_max)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SuitePass::Link, caller, server, requests)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SuitePass::Case, position, requests_before)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SuitePass, links, cases, affordable_passes, same_order, sweeps)
// NOLINTEND(misc-use-internal-linkage)

}  // namespace piccolo::detail

namespace piccolo::programs {

std::string text_of_pass(const piccolo::detail::SuitePass& pass) {
  nlohmann::json json = pass;
  json["ns"] = pass.time.count();
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

piccolo::detail::SuitePass pass_in(const std::string& text) {
  const auto json = nlohmann::json::parse(text);
  auto pass = json.get<piccolo::detail::SuitePass>();
  pass.time = Duration(json.at("ns").get<std::int64_t>());
  return pass;
}

}  // namespace piccolo::programs
