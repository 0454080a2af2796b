// The exact text of every configuration error: place, cause and fix.

#include <string>
#include <string_view>

#include "catch.hpp"
#include "piccolo/node/config.hpp"
#include "toml_keys.hpp"

using namespace piccolo;

namespace {

std::string error(std::string_view text) {
  try {
    static_cast<void>(parse_config(text, "config.toml"));
  } catch (const ConfigError& problem) {
    return problem.what();
  }
  return "no error";
}

// The error for one key, on the second line of its section, without the file name.
std::string key_error(const std::string& section, const std::string& line) {
  const std::string text = error("[" + section + "]\n" + line + "\n");
  CHECK_THAT(text, Catch::Matchers::StartsWith("config.toml:2:"));
  return text.substr(std::string_view("config.toml:2:").size());
}

}  // namespace

TEST_CASE("config errors: an unknown key suggests the most similar one") {
  CHECK(key_error("discovery", "  bindhost = \"::\"") ==
        "3: unknown key `bindhost`; did you mean `bind_host`?");
  CHECK(key_error("timing", "retrymax = \"1s\"") ==
        "1: unknown key `retrymax`; did you mean `retry_max`?");
  CHECK(key_error("limits", "Messages = 1") ==
        "1: unknown key `Messages`; did you mean `messages`?");
}

TEST_CASE("config errors: an unknown key without a similar one lists the known keys") {
  CHECK(key_error("discovery", "colour = 1") ==
        "1: unknown key `colour`; available: `hosts`, `groups`, `bind_host` and `bind_port`");
  CHECK(key_error("limits", "\"\" = 1") ==
        "1: unknown key ``; available: `message_bytes`, `messages`, `buffer_bytes` and "
        "`connections_max`");
}

TEST_CASE("config errors: a key in the wrong section names the right section") {
  CHECK(key_error("limits", "retry = \"1s\"") ==
        "1: `retry` does not belong to `[limits]`; put it below the line `[timing]`");
  CHECK(error("bind_port = 1") ==
        "config.toml:1:1: `bind_port` is outside its section; put it below the line "
        "`[discovery]`");
}

TEST_CASE("config errors: an unknown section suggests the most similar one") {
  CHECK(error("[discover]") ==
        "config.toml:1:2: unknown section `discover`; did you mean `discovery`?");
  CHECK(error("\n[network]\n") ==
        "config.toml:2:2: unknown section `network`; available: `discovery`, `timing`, `limits`, "
        "`store` and `tls`");
}

TEST_CASE("config errors: a value instead of a section is refused") {
  CHECK(
      error("discovery = 4") ==
      "config.toml:1:1: `discovery` must be a section, not an integer; write `[discovery]` and its "
      "keys below it");
  CHECK(error("[[timing]]") ==
        "config.toml:1:3: `timing` must be a section, not a list; write `[timing]` and its keys "
        "below "
        "it");
}

TEST_CASE("config errors: a value of the wrong type names the right type") {
  CHECK(key_error("discovery", "bind_port = \"19919\"") ==
        "13: `bind_port` must be an integer, not a string; for example `bind_port = 19919`");
  CHECK(key_error("discovery", "bind_port = 19919.0") ==
        "13: `bind_port` must be an integer, not a floating-point number; for example `bind_port = "
        "19919`");
  CHECK(key_error("discovery", "bind_host = 127") ==
        "13: `bind_host` must be a string, not an integer; for example "
        "`bind_host = \"127.0.0.1\"`");
  CHECK(key_error("discovery", "hosts = \"127.0.0.1:1\"") ==
        "9: `hosts` must be a list of strings, not a string; for example "
        "`hosts = [\"127.0.0.1:19919\"]`");
  CHECK(key_error("timing", "retry = 2") ==
        "9: `retry` must be a duration in quotes, not an integer; for example `retry = \"2s\"`");
  CHECK(key_error("timing", "hold = 00:00:05") ==
        "8: `hold` must be a duration in quotes, not a time of day; for example `hold = \"5s\"`");
  CHECK(key_error("timing", "idle_timeout = true") ==
        "16: `idle_timeout` must be a duration in quotes, not true or false; for example "
        "`idle_timeout = \"30s\"`");
  CHECK(key_error("limits", "messages = {}") ==
        "12: `messages` must be an integer, not a section; for example `messages = 1`");
  CHECK(key_error("limits", "messages = 1979-05-27") ==
        "12: `messages` must be an integer, not a date; for example `messages = 1`");
  CHECK(key_error("limits", "messages = 1979-05-27T07:32:00Z") ==
        "12: `messages` must be an integer, not a date and time; for example `messages = 1`");
}

