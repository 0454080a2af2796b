// A client of the bank: `bank_pay HOST:PORT...` pays the rent, with the certificates in tls/.
// It exits with 0 if the rent was paid, with 1 if it was not, and with 3 if that is unknown.

#include <iostream>

#include "bank.hpp"
#include "piccolo/real.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

namespace {

Task<void> pay(Env& env, std::vector<HostPort> members, int& exit_code) {
  replication::ClientOptions options;
  options.identity = tls::read_identity("tls/ca.crt", "tls/client-app.crt", "tls/client-app.key");
  replication::Client<Bank> bank(env, members, options);
  Scope scope(env.executor);
  scope.spawn(bank.run());  // keeps the connections open

  const replication::Proposal rent(Transfer{0, 1, 250});
  Result<bool> paid = co_await bank.submit(rent, 5s);
  if (!paid && replication::may_have_been_executed(paid.error()))
    paid = co_await bank.settle(rent, 30s);

  if (paid) {
    env.log.info("The bank has replied {}", *paid);
    if (*paid) exit_code = 0;
  } else if (replication::may_have_been_executed(paid.error())) {
    env.log.error("Do not pay again, as the rent may be paid: {}", format_error(paid.error()));
    exit_code = 3;
  } else {
    env.log.error("Nothing was paid: {}", format_error(paid.error()));
  }
  co_await bank.close_session(1s);  // lets the group forget this client now
  scope.cancel();
  co_await scope.join();
}

}  // namespace

int main(int argc, char** argv) try {
  std::vector<HostPort> members;
  for (const char* const word : std::span(argv + 1, argv + argc)) {
    const Result<HostPort> member = HostPort::parse(word);
    if (!member) throw std::invalid_argument("give each member as HOST:PORT");
    members.push_back(*member);
  }
  RealWorld world({.name = "pay"});
  int exit_code = 1;
  world.start(0, [&](Env& env) { return pay(env, members, exit_code); });
  world.run();
  return exit_code;
} catch (const std::exception& error) {
  std::cerr << "bank_pay: " << error.what() << '\n';
  return 1;
}
