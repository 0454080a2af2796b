// What members tell the clients of Sentinel and Cluster.

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "piccolo/core/with_timeout.hpp"
#include "store/admin/inspection.hpp"

namespace piccolo::sim {

// On a new connection, after the login. Missing replies are null.
Task<std::vector<store::ReplyValue>> StoreInspection::ask(StoreConnection* connection,
                                                          std::size_t node, std::string requests,
                                                          std::size_t count) {
  const StoreService& service = store_.clients.service;
  std::string all;
  store::append_request(all, {"AUTH", "default", service.password});
  all += requests;
  std::vector<store::ReplyValue> replies;
  Result<void> done = co_await connection->open(service.nodes[node], request_timeout);
  if (done)
    done = co_await connection->exchange(std::move(all), count + 1, request_timeout, &replies);
  require(done.has_value(), fmt::format("n{} does not answer a discovery command", node + 1));
  replies.resize(count + 1);
  replies.erase(replies.begin());
  co_return replies;
}

Task<void> StoreInspection::expect_master(std::size_t node, bool has_one) {
  StoreConnection connection(env_);
  std::string requests = "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster\r\nCLUSTER SLOTS\r\n";
  const std::vector<store::ReplyValue> replies =
      co_await ask(&connection, node, std::move(requests), 2);
  const std::vector<store::ReplyValue>& address = replies[0].items;
  const std::vector<store::ReplyValue>& ranges = replies[1].items;
  if (!has_one) {
    co_return require(address.empty() && ranges.empty(),
                      "a member without a leader names a master");
  }
  const Endpoint master = store_.clients.service.nodes[leader()];
  require(address.size() == 2 && address[0].text == master.address.to_string() &&
              address[1].text == std::to_string(master.port),
          fmt::format("SENTINEL on n{} does not name the leader", node + 1));
  require(ranges.size() == 1 && ranges[0].items.size() > 2 &&
              ranges[0].items[2].items.at(0).text == master.address.to_string(),
          fmt::format("CLUSTER SLOTS on n{} does not name the leader", node + 1));
}

Task<void> StoreInspection::discover_over_failover() {
  for (std::size_t node = 0; node < nodes_; ++node) co_await expect_master(node, true);
  const std::size_t watcher = follower();
  const std::size_t old = leader();
  StoreConnection events(env_);
  std::string request = "SUBSCRIBE +switch-master\r\n";
  co_await ask(&events, watcher, std::move(request), 1);
  store_.machines.kill(old);
  Task<Result<std::string>> next = events.next_reply();
  const Result<std::string> event = co_await with_timeout(env_.clock, change_time, std::move(next));
  const auto address_of = [this](std::size_t node) {
    const Endpoint& at = store_.clients.service.nodes[node];
    return fmt::format("{} {}", at.address, at.port);
  };
  require(event.value_or("").ends_with(
              fmt::format("mymaster {} {}\r\n", address_of(old), address_of(leader()))),
          "a subscriber does not get `+switch-master` with the new leader");
  co_await pause(heartbeat / 2);  // until the member has closed its stale connections
  co_await expect_master(watcher, true);
}

}  // namespace piccolo::sim