TEST_CASE("config errors: a number out of range names the range") {
  const auto out_of_range = [](const char* section, const std::string& key, const char* value,
                               const std::string& range) {
    const std::string text = key_error(section, key + " = " + value);
    INFO(key << " = " << value);
    CHECK_THAT(text, piccolo::test::contains_text("`" + key + "` is " + value + "; it must be " +
                                                  range + ", for example `"));
  };
  out_of_range("discovery", "bind_port", "-1", "0 to 65535");
  out_of_range("discovery", "bind_port", "65536", "0 to 65535");
  out_of_range("timing", "retry_jitter_percent", "-1", "0 to 100");
  out_of_range("timing", "retry_jitter_percent", "101", "0 to 100");
  for (const char* key : {"message_bytes", "buffer_bytes"}) {
    out_of_range("limits", key, "0", "1 to 16777216");
    out_of_range("limits", key, "16777217", "1 to 16777216");
  }
  for (const char* key : {"messages", "connections_max"}) {
    out_of_range("limits", key, "0", "1 to 1000000");
    out_of_range("limits", key, "1000001", "1 to 1000000");
    out_of_range("limits", key, "-9223372036854775808", "1 to 1000000");
    out_of_range("limits", key, "4294967297", "1 to 1000000");
  }
  CHECK(key_error("discovery", "bind_port = 70000") ==
        "13: `bind_port` is 70000; it must be 0 to 65535, for example `bind_port = 19919`");
}

TEST_CASE("config errors: invalid durations and durations out of range are refused") {
  CHECK(key_error("timing", "retry = \"2 seconds\"") ==
        "9: `retry` is not a duration: `2 seconds`; write a number and a unit (ns, us, ms, s, m or "
        "h), for example `retry = \"2s\"`");
  CHECK(key_error("timing", "retry = \"-2s\"") ==
        "9: `retry` is not a duration: `-2s`; write a number and a unit (ns, us, ms, s, m or h), "
        "for example `retry = \"2s\"`");
  CHECK(key_error("timing", "hold = \"25h\"") ==
        "8: `hold` is 90000s; it must be 0s to 24h, for example `hold = \"5s\"`");
  for (const char* key :
       {"retry", "retry_max", "connect_timeout", "reply_timeout", "idle_timeout"}) {
    for (const char* value : {"0s", "25h"}) {
      const std::string text = key_error("timing", std::string(key) + " = \"" + value + "\"");
      CHECK_THAT(text, piccolo::test::contains_text("it must be more than 0s, up to 24h"));
    }
  }
}

TEST_CASE("config errors: retry_max must not be below retry") {
  CHECK(error("[timing]\nretry = \"5s\"\nretry_max = \"4s\"\n") ==
        "config.toml:3:13: `retry_max` is 4s, less than `retry`, which is 5s; raise `retry_max` or "
        "lower `retry`");
  CHECK(error("timing.retry_max = \"1s\"") ==
        "config.toml:1:20: `retry_max` is 1s, less than `retry`, which is 2s; raise `retry_max` or "
        "lower `retry`");
}

TEST_CASE("config errors: an invalid entry of hosts is reported with its place in the list") {
  CHECK(
      error("[discovery]\nhosts = [\n  \"localhost:1\",\n  \"localhost\",\n]\n") ==
      "config.toml:4:3: `localhost` is not `host:port`; write a name or an address and a port from "
      "1 to 65535, for example `10.0.0.1:19919` or `[::1]:19919`");
  CHECK(key_error("discovery", "hosts = [\"a:1\", 19919]") ==
        "17: `hosts` must contain strings, not an integer; for example `hosts = "
        "[\"127.0.0.1:19919\"]`");
  for (const char* host : {"a:0", "a:65536", "::1:80", "1.2.3:80", "a b:80", "[::1]", ":80"}) {
    CHECK_THAT(key_error("discovery", std::string("hosts = [\"") + host + "\"]"),
               Catch::Matchers::StartsWith(std::string("10: `") + host + "` is not `host:port`; "));
  }
}

