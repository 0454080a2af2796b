#pragma once

// Requests that a client sends together, as arrays or as lines of words.

#include <cstddef>
#include <string>
#include <vector>

#include "piccolo/core/random.hpp"
#include "store/workload/session_model.hpp"
#include "store/workload/workload.hpp"

namespace piccolo::sim {

class Pipeline {
 public:
  struct Request {
    CommandWords words;
    int protocol = 2;
    SentWrite* write = nullptr;    // null: not a write, or one that the session refuses
    std::string reply = {};        // its beginning, if it does not depend on the data
    Transaction transaction = {};  // of EXEC; WATCH has its `watch`
  };

  // All three must outlive it.
  Pipeline(StoreWorkload& workload, SessionModel& session, Draws& draws) noexcept
      : workload_(workload), session_(session), draws_(draws) {}

  // Any requests, in any state of the session.
  void add_mixture();
  void add_read(CommandWords words);
  // These log in first.
  void add_command(CommandWords words);  // adds nothing if another write has had its bytes
  void add_reads();
  void add_set(std::size_t bytes);
  void add_reads_of_all_keys();

  const std::vector<Request>& requests() const noexcept { return requests_; }
  const std::string& bytes() const noexcept { return bytes_; }

 private:
  void log_in();
  void add_known(KnownRequest request);
  bool add_write(const CommandWords& words);
  void add_random_write();
  void add_watch();
  void add_transaction();
  void add_transaction_step();
  CommandWords in_any_case(CommandWords words);
  void encode(const CommandWords& words);

  StoreWorkload& workload_;
  SessionModel& session_;
  Draws& draws_;
  std::vector<Request> requests_;
  std::string bytes_;
};

}  // namespace piccolo::sim
