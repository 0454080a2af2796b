#include "store/reference/reference_scripts.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "store/reference/expected_reply.hpp"
#include "store/reference/reference_collections.hpp"

namespace piccolo::sim {
namespace {

class ScriptRun {
 public:
  // `words`: EVAL script count key... value time
  ScriptRun(const ReferenceWrite& write, const CommandWords& words)
      : keys(words.begin() + 3, words.begin() + 3 + strict_integer(words[2]).value_or(0)),
        key(words[3]),
        value(words[3 + keys.size()]),
        life(words[4 + keys.size()]),
        write_(write),
        is_read_only_(words[0].ends_with("_RO")) {}

  // Does nothing after an error.
  std::string call(const CommandWords& words) {
    if (is_collection_command(words) && !logs_effects()) fail("Unknown Redis command");
    if (is_read_only_ && !is_reference_read(words)) fail("Write commands are not allowed");
    if (!error_.empty()) return error_;
    std::string reply = expect_write(write_, words);
    if (reply[0] == '-' || reply[0] == '!') fail(reply.substr(1, reply.size() - 3));
    return reply;
  }
  std::string call_with_keys(const char* name) {
    CommandWords words = keys;
    words.insert(words.begin(), name);
    return call(words);
  }
  bool logs_effects() const noexcept { return write_.data.version() >= 3; }
  bool is_read_only() const noexcept { return is_read_only_; }
  bool has_value() { return call({"GET", key}) == resp_bulk(value); }
  std::string reply_of_referee() const { return write_.reply_of_referee(); }
  void fail(std::string_view text) {
    if (error_.empty()) error_ = any_error_with(text);
  }
  const std::string& error() const noexcept { return error_; }

  const CommandWords keys;
  const std::string& key;
  const std::string& value;
  const std::string& life;

