// The exact text of all errors: place, cause and fix.

#include "catch.hpp"
#include "worlds.hpp"

using namespace piccolo;
using namespace piccolo::test;

namespace {

// Without the file name at the start.
std::string error(std::string_view text) {
  const std::string what = error_of(text);
  const std::string_view file = "scenario.toml:";
  if (!what.starts_with(file)) return what;
  return what.substr(file.size());
}

}  // namespace

TEST_CASE("scenario errors: unknown keys and sections suggest the most similar one") {
  CHECK(error("durration = '1s'") == "1:1: unknown key `durration`; did you mean `duration`?");
  CHECK(error("\n[fault]") == "2:2: unknown section `fault`; did you mean `faults`?");
  CHECK(
      error("[colour]") ==
      "1:2: unknown section `colour`; available: `parameters`, `link`, `links`, `disk`, `faults`, "
      "`repro`, `node` and `client`");
  CHECK(error("[link]\nlatnecy = '1s'") == "2:1: unknown key `latnecy`; did you mean `latency`?");
  CHECK(error("[[links]]\nbetwen = []") == "2:1: unknown key `betwen`; did you mean `between`?");
  CHECK(error("[faults]\nkind = 'all'") == "2:1: unknown key `kind`; did you mean `kinds`?");
  CHECK(error("[faults.partitoin]") ==
        "1:9: unknown section `partitoin`; did you mean `partition`?");
  CHECK(error("[faults.hup]\nto = '1s'") ==
        "2:1: `to` does not belong to `[faults.hup]`; put it below the line `[[links]]`");
  CHECK(error("[faults.hup]\nuntill = '1s'") == "2:1: unknown key `untill`; did you mean `until`?");
}

TEST_CASE("scenario errors: a key in the wrong place names the right place") {
  CHECK(error("[link]\nduration = '1s'") ==
        "2:1: `duration` does not belong to `[link]`; put it above the first `[section]` line");
  CHECK(error("loss = '1%'") ==
        "1:1: `loss` is outside its section; put it below the line `[link]`");
  CHECK(error("nodes = 5") ==
        "1:1: `nodes` is outside its section; put it below the line `[parameters]`");
  CHECK(error("[parameters]\nswarm = true") ==
        "2:1: `swarm` does not belong to `[parameters]`; put it below the line `[faults]`");
  CHECK(error("[faults.hup]\nswarm = true") ==
        "2:1: `swarm` does not belong to `[faults.hup]`; put it below the line `[faults]`");
}

TEST_CASE("scenario errors: invalid sections and lists of sections") {
  CHECK(error("link = 4") ==
        "1:1: `link` must be a section, not an integer; write `[link]` and its keys below it");
  CHECK(error("[[faults]]") ==
        "1:3: `faults` must be a section, not a list; write `[faults]` and its keys below it");
  CHECK(error("[links]") ==
        "1:2: `links` must be a list of sections, not a section; write `[[links]]` and its keys "
        "below it, once for each pair");
  CHECK(error("links = [4]") ==
        "1:10: `links` must contain sections, not an integer; write `[[links]]` and its keys below "
        "it, once for each pair");
  CHECK(error("[faults]\nhup = 4") ==
        "2:1: `hup` must be a section, not an integer; write `[faults.hup]` and its keys below it");
}

TEST_CASE("scenario errors: unknown worlds") {
  CHECK(error("world = 'programs'") ==
        "1:9: unknown world `programs`; use `piccolo run` for this file");
  CHECK(error("[node.a]\nrun = 'true'") ==
        "1:2: the world `piccolo` runs no commands; use `piccolo run` for this file, or remove "
        "`node`");
  CHECK(error("world = 'picolo'") == "1:9: unknown world `picolo`; did you mean `piccolo`?");
  CHECK(error("world = 'orders'\n[repro]\nseed = 1")
            .starts_with("1:9: unknown world `orders`; use the program that wrote this file; "));
  CHECK(error("world = 4") ==
        "1:9: `world` must be a string, not an integer; for example `world = \"piccolo\"`");
  CHECK(error_of("", {}) == "scenario.toml: there is no world to simulate; register one");
}

