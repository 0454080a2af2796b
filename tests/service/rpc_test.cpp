// Calls between a peer and a server that both follow the protocol.

#include <future>

#include "rpc_pair.hpp"

namespace piccolo::service_test::calls {

struct Fail {
  static constexpr std::string_view name = "Fail";
  using Reply = int;
  std::size_t which = 0;
  auto fields() { return std::tie(which); }
};
template <class R>
struct OtherEcho {
  static constexpr std::string_view name = "Echo";
  using Reply = R;
  std::conditional_t<std::is_same_v<R, int>, std::string, int> field{};
  auto fields() { return std::tie(field); }
};

template <class Request>
Request request_of(std::size_t number) {
  return {number};
}

BOTH_WORLDS("a slow request delays no other, and messages up to the limit arrive") {
  RpcPair pair(env);
  std::string results;
  Scope calls(env.executor);
  calls.spawn(pair.call_block(&results));
  co_await pair.until_blocked(1);
  CHECK(pair.peer.is_connected());
  constexpr std::size_t longest = (std::size_t{1} << 20U) - 6;
  for (const std::size_t size : {std::size_t{0}, std::size_t{4096}, longest}) {
    const std::string reply = co_await pair.echo(std::string(size, 'a'));
    CHECK((reply == std::string(size, 'a')));
  }
  const std::string refused = co_await pair.echo(std::string(longest + 1, 'a'));
  CHECK(refused == "request_too_long");
  const auto reply = co_await pair.peer.call(request_of<Fill>(2 * longest), 1h);
  CHECK(outcome(reply) == "reply_too_long");
  pair.release.set();
  co_await calls.join();
  CHECK(results == "ok ");
  co_await pair.finish();
}

BOTH_WORLDS("a timeout, a cancellation and a lost caller each cancel the handler") {
  RpcPair pair(env);
  co_await pair.echo();
  std::string results;
  co_await pair.call_block(&results, 30ms);
  co_await pair.echo();
  co_await pair.until_blocked(0);
  for (const bool loses_caller : {false, true}) {
    Scope calls(env.executor);
    calls.spawn(pair.call_block(&results));
    co_await pair.until_blocked(1);
    (loses_caller ? pair.peers : calls).cancel();
    co_await calls.join();
    co_await pair.until_blocked(0);
  }
  co_await pair.call_block(&results);
  CHECK(results == "timed_out operation_canceled connection_reset not_connected ");
  co_await pair.finish();
}

Result<int> fail_as_asked(Fail request) {
  const std::array<std::error_code, 6> errors{
      std::make_error_code(std::errc::permission_denied),  Errc::damaged_data,
      std::make_error_code(std::errc::not_connected),      rpc::Error::overloaded,
      std::make_error_code(std::errc::operation_canceled), std::future_errc::no_state};
  return failure(errors.at(request.which));
}

BOTH_WORLDS("an error says whether the request may have been executed") {
  RpcPair pair(env);
  const auto unknown = co_await pair.peer.insist(Fail(), 1h);
  CHECK(outcome(unknown) == "unknown_request");
  CHECK(!rpc::may_have_been_executed(unknown.error()));
  CHECK(pair.log.text.contains("warn: Request \"Fail\" from"));
  const OtherEcho<std::string> other_request;
  const auto bad = co_await pair.peer.call(other_request, 1h);
  CHECK(outcome(bad) == "bad_request");
  CHECK(!rpc::may_have_been_executed(bad.error()));
  const OtherEcho<int> other_reply;
  const auto unreadable = co_await pair.peer.call(other_reply, 1h);
  CHECK(outcome(unreadable) == "bad_reply");
  CHECK(rpc::may_have_been_executed(unreadable.error()));
  pair.server.on<Fail>(&fail_as_asked);
  CHECK_THROWS_AS(pair.server.on<Fail>(&fail_as_asked), std::invalid_argument);
  std::string results;
  for (std::size_t which = 0; which <= 6; ++which) {  // the last throws
    const auto reply = co_await pair.peer.call(request_of<Fail>(which), 1h);
    results += outcome(reply) + " ";
    CHECK(rpc::may_have_been_executed(reply.error()));
  }
  CHECK(results ==
        "permission_denied damaged_data handler_failed handler_failed handler_failed "
        "handler_failed handler_failed ");
  CHECK(pair.log.exceptions == 1);
  CHECK(pair.log.failed_task == "Request \"Fail\"");
  CHECK(!pair.log.text.contains("Lost the connection"));
  co_await pair.finish();
}

BOTH_WORLDS("a server that stops answers its open requests, and takes no new ones") {
  RpcPair pair(env);
  std::string results;
  Scope calls(env.executor);
  calls.spawn(pair.call_block(&results));
  co_await pair.until_blocked(1);
  pair.servers.cancel();
  while (pair.peer.is_connected()) co_await env.clock.sleep_for(1ms);
  co_await pair.call_block(&results, 10ms);
  pair.release.set();
  co_await calls.join();
  CHECK(results == "not_connected ok ");
  co_await pair.servers.join();  // long before its grace of an hour
  co_await pair.finish();
}

BOTH_WORLDS("a server cancels the requests that outlast its grace") {
  RpcPair pair(env, {}, 10ms);
  std::string results;
  Scope calls(env.executor);
  calls.spawn(pair.call_block(&results));
  co_await pair.until_blocked(1);
  co_await cancel_and_join(pair.servers);
  co_await calls.join();
  CHECK(results == "connection_reset ");
  CHECK(pair.blocked == 0);
  CHECK(pair.log.text.contains("Canceling 1 requests"));
  co_await pair.finish();
}

Task<void> serve_later(RpcPair* pair) {
  co_await pair->log.until_logged("Cannot connect to");
  co_await pair->server.run(pair->local, 1s);
}

BOTH_WORLDS("insist outlasts a restart of the server") {
  RpcPair pair(env);
  co_await pair.echo();
  co_await cancel_and_join(pair.servers);
  Scope again(env.executor);
  again.spawn(serve_later(&pair));
  const auto reply = co_await pair.peer.insist(request_of<Fill>(2), 50ms);
  CHECK(reply == "xx");
  co_await cancel_and_join(again);
  co_await pair.finish();
}

BOTH_WORLDS("calls wait at the limit of their connection, and fail at `requests_max`") {
  RpcPair waits(env, {.requests_per_connection_max = 2});
  std::string results;
  Scope calls(env.executor);
  for (int each = 0; each < 5; ++each) calls.spawn(waits.call_block(&results));
  co_await waits.until_blocked(2);
  co_await waits.call_block(&results, 10ms);
  CHECK(waits.server.open_requests() == 2);
  co_await waits.finish();
  co_await calls.join();
  CHECK(results.starts_with("not_connected "));
  RpcPair pair(env, {.requests_max = 2});
  results.clear();
  for (int each = 0; each < 2; ++each) calls.spawn(pair.call_block(&results));
  co_await pair.until_blocked(2);
  co_await pair.call_block(&results);
  pair.release.set();
  co_await calls.join();
  CHECK(results == "overloaded ok ok ");
  co_await pair.finish();
}

BOTH_WORLDS("a call that would exceed a chosen `memory_bytes_max` is refused, as in 0.4.0") {
  RpcPair pair(env, {.message_bytes_max = 1000, .memory_bytes_max = 4000});
  std::string results;
  Scope calls(env.executor);
  for (int each = 0; each < 2; ++each) calls.spawn(pair.call_block(&results, 1h, 900));
  co_await pair.until_blocked(2);
  co_await pair.call_block(&results, 1h, 900);
  pair.release.set();
  co_await calls.join();
  CHECK(results == "overloaded ok ok ");
  co_await pair.finish();
}

template <class Row>
struct Batch {
  static constexpr std::string_view name = "Batch";
  using Reply = std::size_t;
  std::vector<Row> rows;
  auto fields() { return std::tie(rows); }
};

BOTH_WORLDS("the decoded size of a request counts") {
  RpcPair pair(env, {.message_bytes_max = 10'000, .memory_bytes_max = 40'000});
  using Wide = Batch<std::array<std::uint64_t, 16>>;
  pair.server.on<Wide>([&pair](const Wide&) { return pair.server.memory_bytes(); });
  Batch<std::tuple<>> request;
  request.rows.resize(200);
  auto counted = co_await pair.peer.call(request, 1h);
  CHECK(counted.value() >= 200 * 128UZ);
  request.rows.resize(400);
  counted = co_await pair.peer.call(request, 1h);
  CHECK(outcome(counted) == "bad_request");
  CHECK(pair.log.text.contains("it decodes to more than `memory_bytes_max`"));
  co_await pair.finish();
}

BOTH_WORLDS("a thousand calls at once all get their replies") {
  RpcPair pair(env, {.requests_per_connection_max = 7});
  pair.release.set();
  std::string results;
  Scope calls(env.executor);
  for (int each = 0; each < 1000; ++each) calls.spawn(pair.call_block(&results));
  co_await calls.join();
  CHECK(results.size() == 3000);
  co_await pair.finish();
}

BOTH_WORLDS("misuse of a peer or of options names the cure") {
  Watched watched(env);
  rpc::Peer idle(watched.env, HostPort("127.0.0.1", 1));
  const auto reply = co_await idle.call(Fill(), 1ms);
  CHECK(outcome(reply) == "not_connected");
  CHECK(watched.text.contains("spawn `run()`"));
  CHECK_THROWS_WITH(rpc::Server(env, nullptr, {.silence_timeout = 1ms}),
                    "rpc::Options: `silence_timeout` must be from 100 ms to one day");
  CHECK_THROWS_AS(rpc::Server(env, nullptr, {.memory_bytes_max = 1}), std::invalid_argument);
}

}  // namespace piccolo::service_test::calls
