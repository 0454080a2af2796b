// A transaction that meets a limit of the store has no effect.

#include <cstdint>
#include <string>
#include <string_view>

#include "catch.hpp"
#include "current_keyspace.hpp"
#include "keyspace/draft.hpp"

namespace transaction_test {

using namespace piccolo::store;
using piccolo::test::CurrentKeyspace;

struct Reports final : KeyspaceListener {
  void changed(std::string_view event, std::string_view key) override {
    text.append(event).append(" ").append(key).append(";");
  }
  void flushed() override { text += "flushed;"; }
  void replaced() override {}
  void published(std::string_view channel, std::string_view message) override {
    changed(channel, message);
  }
  std::string text;
};

std::string repeated(const std::string& text, int times) {
  std::string all;
  for (; times > 0; --times) all += text;
  return all;
}

constexpr auto request = CurrentKeyspace::request;

const std::string writes = request({"INCR", "count"}) + request({"APPEND", "large", "x"}) +
                           request({"PUBLISH", "news", "hello"}) + request({"DEL", "lock"});

void prepare(CurrentKeyspace& store) {
  store.ask({"SET", "lock", "me", "PX", "100"});
  store.ask({"SET", "large", std::string(1 << 20, 'v')});
  store.ask({"HSET", "hash", "f", std::string(1'000'000, 'v')});
}

TEST_CASE("a transaction that meets any limit changes nothing, and tells no subscriber") {
  for (const auto& [limit, requests] : {
           std::pair("limit of work", repeated(request({"COPY", "large", "b", "REPLACE"}), 600)),
           std::pair("limit of work",
                     request({"ZADD", "z", "1", std::string(900'000, 'n')}) +
                         repeated(request({"ZINTERSTORE", "d", "3", "z", "z", "none"}), 400)),
           std::pair("at most 1 MiB", request({"HSET", "hash", "g", std::string(99'000, 'v')})),
           std::pair("maximum allowed size",
                     request({"FLUSHALL"}) + request({"SETRANGE", "s", "17000000", "x"})),
           std::pair("exceed 32 MiB", repeated(request({"GET", "large"}), 40)),
           std::pair("exceed 32 MiB", repeated(request({"HVALS", "hash"}), 40)),
           std::pair("the script exceeded", request({"EVAL", "while true do end", "0"})),
       }) {
    CAPTURE(limit);
    CurrentKeyspace leader(1);
    CurrentKeyspace follower(2);
    prepare(leader);
    prepare(follower);
    Reports reports;
    leader.data.set_listener(&reports);
    const std::uint64_t digest = leader.data.digest();
    const std::string transaction =
        request({"_EXEC", "0", std::string(writes).append(requests).append(writes)});
    const std::string reply = leader.execute(transaction);
    follower.data.execute(transaction);
    CHECK(reply.starts_with("-EXECABORT Transaction discarded because of: ERR "));
    CHECK(reply.contains(limit));
    CHECK(leader.data.digest() == digest);
    CHECK(follower.data.digest() == digest);
    CHECK(follower.data.work() == leader.data.work());
    CHECK(reports.text.empty());
  }
}

TEST_CASE("a transaction that only reads ends at its first reply that is too long") {
  CurrentKeyspace store;
  prepare(store);
  CHECK(store.ask({"_EXECRO", "0", repeated(request({"GET", "large"}), 40)})
            .starts_with("-EXECABORT Transaction discarded because of: ERR too many long values"));
}

TEST_CASE("the work of a transaction with a script makes its draft long") {
  CurrentKeyspace store;
  prepare(store);
  ScriptHost host;
  Keyspace::Draft draft(store.data, {}, host);
  std::string text;
  Reply replies(text);
  const std::string copies = repeated(request({"COPY", "large", "b", "REPLACE"}), 8);
  draft.execute(request({"_EXEC", "0", copies + request({"EVAL", "return 1", "0"})}), replies);
  CHECK(draft.is_long());
}

TEST_CASE("a transaction that runs into the quota changes nothing") {
  CurrentKeyspace store;
  prepare(store);
  store.data.apply({.quota_bytes = 3 << 20, .request_bytes = 1 << 20});
  std::string copies;
  for (int copy = 0; copy < 9; ++copy) copies += request({"COPY", "large", std::to_string(copy)});
  CHECK(store.ask({"_EXEC", "0", copies})
            .starts_with("-EXECABORT Transaction discarded because of: OOM"));
  CHECK(store.data.size() == 3);
}

TEST_CASE("an error of Redis does not undo a transaction, whose changes are reported in order") {
  CurrentKeyspace store;
  prepare(store);
  Reports reports;
  store.data.set_listener(&reports);
  const std::string rest =
      request({"INCR", "hash"}) + request({"FLUSHALL"}) + request({"SET", "a", "1"});
  CHECK(store.ask({"_EXEC", "0", writes + rest}).contains("\r\n-WRONGTYPE"));
  CHECK(reports.text == "incrby count;append large;news hello;del lock;flushed;set a;");
  CHECK(store.data.size() == 1);
}

TEST_CASE("a draft undoes the transactions in it, and logs no writes of a discarded one") {
  CurrentKeyspace store;
  prepare(store);
  const std::uint64_t digest = store.data.digest();
  {
    ScriptHost host;
    Keyspace::Draft draft(store.data, {}, host);
    draft.pass(request({"HSET", "hash", "g", "1"}));
    draft.pass(request(
        {"_EXEC", "0", writes + request({"HDEL", "hash", "f"}) + request({"FLUSHALL"}) + writes}));
    draft.pass(request({"_EXEC", "0", request({"FLUSHALL"}) + writes}));
    std::string text;
    Reply replies(text);
    const std::string endless = request({"EVAL", "while true do end", "0"});
    const std::string logged = draft.execute(
        request({"_EXEC", "0", writes + endless}) + request({"SET", "a", "1"}), replies);
    CHECK(text.starts_with("-EXECABORT"));
    CHECK(logged == request({"_EFFECTS", "", ""}) + request({"SET", "a", "1"}));
  }
  CHECK(store.data.digest() == digest);
  CHECK(store.ask({"HKEYS", "hash"}) == "*1\r\n$1\r\nf\r\n");
}

}  // namespace transaction_test
