// The real program: node ADDRESS REDIS

#include <iostream>

#include "piccolo/real.hpp"
#include "service.hpp"

int main(int argc, char** argv) {
  const auto local = piccolo::Endpoint::parse(argc == 3 ? argv[1] : "");
  const auto redis = piccolo::HostPort::parse(argc == 3 ? argv[2] : "");
  if (!local || !redis) {
    std::cerr << "usage: node ADDRESS REDIS, as in `node 127.0.0.1:8080 localhost:6379`\n";
    return 2;
  }
  piccolo::RealWorld world({.name = "likes"});
  world.start(0, [&](piccolo::Env& env) { return serve_likes(env, *local, *redis); });
  world.run();
}
