#include "monitoring/readiness.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "piccolo/node/store/resp.hpp"
#include "piccolo/node/store/write_probe.hpp"

namespace piccolo::store {

std::string write_probe(std::uint64_t random) {
  std::string request;
  append_request(request, {"SET", fmt::format("piccolo:probe:{:016x}", random), "", "XX"});
  return request;
}

Readiness::Readiness(Env& env, Database& database, std::function<NodeStatus()> status)
    : env_(env),
      database_(database),
      status_(std::move(status)),
      request_(write_probe(env.random.stream("store.probe").next())) {}

Task<std::string> Readiness::check() {
  constexpr Duration write_interval = std::chrono::milliseconds(100);
  const TimePoint asked_at = env_.clock.now();
  while (next_write_ && env_.clock.now() < *next_write_) {
    const auto slept = co_await env_.clock.sleep_until(*next_write_);
    if (!slept) co_return "The node is stopping.";
    if (answered_at_ > asked_at) co_return problem_;
  }
  next_write_ = env_.clock.now() + write_interval;
  std::string text;
  Reply reply(text);
  co_await database_.execute(Access::write, request_, 1, reply);
  if (text.empty()) co_return "The node is stopping.";
  std::string problem = text.starts_with('-') ? text.substr(1, text.find('\r') - 1) : "";
  if (problem.empty()) problem = co_await check_applied();
  answered_at_ = env_.clock.now();
  problem_ = std::move(problem);
  co_return problem_;
}

Task<std::string> Readiness::check_applied() {
  const NodeStatus status = status_();
  if (status.is_behind) co_return "This member is still loading or applying its data.";
  // A leader of data version 1 cannot tell its position.
  const auto is_old = [](const MemberView& member) { return member.newest_data_version < 2; };
  if (status.data_version < 2 && std::ranges::any_of(status.members, is_old)) co_return "";
  co_return co_await database_.catch_up();
}

}  // namespace piccolo::store
