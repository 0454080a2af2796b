// EVAL, its relatives, and the script cache. All of them are writes, also the read-only ones,
// because they can add to the cache. In data version 2, they are in the log. Later versions log
// their effects, and changes of the cache as `_SCRIPT`.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include "keyspace/call.hpp"
#include "keyspace/executor.hpp"
#include "piccolo/node/store/commands.hpp"
#include "protocol/command_groups.hpp"
#include "protocol/introspection.hpp"
#include "scripts/frozen/limits.hpp"
#include "scripts/frozen/replay.hpp"
#include "scripts/run_once.hpp"
#include "scripts/sha1.hpp"

namespace piccolo::store {
namespace lua {
namespace {

// A name in the cache is one of these letters, and the SHA-1. Those of EVAL are evicted first.
constexpr char from_eval = 'e';
constexpr char from_load = 'l';

constexpr std::size_t sha_digits = 40;
constexpr const char* no_script = "NOSCRIPT No matching script. Please use EVAL.";

std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& letter : lower) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  return lower;
}

const std::string* find_cached(const Content& content, const std::string& sha) {
  for (const char kind : {from_load, from_eval}) {
    const auto found = content.scripts().find(kind + sha);
    if (found != content.scripts().end()) return &found->second;
  }
  return nullptr;
}

// Evicts the neighbours of the new name. That is as good as a random choice, and needs no state.
void add_to_cache(Content& content, char kind, const std::string& sha, std::string_view text) {
  const Content::Scripts& scripts = content.scripts();
  while (!scripts.empty() && (scripts.size() >= cached_scripts_max ||
                              content.script_bytes() + text.size() > cached_bytes_max)) {
    const char evicted = scripts.begin()->first.front();
    auto victim = scripts.lower_bound(evicted + sha);
    if (victim == scripts.end() || victim->first.front() != evicted) victim = scripts.begin();
    content.erase_script(std::string(victim->first));
  }
  content.set_script(kind + sha, text);
}

// _SCRIPT kind sha text adds a script, and _SCRIPT alone removes all.
const char* check_cache_change(const RequestParser& request) {
  const bool adds =
      request.size() == 4 && request[1].size() == 1 && request[2].size() == sha_digits;
  return adds || request.size() == 1 ? nullptr : syntax_error;
}

void change_cache(Call& call) {
  call.replies.ok();
  if (call.request.size() == 1) return call.content.erase_scripts();
  const std::string sha(call.request[2]);
  call.content.erase_script(from_eval + sha);
  add_to_cache(call.content, call.request[1].front(), sha, call.request[3]);
}

// As an effect of the present request.
void apply_to_cache(const Call& call, std::initializer_list<std::string_view> change) {
  std::string request;
  append_request(request, change);
  call.executor.apply_effects(request);
}

bool logs_effects(const Call& call) noexcept { return call.content.counters().version >= 3; }

void cache(const Call& call, char kind, const std::string& sha, std::string_view text) {
  if (logs_effects(call)) return apply_to_cache(call, {"_SCRIPT", {&kind, 1}, sha, text});
  call.content.erase_script(from_eval + sha);
  add_to_cache(call.content, kind, sha, text);
}

// A first line such as `#!lua flags=no-writes`.
struct Shebang {
  std::size_t length = 0;
  bool no_writes = false;
  bool allow_oom = false;
};

std::string_view take_word(std::string_view& text, char separator) {
  const std::string_view word = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(word.size() + 1, text.size()));
  return word;
}

