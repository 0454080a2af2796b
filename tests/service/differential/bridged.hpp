#pragma once

// Operations of Asio on the bridge.

#include <memory>

#include "piccolo/core/env.hpp"

namespace piccolo::differential {

class Bridged {
 public:
  Bridged(Env& env, Stream stream);
  ~Bridged();

  Task<Result<int>> read_byte();
  Task<Result<void>> sleep(Duration time);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace piccolo::differential
