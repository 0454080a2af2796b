#pragma once

// A connection with one subscription, whose messages are compared with the committed log:
//   notifications   it gets all messages since its subscription, in their order, and no others. The
//                   reply to PING follows those of all entries that its node had applied.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "store/clients.hpp"
#include "store/connection.hpp"
#include "store/workload/workload.hpp"

namespace piccolo::sim {

class StoreSubscriber {
 public:
  enum class Heard : std::uint8_t { message, confirmation, nothing, end };

  StoreSubscriber(Env& env, StoreClients& clients, StoreWorkload& workload)
      : env_(env),
        clients_(clients),
        workload_(workload),
        draws_(env.random.stream("subscriber")),
        connection_(env) {}

  // Until canceled: subscribes to something, and again whenever its connection ends.
  Task<void> run();

  // With a new connection. `name`: a channel, or a pattern that ends with `*`.
  Task<bool> subscribe(std::size_t node, std::string name);
  Task<Heard> listen(Duration timeout);

 private:
  Task<void> follow();
  Task<bool> confirm(std::string request);
  std::string command(const char* name) const;
  std::size_t next_message(std::size_t from) const;
  void check_message(const std::string& channel, const std::string& text);
  void check_complete(raft::Index applied);
  void violated(const std::string& what);

  Env& env_;
  StoreClients& clients_;
  StoreWorkload& workload_;
  Draws draws_;
  StoreConnection connection_;
  std::size_t node_ = 0;
  std::string name_;
  // How far it may be in `ReferenceData::messages`. Where exactly it has begun is unknown.
  std::vector<std::size_t> positions_;
};

}  // namespace piccolo::sim