 private:
  const ReferenceWrite& write_;
  const bool is_read_only_;
  std::string error_;
};

std::string run_acquire(ScriptRun& run) {
  const bool is_set = run.call({"SET", run.key, run.value, "NX", "PX", run.life}) == resp_okay;
  return is_set ? run.call({"FENCE", run.key}) : resp_integer(0);
}

std::string run_acquire_all(ScriptRun& run) {
  if (run.call_with_keys("EXISTS") != resp_integer(0)) return resp_integer(0);
  for (const std::string& key : run.keys) run.call({"SET", key, run.value, "PX", run.life});
  return resp_integer(std::ssize(run.keys));
}

std::string run_extend(ScriptRun& run) {
  if (!run.has_value()) return resp_integer(0);
  const std::string left = run.call({"PTTL", run.key});
  const auto longer =
      std::max(strict_integer(left.substr(1, left.size() - 3)), strict_integer(run.life));
  return run.call({"PEXPIRE", run.key, std::to_string(longer.value_or(0))});
}

std::string run_release(ScriptRun& run) {
  return run.has_value() ? run.call({"DEL", run.key}) : resp_integer(0);
}

std::string run_count(ScriptRun& run) {
  run.call({"SET", run.key, "0", "PX", run.life, "NX"});
  run.call({"INCR", run.key});
  return resp_array({run.call({"GET", run.key}), run.call({"PTTL", run.key})});
}

std::string run_read_all(ScriptRun& run) { return run.call_with_keys("MGET"); }

// As in Redis, what a script has changed before an error stays.
std::string run_fail_halfway(ScriptRun& run) {
  run.call({"SET", run.key, run.value});
  run.fail("halfway");
  return {};
}

// From data version 3 on, it then has no effect.
std::string run_into_limit(ScriptRun& run) {
  if (!run.logs_effects() || run.is_read_only()) run.call({"DEL", run.key});
  run.fail("the script exceeded the limit");
  return {};
}

// Any number is right, if all members choose the same one.
std::string run_set_random(ScriptRun& run) {
  const std::string chosen = run.reply_of_referee();
  const std::string number = chosen.substr(1, chosen.size() - 3);
  run.call({"SET", run.key, number});
  return resp_integer(strict_integer(number).value_or(0));
}

std::string run_reenter(ScriptRun& run) {
  if (run.call({"EXISTS", run.key}) > run.call({"HEXISTS", run.key, "m1"})) return resp_integer(0);
  std::string depth = run.call({"HINCRBY", run.key, "m1", "1"});
  run.call({"PEXPIRE", run.key, run.life});
  return depth;
}

std::string run_admit(ScriptRun& run) {
  const std::string size = run.call({"ZCARD", run.key});
  if (size != resp_integer(0) && size != resp_integer(1)) {
    run.call({"ZREMRANGEBYSCORE", run.key, "-inf", "0"});
    return resp_integer(0);
  }
  run.call({"ZADD", run.key, "3", run.life});
  return run.call({"PEXPIRE", run.key, run.life});
}

struct ScriptRow {
  std::string_view sha;  // from sha1sum
  std::string_view text;
  std::string (*run)(ScriptRun&);
};

// In the order of `KnownScript`.
constexpr auto script_rows = std::to_array<ScriptRow>({
    {"ee320da767b2b7b2c24030ed32c2ecc42cea434a",
     "if not redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end "
     "return redis.call('fence', KEYS[1])",
     run_acquire},
    {"948595c9996e6442dda29c315ed3e5cd7afc3fc8",
     "if redis.call('exists', unpack(KEYS)) > 0 then return 0 end "
     "for _, key in ipairs(KEYS) do redis.call('set', key, ARGV[1], 'PX', ARGV[2]) end return "
     "#KEYS",
     run_acquire_all},
    {"928baf1441ff6e43f2876f436ae5923330be5035",
     "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end "
     "return redis.call('pexpire', KEYS[1], math.max(redis.call('pttl', KEYS[1]), ARGV[2]))",
     run_extend},
    {"dda120af18b02c38535f2854a738aa634ff724aa",
     "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('del', KEYS[1])",
     run_release},
    {"bda7fe8d3512f85951cab77a221d57e218913832",
     "redis.call('set', KEYS[1], 0, 'PX', ARGV[2], 'NX') redis.call('incr', KEYS[1]) "
     "return {redis.call('get', KEYS[1]), redis.call('pttl', KEYS[1])}",
     run_count},
    {"9ce1d6f8bd39f7c70fcb4ec258ec8caeae1f932c", "return redis.call('mget', unpack(KEYS))",
     run_read_all},
    {"aa3f9dc44372e6e512606e4da56b5f63fd4f6a74",
     "redis.call('set', KEYS[1], ARGV[1]) error('halfway') redis.call('del', KEYS[1])",
     run_fail_halfway},
    {"92fe3b50f890b6236483090ceac26873f82c5742",
     "redis.call('del', KEYS[1]) redis.call('set', KEYS[1], string.rep('x', 2^27))",
     run_into_limit},
    {"7acab33f9ac1ad574c06ff25fb0b2c4bede761aa", "redis.call('del', KEYS[1]) while true do end",
     run_into_limit},
    {"6152e0711de62a971435ad2ccd3060628f009d55",
     "local n = math.random(999999) redis.call('set', KEYS[1], n) return n", run_set_random},
    {"30c2fa831909d41b21c51cb2dbbfeb21b5b1c288",
     "if redis.call('exists', KEYS[1]) > redis.call('hexists', KEYS[1], 'm1') then return 0 end "
     "local depth = redis.call('hincrby', KEYS[1], 'm1', 1) redis.call('pexpire', KEYS[1], "
     "ARGV[2]) return depth",
     run_reenter},
    {"c28fd373972b35e78f15248f243f6719f7265686",
     "if redis.call('zcard', KEYS[1]) >= 2 then redis.call('zremrangebyscore', KEYS[1], '-inf', 0) "
     "return 0 end redis.call('zadd', KEYS[1], 3, ARGV[2]) return redis.call('pexpire', KEYS[1], "
     "ARGV[2])",
     run_admit},
});

}  // namespace

std::string_view script_text(KnownScript script) {
  return script_rows.at(std::to_underlying(script)).text;
}

std::string_view script_sha(KnownScript script) {
  return script_rows.at(std::to_underlying(script)).sha;
}

std::string expect_script_command(const ReferenceWrite& write, const CommandWords& words) {
  if (words[1] == "FLUSH") {
    write.data.erase_scripts();
    return resp_okay;
  }
  const std::string& named = words[words[0] == "SCRIPT" ? 2 : 1];
  const ScriptRow& script = *std::ranges::find_if(script_rows, [&named](const ScriptRow& row) {
    return row.sha == named || row.text == named;
  });
  const std::string sha(script.sha);
  const bool is_cached = write.data.has_script(sha);
  if (words[1] == "EXISTS") return resp_array({resp_integer(is_cached ? 1 : 0)});
  if (named == sha && !is_cached) return any_error_with("NOSCRIPT No matching script");
  std::string reply = resp_bulk(sha);
  if (words[1] != "LOAD") {
    ScriptRun run(write, words);
    std::optional<ReferenceData> before;
    if (write.began_full && run.logs_effects()) before = write.data;
    reply = script.run(run);
    if (!run.error().empty()) reply = run.error();
    if (before && reply.contains(out_of_memory)) write.data = *std::move(before);
  }
  write.data.add_script(sha, script.text);
  return reply;
}

}  // namespace piccolo::sim
