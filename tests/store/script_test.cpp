// Scripts of data version 2: what they cannot do, and that all members agree on what they do.
// script_effects_test.cpp has later ones.

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "catch.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/entry_header.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "scripts/frozen/limits.hpp"
#include "scripts/sha1.hpp"

namespace script_test {

using namespace piccolo::store;

std::string request_of(std::initializer_list<std::string_view> words) {
  std::string request;
  append_request(request, words);
  return request;
}

std::string replies_to(Keyspace& keyspace, std::string_view requests, int protocol = 2) {
  std::string text;
  Reply replies(text, protocol);
  keyspace.execute(requests, replies);
  return text;
}

std::string ask(Keyspace& keyspace, std::initializer_list<std::string_view> words) {
  return replies_to(keyspace, request_of(words));
}

std::string eval(std::string_view script) {
  Keyspace keyspace(0, replies_bytes_max, 1);
  return ask(keyspace, {"EVAL", script, "0"});
}

std::string entry_of(const std::string& requests) {
  std::string entry;
  append_entry_header(entry, {2, 7, 1'700'000'000'000, 0});
  return entry + requests;
}

void copy_by_snapshot(Keyspace& from, Keyspace& to) {
  to.clear();
  from.begin_snapshot();
  for (std::string slice; from.next_slice(slice); slice.clear()) REQUIRE(to.restore(slice));
}

bool is_cached(Keyspace& keyspace, std::string_view script) {
  return ask(keyspace, {"SCRIPT", "EXISTS", lua::sha1_hex(script)}) == "*1\r\n:1\r\n";
}

void require_error(std::string_view script, std::string_view text) {
  const std::string reply = eval(script).substr(0, 300);
  CAPTURE(script, reply);
  REQUIRE(reply.starts_with('-'));
  REQUIRE(reply.contains(text));
}

constexpr const char* out_of_steps = "the script exceeded the limit of 5000000 steps";
constexpr const char* out_of_memory = "the script exceeded the limit of 64 MiB of memory";

TEST_CASE("a script cannot reach the machine, or load code") {
  for (const char* const name :
       {"os", "io", "debug", "package", "require", "module", "dofile", "loadfile", "load",
        "loadstring", "print", "getfenv", "setfenv", "newproxy", "coroutine"}) {
    require_error(fmt::format("return {}", name), "nonexistent global variable");
  }
  REQUIRE(eval("return {string.dump == nil, ('').dump == nil, math.exp == nil}") ==
          "*3\r\n:1\r\n:1\r\n:1\r\n");
  require_error("\033Lua\x51", "bytecode is not accepted");
}

TEST_CASE("a script leaves nothing behind for the next") {
  for (const char* const script :
       {"x = 1", "redis = 1", "_G.pcall = 1", "redis.call = 1", "string.len = 1", "cjson.null = 1",
        "rawset(_G, 'x', 1)", "setmetatable(_G, {})", "getmetatable(_G).__index = {}",
        "getmetatable('').__index = {}"}) {
    require_error(script, "Attempt to modify a readonly table");
  }
  const char* const look = "return {#math, tostring({}), collectgarbage('count'), true}";
  const std::string before = eval(look);
  REQUIRE(eval("table.insert(math, 1) redis.setresp(3) return #math") == ":1\r\n");
  REQUIRE(eval(look) == before);
}

TEST_CASE("nothing evades the limit of a script's steps") {
  // An empty loop takes most of the steps, so each case shows that its own work is counted.
  const std::string hurry = "for i = 1, 4.9e6 do end ";
  for (const char* const script : {
           "while true do end",
           "local function f() return f() end f()",
           "while true do pcall(function() while true do end end) end",
           "return pcall(function() while true do end end)",
           "return xpcall(function() while true do end end, function() while true do end end)",
           "return xpcall(error, function() while true do end end)",
           "while true do pcall(error) end",
           "string.rep('a', 40):find(string.rep('a*', 20) .. 'b')",
           "string.rep('a', 40):match(string.rep('a-', 20) .. 'b')",
           "for _ in string.rep('(', 2000):gmatch('%b()') do end",
           "string.rep('a', 1000):gsub('', string.rep('b', 1000))",
           "string.rep('a', 2000):gsub('.+', string.rep('%0', 1000))",
           "table.insert({}, -2^31, 1)",
           "local t = {} for i = 1, 5000 do t[i] = -i end table.sort(t)",
           "local t, s = {}, ('a'):rep(1000) for i = 1, 2000 do t[i] = s end table.concat(t)",
           "local t = {} for i = 1, 60 do t = {t, t} end cjson.encode(t)",
           "local t = {} for i = 1, 60 do t = {t, t} end return t",
           "local s = ('a'):rep(5e4) for i = 1, 1e4 do local t = s .. s end",
           "local s = ('a'):rep(5e4) for i = 1, 1e4 do local t = s < s end",
           "local s = 'a' for i = 1, 16 do s = s .. s end for i = 1, 1e4 do local t = s < s end",
           "local s = ('\\0'):rep(1e3) for i = 1, 1e4 do local t = s < s end",
           "local s = ('a'):rep(600) for i = 1000, 1300 do local t = s .. i .. 'same hash' end",
           "local s = ('a'):rep(1e4) for i = 1, 100 do s:upper() end",
           "local s = ('a'):rep(1e4) for i = 1, 100 do redis.sha1hex(s) end",
           "for i = 1, 10 do redis.call('setrange', 'k' .. i, 1e6, 'x') end",
           "for i = 1, 100 do redis.call('flushall') end",
           "for i = 1, 5000 do local s = 1e300 .. 1e300 .. 1e300 .. 1e300 end",
           "local s = '1.' .. ('1'):rep(900) for i = 1, 5000 do local n = s + 1 end",
           "local s = '1.' .. ('1'):rep(900) for i = 1, 5000 do for j = s, 0 do end end",
           "local s = '1.' .. ('1'):rep(900) for i = 1, 2000 do math.floor(s) end",
           "for i = 1, 1e4 do local n = '1e300' + '1e300' end",
           "local function f(...) for i = 1, 2000 do type(...) end end f(unpack({}, 1, 2000))",
           ("local t = {} for i = 1, 90 do t = setmetatable({}, {__index = t}) end "
            "for i = 1, 2e4 do local x = t.x end"),
       }) {
    require_error(hurry + script, out_of_steps);
  }
  std::string long_expression = "local a return a";
  for (int term = 0; term < 2000; ++term) long_expression += " or a";
  require_error(hurry + long_expression, out_of_steps);
  REQUIRE(eval(hurry + "return string.rep('', 2^31 - 1)") == "$0\r\n\r\n");
}

TEST_CASE("the memory, the depth and the reply of a script are limited") {
  require_error("return pcall(string.rep, 'x', 1e12)", out_of_memory);
  require_error("local s = 'x' while true do pcall(function() s = s .. s end) end", out_of_memory);
  require_error("local function f() return 1 + f() end f()", "stack overflow");
  require_error("local function f() ('a'):gsub('a', f) end f()", "stack overflow");
  require_error("('a'):rep(300):find(('a?'):rep(300))", "pattern too complex");
  require_error("return unpack({}, -2^31, 2^31 - 1)", "too many results");
  require_error("return cjson.decode(('['):rep(5000))", "too many nested");
  require_error("local t = {} t[1] = t return t", "a reply can have 100 levels");
  require_error("local s, t = ('x'):rep(1e5), {} for i = 1, 400 do t[i] = s end return t",
                "reply exceeds the limit of 32 MiB");
  require_error("local s = ('x'):rep(9e6) redis.call('mset', s, s)", "limit of 16 MiB");
  require_error(std::string(lua::source_bytes_max + 1, ' '), "limit of 64 KiB");
  require_error("error({})", "ERR unknown error");
  REQUIRE(eval("error(('x'):rep(1e6))").size() < 5000);
}

TEST_CASE("the limits leave room for large scripts") {
  REQUIRE(eval("local n = 0 for i = 1, 1e6 do n = n + 1 end return n") == ":1000000\r\n");
  REQUIRE(eval("for i = 1, 1e4 do redis.call('set', 'key:' .. i, i) end "
               "return #redis.call('keys', '*')") == ":10000\r\n");
  REQUIRE(eval("local t = {} for i = 1, 1e4 do t[i] = 'session:' .. redis.sha1hex(i) end "
               "return #t") == ":10000\r\n");
  Keyspace keyspace;
  const std::string value(15 << 20, 'v');
  REQUIRE(ask(keyspace, {"EVAL", "return redis.call('set', 'k', ARGV[1])", "0", value}) ==
          "+OK\r\n");
  REQUIRE(ask(keyspace, {"EVAL", "return redis.call('get', 'k')", "0"}).size() > value.size());
}

TEST_CASE("the scripts of one entry share a limit") {
  Keyspace leader(1, replies_bytes_max, 1, Keyspace::Upgrade::by_header);
  Keyspace follower(2, replies_bytes_max, 1, Keyspace::Upgrade::by_header);
  const std::string heavy =
      request_of({"EVAL", "redis.call('incr', 'n') table.insert({}, -2^31, 1)", "0"});
  std::string requests;
  for (int count = 0; count < 10; ++count) requests += heavy;
  follower.execute(entry_of(requests));
  // The leader executes an entry in parts, one for each client.
  replies_to(leader, entry_of(""));
  std::string last;
  for (int count = 0; count < 10; ++count) last = replies_to(leader, heavy);
  REQUIRE(last.starts_with("-BUSY"));
  REQUIRE(ask(leader, {"GET", "n"}) == "$1\r\n5\r\n");
  REQUIRE(leader.digest() == follower.digest());

  std::string small;
  for (int count = 0; count < 2000; ++count) small += request_of({"EVAL", "return 1", "0"});
  REQUIRE_FALSE(replies_to(leader, entry_of(small)).contains('-'));
}

// Each stores something that could differ between members.
const std::vector<std::string> revealing_scripts{
    "return tostring({}) .. tostring(pcall) .. tostring(function() end) .. tostring(cjson.null)",
    R"(local t, s = {}, '' for i = 1, 50 do t[{}] = i t['k' .. i] = i t[function() end] = i end
       for _, i in pairs(t) do s = s .. i .. ' ' end return s)",
    "return math.random(1e9) .. ' ' .. math.random()",
    R"(local weak = setmetatable({}, {__mode = 'v'}) for i = 1, 5000 do weak[i] = {} end
       collectgarbage() return #weak .. ' ' .. collectgarbage('count'))",
    "return table.concat(redis.call('keys', '*'), ' ')",
    "return cjson.encode(redis.call('scan', 0, 'count', 5)) .. redis.call('randomkey')",
    "return cjson.encode({redis.call('time'), redis.call('pttl', 'key3')})",
    "return type(redis.call('get', 'missing')) .. #redis.call('mget', 'key1', 'key2', 'key3')[3]",
    "while true do redis.call('incr', 'until the limit') for i = 1, 1e5 do end end",
};