// Returns the text of an error, or nothing.
std::string parse_shebang(std::string_view text, Shebang& into) {
  if (!text.starts_with("#!")) return {};
  into.length = text.find('\n');
  if (into.length == std::string_view::npos) return "ERR Invalid script shebang";
  std::string_view line = text.substr(0, into.length);
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (const std::string_view engine = take_word(line, ' '); engine != "#!lua") {
    return fmt::format("ERR Unexpected engine in script shebang: {}", engine);
  }
  while (!line.empty()) {
    std::string_view option = take_word(line, ' ');
    if (!option.empty() && !option.starts_with("flags=")) {
      return fmt::format("ERR Unknown lua shebang option: {}", option);
    }
    take_word(option, '=');
    while (!option.empty()) {
      const std::string_view flag = take_word(option, ',');
      if (flag == "no-writes") {
        into.no_writes = true;
      } else if (flag == "allow-oom") {
        into.allow_oom = true;
      } else if (flag != "allow-stale" && flag != "no-cluster" && flag != "allow-cross-slot-keys") {
        return fmt::format("ERR Unexpected flag in script shebang: {}", flag);
      }
    }
  }
  return {};
}

// Checks what can be checked without Lua. Empty after it has replied with an error.
std::optional<Shebang> admit_script(Call& call, std::string_view text) {
  Shebang shebang;
  std::string error;
  const bool is_spent = logs_effects(call) && has_spent_entry(call.executor);
  if (text.size() > source_bytes_max) {
    error = fmt::format("ERR the script exceeds the limit of {} KiB", source_bytes_max >> 10U);
  } else if (is_spent && call.origin == Origin::transaction && call.executor.puts_off_writes()) {
    error = "ERR its scripts have together reached the limits of one script. Divide it.";
  } else if (is_spent) {
    error =
        "BUSY the scripts that arrived together have reached the limits of one script. This one "
        "was "
        "not started: send it again.";
  } else if (!logs_effects(call) && call.executor.script_totals().steps >= entry_steps_max) {
    error = fmt::format(
        "BUSY the scripts that arrived together have reached the limit of {} steps. This one was "
        "not started: send it again.",
        entry_steps_max);
  } else {
    error = parse_shebang(text, shebang);
  }
  if (error.empty()) return shebang;
  if (text.size() > source_bytes_max || is_spent) call.executor.met_limit();
  call.replies.error(error);
  return std::nullopt;
}

// Returns whether the script has compiled.
bool perform(Job job, bool ignores_quota) {
  const Call& call = job.call;
  const std::uint64_t steps = logs_effects(call) ? run_once(job, ignores_quota) : replay(job);
  call.executor.script_totals().steps += steps - std::min(steps, uncounted_steps);
  call.content.add_work(8 * steps);
  return job.has_compiled;
}

// Appends one reply. Returns whether the script has compiled.
bool evaluate(Call& call, std::string_view sha, std::string_view text, bool is_read_only) {
  const std::optional<Shebang> shebang = admit_script(call, text);
  if (!shebang) return false;
  const bool declares_writes = shebang->length != 0 && !shebang->no_writes;
  if (declares_writes && is_read_only) {
    call.replies.error("ERR Can not execute a script with write flag using *_ro command.");
    return false;
  }
  if (declares_writes && !shebang->allow_oom && call.is_full()) {
    call.replies.error(out_of_quota);
    return false;
  }
  const Origin origin =
      is_read_only || shebang->no_writes ? Origin::read_only_script : Origin::script;
  std::int64_t keys = 0;
  parse_integer(call.request[2], keys);
  const Script script{sha, text.substr(shebang->length), origin};
  return perform({script, call, static_cast<std::size_t>(keys)}, shebang->allow_oom);
}

const char* check_eval(const RequestParser& request) {
  std::int64_t keys = 0;
  if (!parse_integer(request[2], keys)) return not_an_integer;
  if (keys < 0) return "ERR Number of keys can't be negative";
  const bool fits = static_cast<std::size_t>(keys) <= request.size() - 3;
  return fits ? nullptr : "ERR Number of keys can't be greater than number of args";
}

const char* check_evalsha(const RequestParser& request) {
  return request[1].size() == sha_digits ? check_eval(request) : no_script;
}

