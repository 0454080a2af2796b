// Scripts from data version 3 on: their limits, and their effects in the log. scripts_test.py
// compares them with Redis.

#include <fmt/format.h>

#include <array>
#include <random>
#include <string>
#include <vector>

#include "catch.hpp"
#include "current_keyspace.hpp"
#include "keyspace/draft.hpp"
#include "replica/entry_check.hpp"

namespace script_effects_test {

using namespace piccolo;
using namespace piccolo::store;
using test::CurrentKeyspace;

struct Events final : KeyspaceListener {
  void changed(std::string_view event, std::string_view key) override {
    text += fmt::format("{} {};", event, key);
  }
  void flushed() override { text += "flush;"; }
  void replaced() override {}
  void published(std::string_view channel, std::string_view) override {
    text += fmt::format("publish {};", channel);
  }
  std::string text;
};

struct SmallHost final : ScriptHost {
  SmallHost() {
    limits = {
        .steps = 300'000, .memory_bytes = 1 << 20, .write_bytes = 100'000, .write_work = 400'000};
  }
};

struct Drafted {
  std::string entry;  // empty if nothing has changed
  std::string replies;
};

// As the leader does it. The data must stay as it is.
Drafted draft(Keyspace& leader, const std::string& requests, ScriptHost& host,
              const EntryHeader& header = {}) {
  const std::uint64_t digest = leader.digest();
  const std::array sizes{leader.size(), leader.used_bytes(), leader.keys_with_deadline()};
  Drafted result;
  {
    Keyspace::Draft tentative(leader, header, host);
    Reply replies(result.replies);
    const std::string logged = tentative.execute(requests, replies);
    if (!logged.empty() || tentative.has_expired_keys()) append_entry_header(result.entry, header);
    result.entry += logged;
  }
  REQUIRE(leader.digest() == digest);
  REQUIRE(sizes == std::array{leader.size(), leader.used_bytes(), leader.keys_with_deadline()});
  return result;
}

std::string script(std::string_view text) { return CurrentKeyspace::request({"EVAL", text, "0"}); }

TEST_CASE("a script that meets a limit has no effect, and tells no subscriber") {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"while true do pcall(function() while true do end end) end", "300000 steps"},
      {"string.rep('a', 40):find(string.rep('a*', 20) .. 'b')", "300000 steps"},
      {"local s = 'x' while true do pcall(function() s = s .. s end) end", "1 MiB of memory"},
      {"pcall(string.rep, 'x', 2e6)", "1 MiB of memory"},
      {"local s, t = ('x'):rep(1e4), {} for i = 1, 99 do t[i] = s end table.concat(t)",
       "1 MiB of memory"},
      {"local s, t = ('x'):rep(1e4), {} for i = 1, 99 do t[i] = s end return t", "1 MiB of memory"},
      {"local s = ('x'):rep(1e4) local function f() return ('ab'):gsub('.', function(c) return c "
       "== 'a' and s or f() end) end f()",
       "1 MiB of memory"},
      {"redis.pcall('set', 'long', ('x'):rep(2e5))", "MiB of writes"},
      {"redis.pcall('setrange', 'long', 2e5, 'x')", "MiB of writes"},
      {"for i = 1, 1000 do redis.pcall('incr', 'n') end", "work for its writes"},
      {"redis.pcall('setrange', 'long', 2^25, 'x')", "maximum allowed size"},
      {"local t = {} t[1] = t return t", "100 levels"},
      {"pcall(string.match, ('a'):rep(300), ('a?'):rep(300))", "-ERR pattern too complex"},
      {"redis.pcall('zunionstore', 'd', 17, ('x'):rep(17):byte(1, 17))", "at most 16 input keys"},
  };
  for (const auto& [ending, limit] : cases) {
    CurrentKeyspace store;
    store.ask({"MSET", "a", "1", "b", "2"});
    store.ask({"PEXPIRE", "b", "100"});
    SmallHost host;
    const std::string text =
        "redis.call('incr', 'a') redis.call('publish', 'c', 1) redis.call('flushall') " + ending;
    store.ask({"SCRIPT", "LOAD", text});
    Events events;
    store.data.set_listener(&events);
    const Drafted drafted = draft(store.data, script(text), host);
    CAPTURE(ending, drafted.replies);
    CHECK(drafted.replies.contains(limit));
    CHECK(drafted.replies.contains("has had no effect"));
    CHECK(drafted.entry.empty());
    CHECK(events.text.empty());
  }
}

TEST_CASE("a command that is too long undoes its script") {
  CurrentKeyspace store;
  CHECK(store.eval("redis.call('set', 'a', 1) local s = ('x'):rep(9e6) redis.pcall('del', s, s)")
            .starts_with("-ERR the command exceeds the limit of 16 MiB. The script has had no"));
  CHECK(store.data.size() == 0);
}