TEST_CASE("config errors: bind_host must be an address or a name") {
  CHECK(
      key_error("discovery", "bind_host = \"localhost:19919\"") ==
      "13: `bind_host` is neither an address nor a host name: `localhost:19919`; write it without "
      "port and brackets, for example `bind_host = \"127.0.0.1\"`");
  for (const char* host : {"", "[::1]", "1.2.3", "a b", "höst", "a\\u0000b", "127.0.0.1\\n"}) {
    CHECK_THAT(key_error("discovery", std::string("bind_host = \"") + host + "\""),
               piccolo::test::contains_text("is neither an address nor a host name"));
  }
}

TEST_CASE("config errors: the leader must be heard in time") {
  CHECK(key_error("store", "leader_timeout = \"99ms\"") ==
        "18: `leader_timeout` is 99ms, less than twice the `heartbeat`, which is 50ms; raise "
        "`leader_timeout` or lower `heartbeat`");
  CHECK_THAT(key_error("store", "heartbeat = \"251ms\""),
             Catch::Matchers::StartsWith("13: `leader_timeout` is 500ms, less than twice"));
  CHECK(error("[store]\nheartbeat = \"250ms\"\n") == "no error");
}

TEST_CASE("config errors: a list of passwords has no empty ones") {
  CHECK(error("[store]\ndirectory = \"d\"\npassword = [\"new\", \"old\"]\n") == "no error");
  for (const std::string list : {"[]", R"(["new", ""])", "[7]"})
    CHECK(key_error("store", "password = " + list).contains("a list of passwords needs"));
}

TEST_CASE("config errors: clients on other machines need a password") {
  CHECK(
      key_error("store", "client_host = \"0.0.0.0\"") ==
      "15: other machines can connect to `client_host`, `0.0.0.0`; set `password` in `[store]` to "
      "a long random text, or use `127.0.0.1`");
  for (const char* host : {"::", "10.0.0.1", "db-1.example.org"}) {
    const std::string key = std::string("client_host = \"") + host + "\"";
    CHECK_THAT(key_error("store", key), Catch::Matchers::StartsWith("15: other machines"));
    CHECK_THAT(key_error("store", key + "\npassword = \"\""),
               Catch::Matchers::StartsWith("15: other machines"));
    CHECK(error("[store]\n" + key + "\npassword = \"x\"\n") == "no error");
  }
  for (const char* host : {"127.0.0.1", "127.1.2.3", "::1", "localhost"}) {
    CHECK(error(std::string("[store]\nclient_host = \"") + host + "\"\n") == "no error");
  }
}

TEST_CASE("config errors: the first error in the file is reported") {
  CHECK_THAT(error("[timing]\nzeal = 1\n[discovery]\nbind_port = -1\n"),
             Catch::Matchers::StartsWith("config.toml:2:1: unknown key `zeal`"));
  CHECK_THAT(error("[limits]\nmessages = 0\nbuffer_bytes = 0\n"),
             Catch::Matchers::StartsWith("config.toml:2:12: `messages`"));
}

TEST_CASE("config errors: a TOML syntax error is reported on one line with its place") {
  CHECK(error("[discovery]\nbind_port = 1\nbind_port = 2\n") ==
        "config.toml:3:13: not valid TOML: error while parsing key-value pair: cannot redefine "
        "existing integer 'bind_port'; define it only once");
  CHECK_THAT(error("[discovery"),
             Catch::Matchers::StartsWith("config.toml:1:11: not valid TOML: "));
  CHECK_THAT(error("[timing]\n\nretry = \n"),
             Catch::Matchers::StartsWith("config.toml:3:9: not valid TOML: "));
  CHECK_THAT(error("[discovery]\nbind_host = \"a\nb\"\n"),
             Catch::Matchers::StartsWith("config.toml:2:15: not valid TOML: "));
  CHECK_THAT(error("[discovery]\n[discovery]\n"), Catch::Matchers::StartsWith("config.toml:2:"));
  CHECK_THAT(error("timing.hold = 99999999999999999999"),
             Catch::Matchers::StartsWith("config.toml:1:"));
}