std::string revealing_entry(const std::string& script) {
  const std::string stores = "redis.call('append', 'seen', (function() " + script + " end)())";
  return entry_of(request_of({"EVAL", stores, "0"}));
}

TEST_CASE("a script has the same effect on every member") {
  constexpr auto member = Keyspace::Upgrade::by_header;
  Keyspace leader(1, replies_bytes_max, Keyspace::tables_max, member);
  Keyspace follower(2, replies_bytes_min, 4, member);
  Keyspace restarted(3, replies_bytes_min, 64, member);
  const std::string fill = revealing_entry(
      "for i = 1, 40 do redis.call('set', 'key' .. i, ('v'):rep(3000), 'px', 5000) end return ''");
  replies_to(leader, fill);
  follower.execute(fill);
  for (const std::string& script : revealing_scripts) {
    CAPTURE(script);
    const std::string entry = revealing_entry(script);
    copy_by_snapshot(leader, restarted);
    const std::uint64_t revision = leader.revision();
    replies_to(leader, entry, 3);
    REQUIRE(leader.revision() > revision);
    follower.execute(entry);
    // A new thread has a new interpreter, at another address.
    std::thread([&] { replies_to(restarted, entry, 2); }).join();
    REQUIRE(follower.digest() == leader.digest());
    REQUIRE(restarted.digest() == leader.digest());
  }
}

