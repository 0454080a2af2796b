#pragma once

// One iteration with SCAN after the other. Each goes on at whichever node the client uses:
//   scans   it ends, returns every key that existed throughout, and no key that did not exist

#include <cstdint>
#include <set>
#include <string>

#include "piccolo/core/random.hpp"
#include "piccolo/node/store/resp.hpp"
#include "store/workload/workload.hpp"

namespace piccolo::sim {

class KeyScan {
 public:
  explicit KeyScan(StoreWorkload& workload) noexcept : workload_(workload) {}

  // Call it just before the request is sent.
  CommandWords next_request(Draws& draws);
  // The reply to that request, if it arrives. Returns what is wrong, or an empty string.
  std::string take(const store::ReplyValue& reply);

 private:
  StoreWorkload& workload_;
  std::string cursor_ = "0";
  std::string pattern_;
  std::set<std::string> cursors_;
  std::set<std::string> found_;
  // The last committed entries at its first and its last request.
  raft::Index began_after_ = 0;
  raft::Index asked_after_ = 0;
};

}  // namespace piccolo::sim