TEST_CASE("a script's time is limited, and its host can end it") {
  struct SlowHost final : ScriptHost {
    bool keep_running(std::uint64_t) override { return ++calls != last_call; }
    Duration running_time() const noexcept override {
      return calls * std::chrono::milliseconds(100);
    }
    int calls = 0;
    int last_call = 0;
  } host;
  host.limits.time = std::chrono::seconds(2);
  CurrentKeyspace store;
  const std::string endless = script("while true do pcall(function() while true do end end) end");
  const std::string replies = draft(store.data, endless + endless, host).replies;
  CHECK(replies.starts_with("-ERR the script exceeded the limit of 2s"));
  CHECK(replies.contains("\r\n-BUSY "));
  host.calls = 0;
  host.last_call = 3;
  draft(store.data, endless, host);
  CHECK(host.calls < 6);
}

TEST_CASE("a canceled draft also ends a transaction without scripts") {
  struct CanceledHost final : ScriptHost {
    bool keep_running(std::uint64_t) override { return false; }
  } host;
  CurrentKeyspace store;
  Keyspace::Draft canceled(store.data, {}, host);
  canceled.pass(CurrentKeyspace::request({"_EXEC", "0", CurrentKeyspace::request({"INCR", "a"})}));
  CHECK(store.data.size() == 0);
}

TEST_CASE("after a script's own error, the log has its earlier writes, and not the script") {
  CurrentKeyspace leader(1);
  CurrentKeyspace follower(2);
  ScriptHost host;
  const std::string text =
      "redis.call('set', 'a', math.random(9)) redis.call('del', 'missing') error('halfway')";
  for (CurrentKeyspace* const each : {&leader, &follower}) each->ask({"SCRIPT", "LOAD", text});
  const Drafted drafted = draft(leader.data, script(text), host);
  CHECK(drafted.replies.contains("halfway"));
  CHECK_FALSE(drafted.entry.contains("halfway"));
  CHECK_FALSE(drafted.entry.contains("missing"));
  CHECK(unknown_in_command_entry(drafted.entry, newest_data_version).empty());
  Events events;
  follower.data.set_listener(&events);
  follower.data.execute(drafted.entry);
  CHECK(events.text == "set a;");

  std::string with_script;
  append_entry_header(with_script, {});
  CHECK(unknown_in_command_entry(with_script + script(text), newest_data_version) ==
        "a script instead of its effects");
}

TEST_CASE("a script that only reads needs no entry, once it is cached") {
  CurrentKeyspace store;
  ScriptHost host;
  store.ask({"SET", "lock", "mine", "PX", "100"});
  const std::string attempt = script("return redis.call('set', 'lock', 'yours', 'nx')");
  store.data.execute(draft(store.data, attempt, host).entry);
  CHECK(draft(store.data, attempt, host, {.elapsed_ms = 100}).entry.empty());
  CHECK(draft(store.data, attempt, host, {.elapsed_ms = 101}).replies == "+OK\r\n");
}

std::string random_call(std::mt19937& random) {
  constexpr std::array forms{"'set', {0}, {1}",
                             "'set', {0}, {1}, 'px', {1}",
                             "'del', {0}",
                             "'append', {0}, ('x'):rep({1} * 300)",
                             "'setrange', {0}, {1}, 'y'",
                             "'pexpire', {0}, {1}",
                             "'rename', {0}, 'k1'",
                             "'hincrby', {0}, {1}, 1",
                             "'zadd', {0}, {1}, {1}",
                             "'zpopmin', {0}",
                             "'fence', {0}",
                             "'dbsize'",
                             "'copy', {0}, 'k2', 'replace'",
                             "'publish', {0}, 1"};
  if (random() % 40 == 0) return "redis.call('flushall')";
  const std::string key = fmt::format("'k{}'", random() % 6);
  const char* const form = forms.at(random() % forms.size());
  return fmt::format("redis.pcall({})", fmt::format(fmt::runtime(form), key, 1 + random() % 20));
}

