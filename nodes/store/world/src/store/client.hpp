#pragma once

// One client of the store.

#include <cstdint>
#include <string>
#include <vector>

#include "piccolo/core/env.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/resp.hpp"
#include "store/clients.hpp"
#include "store/connection.hpp"
#include "store/locks.hpp"
#include "store/model.hpp"

namespace piccolo::sim {

class StoreClient {
 public:
  StoreClient(Env& env, StoreClients& all, std::size_t number);

  // Until canceled, or until it has been served after the end of the faults.
  Task<void> run();

 private:
  using Input = StoreModel::Input;
  using Output = StoreModel::Output;

  Task<bool> talk();
  Task<bool> use_lock();
  void choose_requests();
  void choose_last_requests();
  Input draw_request(std::uint32_t group);
  StoreValue new_value();

  std::string encode(bool with_password);
  bool take(std::vector<store::ReplyValue> replies);
  void take_answer(std::size_t request, const Output& output);
  void take_refusal(std::size_t request);
  void take_unknown(std::size_t request);
  void violated(const char* invariant, std::size_t request, const std::string& what);

  Env& env_;
  StoreClients& all_;
  const std::size_t number_;
  const std::string name_;
  Draws draws_;
  const Duration patience_;

  StoreConnection connection_;
  LockUser lock_;
  std::size_t node_;
  std::int64_t values_ = 0;

  // Its own keys. After a request whose outcome is unknown, it takes others.
  std::uint32_t own_group_;
  StoreModel::State own_{};

  struct Request {
    Input input;
    OperationId id{};       // in the history, unless the keys are its own
    std::size_t reply = 0;  // its position
    bool is_grouped = false;
  };
  std::vector<Request> requests_;
};

}  // namespace piccolo::sim
