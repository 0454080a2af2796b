// The simulated world: the service, the real Redis, and a client that sends each like once.

#include "piccolo/posix/executable.hpp"
#include "piccolo/testing.hpp"
#include "service.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

struct Likes {
  long sent = 0;
  long counted = 0;  // in the last reply
  int replies = 0;
};

Task<void> send_like(Env& env, Likes& likes) {
  auto stream = co_await env.network.connect("web", 8080);
  if (!stream) co_return;
  co_await stream->write_text(fmt::format("POST /like-{} HTTP/1.0\r\n\r\n", ++likes.sent));
  for (;;) {
    const auto line = co_await stream->read_line();
    if (!line) co_return;
    if (!line->starts_with("likes: ")) continue;
    likes.counted = std::stol(line->substr(7));
    ++likes.replies;
  }
}

Task<void> client(Env& env, Likes& likes) {
  for (Result<void> slept; slept;) {
    co_await with_timeout(env.clock, 10s, send_like(env, likes));
    slept = co_await env.clock.sleep_for(300ms);
  }
}

void build(sim::Simulation& sim) {
  posix::Executable redis;
  redis.path = "/usr/bin/redis-server";
  redis.arguments = {"--save", "", "--protected-mode", "no"};
  redis.restarts_after = 1s;
  sim.add_node(sim.add_host("redis"), "redis", posix::executable(redis));
  sim.add_node(sim.add_host("web"), "web", [](Env& env) {
    return serve_likes(env, Endpoint(Address(), 8080), HostPort("redis", 6379));
  });
  auto& likes = sim.keep<Likes>();
  sim.add_client("client", [&](Env& env) { return client(env, likes); });
  sim.never("a like counts twice", [&] { return likes.counted > likes.sent; });
  sim.at_heal([&] { likes.replies = 0; });
  sim.eventually("likes are counted again", 60s, [&] { return likes.replies > 0; });
}

int main(int argc, char** argv) {
  sim::WorldDescription world{"likes", "a counter on Redis", {}, build};
  world.duration = 10s;
  return sim::run(argc, argv, world);
}