// If this fails, members of different builds would disagree. Such a change needs a data version.
TEST_CASE("the addresses and the steps of scripts are those of data version 2") {
  REQUIRE(eval("return tostring({})") == "$17\r\ntable: 0x00020310\r\n");
  Keyspace keyspace;
  ask(keyspace, {"EVAL",
                 "for i = 1, 99 do redis.call('set', 'k', i) local t = {('x'):rep(i):find('x+y')} "
                 "table.sort(cjson.decode(cjson.encode({3, bit.bnot(i), 2}))) end "
                 "while true do redis.call('incr', 'n') end",
                 "0"});
  REQUIRE(ask(keyspace, {"GET", "n"}) == "$5\r\n22939\r\n");
}

TEST_CASE("later commands are unknown to scripts of data version 2") {
  for (const Command& command : all_commands()) {
    if (command.version <= 2) continue;
    require_error(fmt::format("redis.call('{}')", command.name),
                  "ERR Unknown Redis command called from script script");
  }
  require_error("return struct", "nonexistent global variable");
}

TEST_CASE("math.random differs between scripts that follow a change") {
  Keyspace keyspace;
  const char* const draw = "redis.call('incr', 'n') return math.random(1e9)";
  const std::string first = ask(keyspace, {"EVAL", draw, "0"});
  REQUIRE(first.starts_with(':'));
  REQUIRE(ask(keyspace, {"EVAL", draw, "0"}) != first);
}