TEST_CASE("scenario errors: invalid words, counts and times") {
  CHECK(error("heal = 'al'") == "1:8: `heal` cannot be `al`; did you mean `all`?");
  CHECK(error("heal = 'some'") ==
        "1:8: `heal` cannot be `some`; available: `random`, `all` and `subset`");
  CHECK(error("order = 'pct(99)'") ==
        "1:9: `order` cannot be `pct(99)`; use `mixed`, `fifo`, `random`, or `pct(D)` with a depth "
        "D from 1 to 16");
  CHECK(error("buggify = 1") ==
        "1:11: `buggify` must be true or false, not an integer; for example `buggify = true`");
  CHECK(error("iterations_max = -1") ==
        "1:18: `iterations_max` is -1; it must be 0 to 9223372036854775807, for example "
        "`iterations_max = "
        "20000000`");
  CHECK(error("duration = '0s'") ==
        "1:12: `duration` is 0s; it must be more than 0s, up to 24h, for example `duration = "
        "\"30s\"`");
  CHECK(error("duration = '3 days'") ==
        "1:12: `duration` is not a duration: `3 days`; write a number and a unit (ns, us, ms, s, m "
        "or h), for example `duration = \"30s\"`");
  CHECK(error("description = 'x\\u0007'") == "no error");
  CHECK(error("description = \"x\\u0007\"") ==
        "1:15: `description` contains control characters: `x\\x07`; write one line of plain text, "
        "for "
        "example `description = \"what it is for\"`");
}

TEST_CASE("scenario errors: invalid repros and other keys of shrunk scenarios") {
  CHECK(error("layout = 'name'") == "1:10: `layout` cannot be `name`; did you mean `named`?");
  CHECK(error("kernels = 4") ==
        "1:11: `kernels` must be a string, not an integer; for example `kernels = \"default\"`");
  CHECK(error("broken = 'n3 cut off'") ==
        "1:10: `broken` must be a list of strings, not a string; for example `broken = [\"n3 cut "
        "off\"]`");
  CHECK(error("repro = 4") ==
        "1:1: `repro` must be a section, not an integer; write `[repro]` and "
        "its keys below it");
  CHECK(error("[repro]\ninvariant = 'x'") ==
        "1:2: `[repro]` has no `seed`; add it, for example `seed = 7`");
  CHECK(error("[repro]\nseed = 7") ==
        "1:2: `[repro]` has no `invariant`; add it, for example `invariant = \"linearizable\"`");
  CHECK(error("[repro]\nseed = -1\ninvariant = 'x'") ==
        "2:8: `seed` is -1; it must be 0 to 9223372036854775807, for example `seed = 7`");
  CHECK(error("[repro]\nseed = '18446744073709551616'\ninvariant = 'x'") ==
        "2:8: `seed` is not a seed: `18446744073709551616`; write an integer from 0 to "
        "18446744073709551615, for example `seed = 7`");
  CHECK(error("[repro]\nseed = 7\ninvariant = ''") ==
        "3:13: `invariant` is empty; name the invariant that failed, for example `invariant = "
        "\"linearizable\"`");
  CHECK(error("[repro]\nseed = 7\ninvariant = 'x'\nexpect = 'break'") ==
        "4:10: `expect` cannot be `break`; did you mean `breaks`?");
  CHECK(error("[repro]\nseed = 7\ninvariant = 'x'\nexpects = 'breaks'") ==
        "4:1: unknown key `expects`; did you mean `expect`?");
}

TEST_CASE("scenario errors: invalid parameters") {
  CHECK(error("[parameters]\nnode = 5") ==
        "2:1: the world `piccolo` has no parameter `node`; did you mean `nodes`?");
  CHECK(error("[parameters]\nnodes = '5'") ==
        "2:9: `nodes` must be an integer, not a string; for example `nodes = 5`");
  CHECK(error("[parameters]\nnodes = 65") ==
        "2:9: `nodes` is 65; it must be 2 to 64, for example `nodes = 5`");
  CHECK(error_of("world = 'toy'\nparameters.lease = '1h'", two_worlds()) ==
        "scenario.toml:2:20: `lease` is 3600s; it must be 10ms to 60s, for example `lease = "
        "\"2s\"`");
  CHECK(error_of("world = 'toy'\nparameters.lease = 1", two_worlds()) ==
        "scenario.toml:2:20: `lease` must be a duration in quotes, not an integer; for example "
        "`lease = \"2s\"`");
}

