#pragma once

// The mailboxes, sockets and other things that the leaves of a plan use, with a record of the
// values that have gone into each and have come out of it.

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "bridged.hpp"
#include "piccolo/piccolo.hpp"
#include "piccolo/rpc.hpp"
#include "piccolo/tls.hpp"
#include "plan.hpp"

namespace piccolo::differential {

struct Echo {  // a stream
  static constexpr std::string_view name = "Echo";
  using ClientMessage = int;
  using ServerMessage = int;
  auto fields() { return std::tie(); }
};

// What a leaf returns. A lock is held for as long as a copy exists.
using Held = std::shared_ptr<Semaphore::Permit>;

class Subjects {
 public:
  Subjects(Env& env, Draws& draws) : env_(env), draws_(draws) {}

  // Only opens what the plan uses.
  Task<void> open(const Plan& plan);
  Task<Result<Held>> call(Form form, Subject subject);
  // Returns a line for each subject that has lost or gained something, or is still locked.
  Task<std::vector<std::string>> close(const Plan& plan);

  // Short enough to meet the other operations, and often equal to their times.
  Duration some_time();

 private:
  struct Pipe {
    Stream out;
    Stream in;
  };
  struct Ledger {
    std::multiset<int> given;
    std::multiset<int> taken;
  };

  Task<Pipe> open_pipe();
  Task<void> open_tls();
  Task<Result<void>> give(Subject subject, int value);
  Task<Result<void>> take(Subject subject, bool is_draining);
  Task<Result<void>> use(Form form, Subject subject);
  Task<void> give_last(Subject subject, int value);
  Task<bool> is_balanced(Subject subject);

  Env& env_;
  Draws& draws_;
  const bool is_on_grid_ = draws_.chance(1, 4);
  int values_ = 0;
  std::map<Subject, Ledger> ledgers_;

  Mailbox<int> mailbox_{1};
  Inbox<int> inbox_{1};
  Mutex mutex_;
  Semaphore semaphore_{2};
  ConditionVariable condition_;
  File file_;
  Listener listener_;
  std::vector<Stream> connections_;
  DatagramSocket datagrams_;
  std::optional<tls::Tls> tls_;
  std::map<Subject, Pipe> pipes_;
  std::optional<Bridged> bridged_;
  std::optional<rpc::Server> server_;
  std::optional<rpc::Client> client_;
  std::optional<rpc::ClientStream<Echo>> echo_;
  Scope services_{env_.executor};
};

}  // namespace piccolo::differential
