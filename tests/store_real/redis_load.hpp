#pragma once

// `redis-cli` and hiredis, one of each for every node, use the same keys with GET, SET and INCR.

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "piccolo/core/random.hpp"
#include "piccolo/sim/history.hpp"
#include "redis_clients.hpp"
#include "store/model.hpp"

namespace piccolo::store_real {

class RedisLoad {
 public:
  // Starts the clients, in the network of the calling thread.
  RedisLoad(const std::vector<Endpoint>& nodes, const Random& random);

  // Call it after the faults. Waits until each client has read all keys, and checks the history.
  // Prints what the clients did, and returns what is wrong, or an empty string.
  std::string finish();

 private:
  using Input = sim::StoreModel::Input;
  struct Client {
    std::string program;
    std::string name;
    RedisClient send;
  };
  struct Counts {
    unsigned answered = 0;
    unsigned refused = 0;
    unsigned unknown = 0;
  };

  void run(const std::stop_token& stop, const Client& client, Draws draws);
  bool execute(const Client& client, const Input& input);
  std::uint32_t current_group();

  std::mutex mutex_;  // for all but the threads
  sim::History<sim::StoreModel> history_;
  std::map<std::string, Counts> counts_;  // by program
  std::uint32_t unknown_writes_ = 0;
  std::string complaint_;
  std::vector<std::jthread> threads_;
};

}  // namespace piccolo::store_real