TEST_CASE("scenario errors: invalid percentages, sizes and rates of links") {
  CHECK(error("[link]\nloss = 0.1") ==
        "2:8: `loss` must be a percentage in quotes, not a floating-point number; for example "
        "`loss = \"0.1%\"`");
  for (const std::string text : {"1", "101%", "0.00001%", "-1%", "%", "1 %"}) {
    CHECK(
        error("[link]\nloss = '" + text + "'") ==
        "2:8: `loss` is not a percentage: `" + text +
            "`; write 0% to 100% with at most four decimal places, for example `loss = \"0.1%\"`");
  }
  CHECK(error("[link]\nqueue = '256KB'") ==
        "2:9: `queue` is not a size: `256KB`; write a number and one of B, kB, MB, GB, KiB, MiB, "
        "GiB, for example `queue = \"256KiB\"`");
  for (const std::string text : {"1MB", "0B/s", "8Mbit/s", "/s", ""}) {
    CHECK(error("[link]\nbandwidth = '" + text + "'") ==
          "2:13: `bandwidth` is not a rate above 0B/s: `" + text +
              "`; write a number and one of B, kB, MB, GB, KiB, MiB, GiB and `/s`, or `unlimited`, "
              "for example `bandwidth = \"1MB/s\"`");
  }
  CHECK(error("[link]\nmtu = 100") ==
        "2:7: `mtu` is 100; it must be 576 to 65535, for example `mtu = 1500`");
  CHECK(error("[link]\nlatency = '2h'") ==
        "2:11: `latency` is 7200s; it must be 0s to 1h, for example `latency = \"1ms\"`");
  CHECK(error("[link]\ndistribution = 'normal'") ==
        "2:16: `distribution` cannot be `normal`; available: `constant`, `uniform`, `exponential` "
        "and "
        "`long-tailed`");
  CHECK(error("[link]\nbandwidth = '1kB/s'\nqueue = '1kB'") ==
        "3:9: a queue of 1000 bytes cannot hold a packet of 1500; make `queue` at least as large "
        "as `mtu`");
}

TEST_CASE("scenario errors: invalid hosts of a link") {
  const std::string cure =
      "; write `between = [\"n1\", \"n2\"]` for both directions, or `from = \"n1\"` and `to = "
      "\"n2\"` for one";
  CHECK(error("[[links]]") == "1:1: it names no hosts" + cure);
  CHECK(error("[[links]]\nfrom = 'n1'") == "1:1: it names no hosts" + cure);
  CHECK(error("[[links]]\nbetween = ['n1', 'n2']\nto = 'n3'") ==
        "1:1: `between` cannot be combined with `from` or `to`" + cure);
  CHECK(error("[[links]]\nbetween = ['n1']") ==
        "2:11: `between` has 1 hosts; name two, for example `between = [\"n1\", \"n2\"]`");
  CHECK(error("[[links]]\nbetween = ['n1', 2]") ==
        "2:18: `between` must contain strings, not an integer; for example `between = [\"n1\", "
        "\"n2\"]`");
  CHECK(error("[[links]]\nbetween = ['n1', 'n1']") == "1:1: a link needs two different hosts");
  CHECK(error("[[links]]\nfrom = 'n1'\nto = 'n1'") == "1:1: a link needs two different hosts");
}

