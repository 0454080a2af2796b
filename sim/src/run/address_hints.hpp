#pragma once

// Wrong addresses in a run: names that do not exist, and servers that listen only on the loopback.
// Both look like a system that does not recover. Its memory is bounded.

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/net_sim/world.hpp"
#include "run/failure.hpp"

namespace piccolo::sim {

class AddressHints {
 public:
  // The events of `Observer`.
  void name_unknown(ProcessId process, std::string_view name);
  void listening(ProcessId process, const Endpoint& local);
  void connect_failed(const Endpoint& remote);

  Failure::Section hints(const World& world) const;

 private:
  struct LoopbackListener {
    ProcessId process = 0;
    bool was_missed = false;  // a connect to its port on another address has failed
  };

  std::map<std::string, ProcessId, std::less<>> unknown_names_;
  std::map<std::uint16_t, LoopbackListener> loopback_ports_;
  std::set<std::uint16_t> public_ports_;
};

}  // namespace piccolo::sim