template <bool is_read_only>
void eval(Call& call) {
  const std::string_view text = call.request[1];
  const std::string sha = sha1_hex(text.substr(0, source_bytes_max));
  if (evaluate(call, sha, text, is_read_only) && find_cached(call.content, sha) == nullptr) {
    cache(call, from_eval, sha, text);
  }
}

template <bool is_read_only>
void evalsha(Call& call) {
  const std::string sha = lower_case(call.request[1]);
  const std::string* const text = find_cached(call.content, sha);
  if (text == nullptr) return call.replies.error(no_script);
  evaluate(call, sha, *text, is_read_only);
}

void script_load(Call& call) {
  if (call.request.size() != 3) return call.replies.error(wrong_arity("script|load"));
  const std::string_view text = call.request[2];
  const std::optional<Shebang> shebang = admit_script(call, text);
  if (!shebang) return;
  const std::string sha = sha1_hex(text);
  if (!call.content.scripts().contains(from_load + sha)) {
    const Script script{sha, text.substr(shebang->length)};
    if (!perform({script, call, std::nullopt}, false)) return;
    cache(call, from_load, sha, text);
  }
  call.replies.bulk(sha);
}

void script_exists(Call& call) {
  if (call.request.size() < 3) return call.replies.error(wrong_arity("script|exists"));
  call.replies.array(call.request.size() - 2);
  for (std::size_t index = 2; index < call.request.size(); ++index) {
    const std::string sha = lower_case(call.request[index].substr(0, sha_digits + 1));
    call.replies.integer(find_cached(call.content, sha) != nullptr ? 1 : 0);
  }
}

void script_flush(Call& call) {
  const RequestParser& request = call.request;
  const bool has_mode =
      request.size() == 3 && (is_word(request[2], "sync") || is_word(request[2], "async"));
  if (request.size() != 2 && !has_mode) {
    return call.replies.error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
  }
  if (logs_effects(call)) {
    apply_to_cache(call, {"_SCRIPT"});
  } else {
    call.content.erase_scripts();
  }
  call.replies.ok();
}

void script_help(Call& call) {
  constexpr std::array lines{"SCRIPT LOAD <script>", "SCRIPT EXISTS <sha1> [<sha1> ...]",
                             "SCRIPT FLUSH [ASYNC|SYNC]"};
  call.replies.array(lines.size());
  for (const char* const line : lines) call.replies.simple(line);
}

void manage_scripts(Call& call) {
  const std::string_view what = call.request[1];
  if (is_word(what, "load")) return script_load(call);
  if (is_word(what, "exists")) return script_exists(call);
  if (is_word(what, "flush")) return script_flush(call);
  if (is_word(what, "help")) return script_help(call);
  if (is_word(what, "kill"))
    return call.replies.error("NOTBUSY No scripts in execution right now.");
  call.replies.error(unknown_subcommand(what, "SCRIPT"));
}

constexpr Command script_row(std::string_view name, int arity, void (*run)(Call&),
                             const char* (*check)(const RequestParser&)) {
  return {CommandId::other,
          name,
          arity,
          Access::write,
          0,
          0,
          0,
          2,
          command_flag::not_in_script | command_flag::costly,
          run,
          check,
          nullptr,
          nullptr,
          false,
          Command::Kind::script};
}

constexpr std::array script_rows{
    Command{CommandId::other, "_script", -1, Access::write, 0, 0, 0, 3, command_flag::internal,
            change_cache, check_cache_change},
    script_row("eval", -3, eval<false>, check_eval),
    script_row("eval_ro", -3, eval<true>, check_eval),
    script_row("evalsha", -3, evalsha<false>, check_evalsha),
    script_row("evalsha_ro", -3, evalsha<true>, check_evalsha),
    script_row("script", -2, manage_scripts, nullptr),
};

}  // namespace
}  // namespace lua

std::span<const Command> script_commands() noexcept { return lua::script_rows; }

}  // namespace piccolo::store
