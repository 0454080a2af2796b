#include "monitoring/readiness.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "piccolo/node/store/resp.hpp"
#include "piccolo/node/store/write_probe.hpp"

namespace piccolo::store {

std::string write_probe(std::uint64_t random) {
  std::string request;
  append_request(request, {"SET", fmt::format("piccolo:probe:{:016x}", random), "", "XX"});
  return request;
}

Readiness::Readiness(Env& env, Database& database)
    : env_(env),
      database_(database),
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
  answered_at_ = env_.clock.now();
  problem_ = text.starts_with('-') ? text.substr(1, text.find('\r') - 1) : "";
  co_return problem_;
}

}  // namespace piccolo::store
