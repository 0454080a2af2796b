#include "piccolo/core/detail/accept_loop.hpp"

#include <chrono>
#include <exception>
#include <utility>

#include "piccolo/core/in_words.hpp"
#include "piccolo/core/rare_line.hpp"

namespace piccolo::detail {
namespace {

// So that a server without free descriptors does not spin.
constexpr Duration pause_after_error = std::chrono::milliseconds(100);

}  // namespace

Task<void> accept_until_canceled(Env& env, Listener& listener, std::string_view what,
                                 const Accepted& accepted) {
  RareLine line(LogLevel::error);
  for (;;) {
    try {
      auto stream = co_await listener.accept();
      if (stream) {
        const Duration wait = accepted(std::move(*stream));
        if (wait > Duration::zero()) co_await env.clock.sleep_for(wait);
        continue;
      }
      if (is_canceled(stream.error())) break;
      const LogLevel level = line.count(env.clock.now());
      env.log.log(level, "{} failed: {}; trying again in {} (failed so far: {})", what,
                  in_words(stream.error()), in_words(pause_after_error), line.times());
      const auto slept = co_await env.clock.sleep_for(pause_after_error);
      if (!slept) break;
    } catch (...) {
      handle_failure(env.failures, std::current_exception());
    }
  }
  listener.close();
}

Task<Result<Listener>> listen_until_canceled(Env& env, Endpoint local) {
  RareLine line(LogLevel::error);
  for (;;) {
    auto listener = env.network.listen(local);
    if (listener) co_return std::move(listener);
    env.log.log(line.count(env.clock.now()), "Cannot listen on [{}]: {}; trying again every {}",
                local, in_words(listener.error()), in_words(pause_after_error));
    const auto slept = co_await env.clock.sleep_for(pause_after_error);
    if (!slept) co_return failure(slept.error());
  }
}

}  // namespace piccolo::detail