TEST_CASE("config errors: a TOML syntax error has the fix for its part of the line") {
  using Catch::Matchers::EndsWith;
  for (const char* text : {"[timing]\nretry = 500ms\n", "a = redis-server\n",
                           "a = [127.0.0.1:19919]\n", "a = True\n", "a =\n"}) {
    CHECK_THAT(error(text),
               EndsWith(R"(; write a value as "some text", "500ms", 10, true or ["a", "b"])"));
  }
  for (const char* text : {"a = 1\nretry: 5\n", "'a=b' c\n", "a b = 1\n", "[timing\n"}) {
    CHECK_THAT(error(text),
               EndsWith("; write `[section]` lines, and `key = value` lines below them"));
  }
  CHECK_THAT(error("[timing]\n[timing]\n"), EndsWith("; define it only once"));
}

TEST_CASE("config errors: invalid UTF-8 is refused") {
  CHECK_THAT(error(std::string_view("\0", 1)), Catch::Matchers::StartsWith("config.toml:1:1: "));
  CHECK_THAT(error(std::string_view("[\n(\0", 4)), Catch::Matchers::StartsWith("config.toml:1:"));
  CHECK_THAT(error("\xFF\xFE"), Catch::Matchers::StartsWith("config.toml:1:1: "));
  CHECK_THAT(error("# \xC3"), Catch::Matchers::StartsWith("config.toml:1:"));
  CHECK_THAT(error("a = \"\xED\xA0\x80\""), Catch::Matchers::StartsWith("config.toml:1:"));
}

TEST_CASE("config errors: very long names and deep nesting are refused") {
  std::string dots = "[";
  for (int index = 0; index < 500'000; ++index) dots += "a.";
  const std::string too_deep =
      ": a key has more than 8 parts; write `[section]` lines, and `key = value` lines below them";
  CHECK(error(dots + "a]") == "config.toml:1:17" + too_deep);
  CHECK(error("x = 1\n" + dots.substr(1) + "a = 1") == "config.toml:2:16" + too_deep);
  CHECK_THAT(error("a = " + std::string(500'000, '[')),
             Catch::Matchers::StartsWith("config.toml:1:"));
  CHECK(error("[" + std::string(1'000'000, 'a') + "]") ==
        "config.toml:1:2: unknown section `" + std::string(60, 'a') +
            "...`; available: `discovery`, `timing`, `limits`, `store` and `tls`");
}

TEST_CASE("config errors: control characters in names are escaped") {
  CHECK_THAT(error("\"a\\nb\\u001b\\u009b\" = 1"),
             Catch::Matchers::StartsWith(
                 "config.toml:1:1: unknown section `a\\nb\\x1b\\u009b`; available: "));
}

TEST_CASE("config text: only dots outside of strings and comments separate parts of a key") {
  using detail::find_deep_key;
  CHECK_FALSE(find_deep_key("a.b.c = 1.2\n[a.b.c]\nx = [1.5, 2.5, 3.5]\n", 3).has_value());
  CHECK_FALSE(find_deep_key("# a.b.c.d\nx = \"a.b.c.d\" # e.f.g.h", 3).has_value());
  CHECK_FALSE(find_deep_key("x = '''\na.b.c.d\n''''' \ny = \"\"\"\"a.b.c.d\"\"\"", 3).has_value());
  CHECK_FALSE(find_deep_key("x = \"\\\".\\\\.a.b.c\"", 3).has_value());
  const auto deep = find_deep_key("x = 1\n \"é\" . 'b' . c . d = 1", 3);
  REQUIRE(deep);
  CHECK(deep->line == 2);
  CHECK(deep->column == 16);
  CHECK(find_deep_key("x = [\"\"\"\n\"\"\", {a.b.c.d = 1}]", 3).has_value());
  CHECK(find_deep_key("\"unterminated\n[a.b.c.d]", 3).has_value());
}