TEST_CASE("the script cache is bounded, and the same on every member") {
  Keyspace leader(1);
  Keyspace restarted(2);
  const std::string loaded = "return 'loaded'";
  ask(leader, {"SCRIPT", "LOAD", loaded});
  constexpr int count = 1500;
  for (int number = 0; number < count; ++number) {
    if (number == 1200) copy_by_snapshot(leader, restarted);
    const std::string request = request_of({"EVAL", fmt::format("return {}", number), "0"});
    leader.execute(request);
    restarted.execute(request);
  }
  REQUIRE(restarted.digest() == leader.digest());
  std::size_t cached = 0;
  for (int number = 0; number < count; ++number) {
    if (is_cached(leader, fmt::format("return {}", number))) ++cached;
  }
  REQUIRE(cached == lua::cached_scripts_max - 1);
  REQUIRE(is_cached(leader, fmt::format("return {}", count - 1)));
  REQUIRE(ask(restarted, {"EVALSHA", lua::sha1_hex(loaded), "0"}) == "$6\r\nloaded\r\n");

  for (int number = 0; number < 100; ++number) {
    const std::string large = fmt::format("return {:60000}", number);
    ask(leader, {"SCRIPT", "LOAD", large});
    REQUIRE(is_cached(leader, large));
  }
  REQUIRE(leader.used_bytes() < lua::cached_bytes_max + 1000);
}

TEST_CASE("at the quota, a script can release a lock but not take one") {
  Keyspace keyspace;
  ask(keyspace, {"SET", "lock", "mine"});
  ask(keyspace, {"SET", "other", "data"});
  keyspace.apply({2, 0, 0, 1});
  REQUIRE(ask(keyspace, {"EVAL", "return redis.call('set', 'a', 1)", "0"}).starts_with("-OOM"));
  REQUIRE(ask(keyspace, {"EVAL", "#!lua\nreturn 1", "0"}).starts_with("-OOM"));
  const char* const release = "return redis.call('get', 'lock') and redis.call('del', 'lock')";
  ask(keyspace, {"SCRIPT", "LOAD", release});
  REQUIRE(ask(keyspace, {"EVALSHA", lua::sha1_hex(release), "0"}) == ":1\r\n");
}

}  // namespace script_test