TEST_CASE(
    "the effects of random scripts give the data, replies and events of the scripts themselves") {
  std::mt19937 random(1);  // NOLINT(*-random-generator-seed): the test must be repeatable
  CurrentKeyspace leader(1);
  CurrentKeyspace direct(2);
  Events logged_events;
  Events direct_events;
  leader.data.set_listener(&logged_events);
  direct.data.set_listener(&direct_events);
  ScriptHost host;
  CurrentKeyspace copy(3);
  for (int round = 0; round < 300; ++round) {
    std::string requests;
    for (auto scripts = 1 + random() % 3; scripts > 0; --scripts) {
      std::string text = "return {";
      for (auto calls = random() % 6; calls > 0; --calls) text += random_call(random) + ",";
      const std::string request = script(text + "}");
      requests += random() % 3 != 0
                      ? request
                      : CurrentKeyspace::request(
                            {"_EXEC", "0", CurrentKeyspace::request({"INCR", "n"}) + request});
    }
    // A snapshot that began earlier must not see anything tentative.
    const std::uint64_t digest = leader.data.digest();
    leader.data.begin_snapshot();
    const EntryHeader header{.elapsed_ms = static_cast<std::int64_t>(random() % 5)};
    const Drafted drafted = draft(leader.data, requests, host, header);
    copy.data.clear();
    for (std::string slice; leader.data.next_slice(slice); slice.clear())
      REQUIRE(copy.data.restore(slice));
    REQUIRE(copy.data.digest() == digest);

    if (drafted.entry.empty()) leader.data.apply(header);
    leader.data.execute(drafted.entry);
    direct.data.apply(header);
    REQUIRE(drafted.replies == direct.execute(requests));
    REQUIRE(leader.data.digest() == direct.data.digest());
    REQUIRE(std::exchange(logged_events.text, "") == std::exchange(direct_events.text, ""));
  }
}

TEST_CASE("the limits leave room for the scripts that people have") {
  CurrentKeyspace store;
  CHECK(store.eval("for i = 1, 3e4 do redis.call('set', 'cache:' .. i, 1) end return 1") ==
        ":1\r\n");
  CHECK(store.eval(
            "for _, key in ipairs(redis.call('keys', 'cache:*')) do redis.call('del', key) end "
            "return redis.call('dbsize')") == ":0\r\n");
  // Lua hashes only a sample of a string.
  CHECK(store.eval("for i = 1, 3000 do redis.call('set', i, ('v'):rep(500) .. 1e5 + i .. "
                   "('v'):rep(500)) end "
                   "local n = 0 for i = 1, 3000 do n = n + #redis.call('get', i) end return n") ==
        ":3018000\r\n");
  // More garbage than memory.
  CHECK(store.eval("local s = ('x'):rep(1e4) for i = 1, 1e4 do local t = s .. i end return 1") ==
        ":1\r\n");
  const std::string value(15 << 20, 'v');
  CHECK(store.ask({"EVAL", "return redis.call('set', 'k', ARGV[1])", "0", value}) == "+OK\r\n");
  CHECK(store.eval("return redis.call('get', 'k')").size() > value.size());
}

TEST_CASE("no script changes what the next one sees") {
  CurrentKeyspace store;
  for (const char* const text :
       {"x = 1", "redis.call = 1", "struct.pack = 1", "rawset(_G, 'x', 1)", "setmetatable(_G, {})",
        "getmetatable('').__index = {}", "table.insert(math, 1)", "table.insert(_G, 1, 1)"}) {
    CAPTURE(text);
    CHECK(store.eval(text).contains("Attempt to modify a readonly table"));
  }
  store.ask({"EVAL", "redis.setresp(3) math.randomseed(1) KEYS.x = 1 ARGV[2] = 1", "1", "key",
             "argument"});
  CHECK(store.eval("return {#KEYS, #ARGV, type(KEYS.x), true}") ==
        "*4\r\n:0\r\n:0\r\n$3\r\nnil\r\n:1\r\n");
}

TEST_CASE("an unknown command in a script is named") {
  CHECK(CurrentKeyspace()
            .eval("redis.call('LPUSH', 'a', 1)")
            .starts_with("-ERR Unknown Redis command called from script: 'LPUSH' "));
}

TEST_CASE("the quota does not cut a script in two") {
  CurrentKeyspace store;
  store.ask({"MSET", "a", "1", "b", "1"});
  store.data.apply({.quota_bytes = 1});
  CHECK(store.eval("redis.call('del', 'a') redis.pcall('set', 'c', 1)").starts_with("-OOM"));
  CHECK(store.ask({"EXISTS", "a"}) == ":1\r\n");
  CHECK(store.eval("redis.pcall('set', 'c', 1) return redis.call('del', 'a')") == ":1\r\n");
}

TEST_CASE("only a script with `allow-oom` adds data above the quota") {
  CurrentKeyspace store;
  store.ask({"SET", "a", "1"});
  store.data.apply({.quota_bytes = 1});
  CHECK(store.eval("return redis.call('set', 'b', 1)").starts_with("-OOM"));
  CHECK(store.eval("#!lua flags=allow-oom\nreturn redis.call('set', 'b', 1)") == "+OK\r\n");
  CHECK(store.ask({"SET", "c", "1"}).starts_with("-OOM"));
}

}  // namespace script_effects_test