TEST_CASE("scenario errors: unknown kinds of faults") {
  std::string kinds = FaultSet::known();
  const std::string known = kinds.replace(kinds.find("crash"), 5, "kill") +
                            ", or of the families deploys, network, stalls, kills, power, moves, "
                            "clocks, disks, failed-syncs";
  CHECK(error("[faults]\nkinds = 'crush'") ==
        "2:9: `crush` is not a kind of fault; did you mean `kill`? use all, none, or some of " +
            known);
  CHECK(error("[faults]\nkinds = ['hup', 'crush']") ==
        "2:17: `crush` is not a kind of fault; did you mean `kill`? use all, none, or some of " +
            known);
  CHECK(error("[faults]\nkinds = ['hup,crash']") ==
        "2:10: `hup,crash` is more than one kind of fault; put each in its own quotes");
  std::string many;
  for (int index = 0; index < 100'000; ++index) many += "'hup',";
  CHECK(error("[faults]\nkinds = [" + many + "]") ==
        "2:9: `kinds` has 100000 entries, but there are only 37 kinds of faults; name each once");
  CHECK(error("[faults]\nkinds = 4") ==
        "2:9: `kinds` must be a string, or a list of strings, not an integer; for example `kinds = "
        "\"all,-hup\"`");
}

TEST_CASE("scenario errors: invalid settings for random faults") {
  for (const std::string text : {"2", "two per minute", "-1 per minute", "2 per day", "2  per 1s",
                                 "99999999999 per hour", " per minute"}) {
    CHECK(error("[faults.hup]\nrate = '" + text + "'") ==
          "2:8: `rate` is not a rate: `" + text +
              "`; write an integer, `per`, and second, minute, hour or a time such as 10s, for "
              "example `rate = \"2 per minute\"`");
  }
  CHECK(error("[faults.hup]\nrate = '200 per second'") ==
        "2:8: 200 faults in 1s are too many; use at most one per 10ms");
  CHECK(error("[faults.hup]\nfrom = '5s'\nuntil = '5s'") ==
        "3:9: faults cannot begin at or after 5s and before 5s; use a later end");
  CHECK(error("[faults]\nhup.rate = '1 per hour'\nkinds = 'crash'") ==
        "2:1: `hup` is not an enabled kind of fault; add it to `kinds`, or remove this section");
}

TEST_CASE("scenario errors: listed and random faults cannot be combined") {
  const auto excluded = [](const std::string& key) {
    return "`" + key +
           "` is for random faults, but `list` gives the exact faults; remove one of the two";
  };
  CHECK(error("[faults]\nlist = []\nkinds = 'all'") == "3:1: " + excluded("kinds"));
  CHECK(error("[faults]\nswarm = true\nlist = []") == "2:1: " + excluded("swarm"));
  CHECK(error("[faults]\nlist = []\n[faults.hup]") == "3:9: " + excluded("hup"));
  CHECK(error("[faults]\nlist = '1s x'") ==
        "2:8: `list` must be a list of strings, not a string; for example `list = [\"2s isolate n1 "
        "for 3s\"]`");
  CHECK(error("[faults]\nlist = [\"1s\\nx\"]") ==
        "2:9: `list` contains control characters: `1s\\nx`; write one line of plain text, for "
        "example `list = [\"2s isolate n1 for 3s\"]`");
}

TEST_CASE("scenario errors: the first error in the file is reported") {
  CHECK_THAT(error("[link]\nmtu = 1\n[faults]\nkinds = 4"),
             Catch::Matchers::StartsWith("2:7: `mtu`"));
  CHECK_THAT(error("[faults]\nkinds = 4\n[link]\nmtu = 1"),
             Catch::Matchers::StartsWith("2:9: `kinds`"));
  CHECK_THAT(error("[[links]]\nfrom = 1\nto = 2\n[link]\nmtu = 1"),
             Catch::Matchers::StartsWith("2:8: `from`"));
}

TEST_CASE("scenario errors: invalid TOML") {
  CHECK_THAT(error("[link"), Catch::Matchers::StartsWith("1:6: not valid TOML: "));
  CHECK_THAT(error(std::string("a\0b", 3)), Catch::Matchers::StartsWith("1:"));
  CHECK_THAT(error("# \xFF"), Catch::Matchers::StartsWith("1:2: "));
  CHECK_THAT(error("a.b.c.d.e.f.g.h.i = 1"),
             Catch::Matchers::StartsWith("1:16: a key has more than 8 parts"));
}
