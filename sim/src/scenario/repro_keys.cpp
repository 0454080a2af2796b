#include "scenario/repro_keys.hpp"

#include <array>
#include <charconv>

#include "piccolo/config/printable.hpp"
#include "scenario/words.hpp"

namespace piccolo::sim {
namespace {

// A whole number, or a string with one: TOML integers end at 2^63 - 1, but seeds at 2^64 - 1.
void read_seed(const ConfigValue& value, std::uint64_t& seed) {
  if (value.value().type == TomlValue::Type::integer) {
    return value.integer(seed, 0, INT64_MAX);
  }
  const std::string* const text = value.string("an integer");
  if (text == nullptr) return;
  const char* const end = text->data() + text->size();
  const auto [stop, error] = std::from_chars(text->data(), end, seed);
  if (error == std::errc() && stop == end) return;
  value.report(fmt::format("`{}` is not a seed: `{}`; write an integer from 0 to {}, {}",
                           value.key(), printable(*text), UINT64_MAX, value.for_example()));
}

void read_invariant(const ConfigValue& value, std::string& invariant) {
  const std::string* const text = plain_text(value);
  if (text == nullptr) return;
  if (text->empty()) {
    return value.report(fmt::format("`{}` is empty; name the invariant that failed, {}",
                                    value.key(), value.for_example()));
  }
  invariant = *text;
}

void read_digests(const ConfigValue& value, Repro& repro) {
  if (!value.value().is_section()) return value.wrong_type("a section");
  for (const TomlValue& entry : value.value().items) {
    if (const std::string* const text = plain_text(entry, value)) repro.digests[entry.key] = *text;
  }
}

void read_trace_hash(const ConfigValue& value, Repro& repro) {
  const std::string* const text = value.string("16 hexadecimal digits");
  if (text == nullptr) return;
  const char* const end = text->data() + text->size();
  const auto [stop, error] = std::from_chars(text->data(), end, repro.trace_hash.emplace(), 16);
  if (error == std::errc() && stop == end) return;
  value.report(fmt::format("`{}` is not a trace hash: `{}`; remove the key, or write one, {}",
                           value.key(), printable(*text), value.for_example()));
}

using ReproKey = Key<Repro>;

constexpr std::array of_repro{
    ReproKey{"repro", "seed", "7",
             [](const ConfigValue& value, Repro& repro) { read_seed(value, repro.seed); },
             "an integer, in quotes above 9223372036854775807", "",
             "seed for everything that the file does not fix"},
    ReproKey{"repro", "invariant", R"("linearizable")",
             [](const ConfigValue& value, Repro& repro) { read_invariant(value, repro.invariant); },
             "a name", "", "invariant that failed when the file was written"},
    ReproKey{"repro", "cause", R"("`server` aborted (SIGABRT) in main at server.cpp:9")",
             [](const ConfigValue& value, Repro& repro) {
               if (const std::string* const text = plain_text(value)) repro.cause = *text;
             },
             "one line", "", "for the crash of an executable: program, signal and location"},
    ReproKey{"repro", "digests", R"({ server = "xxh3:0123456789abcdef" })", read_digests,
             "a section of paths and digests", "",
             "digests of everything that unchanged programs have read"},
    ReproKey{"repro", "trace_hash", R"("0123456789abcdef")", read_trace_hash,
             "16 hexadecimal digits", "", "trace hash of the run when the file was written"},
    ReproKey{"repro", "version", R"("0.3.0")",
             [](const ConfigValue& value, Repro& repro) {
               if (const std::string* const text = plain_text(value)) repro.version = *text;
             },
             "one line", "", "version of Piccolo that wrote the file"},
    ReproKey{"repro", "check", R"("@acked writes")",
             [](const ConfigValue& value, Repro& repro) {
               if (const std::string* const text = plain_text(value)) repro.check = *text;
             },
             "a name", "", "check that must be evaluated for `replay --as-test` to pass"},
    ReproKey{"repro", "faults_max", "2",
             [](const ConfigValue& value, Repro& repro) {
               value.integer(repro.faults_max, 1, INT32_MAX);
             },
             "an integer", "no limit", "nearby runs do not repeat faults beyond this number"},
    ReproKey{"repro", "lasts_max", R"("2s")",
             [](const ConfigValue& value, Repro& repro) {
               value.duration(repro.lasts_max, Duration(1), std::chrono::hours(24), "up to 24h");
             },
             "a time", "no limit", "nearby runs do not prolong a fault beyond this time"},
    ReproKey{"repro", "cut_short", "true",
             [](const ConfigValue& value, Repro& repro) { value.boolean(repro.is_cut_short); },
             "true or false", "false", "shrinking stopped early, so some faults may not matter"},
    ReproKey{"repro", "expect", R"("holds")",
             [](const ConfigValue& value, Repro& repro) {
               if (const auto choice = one_of(value, expectation_names))
                 repro.breaks = *choice == 1;
             },
             "holds or breaks", "holds", "expected result in regression tests"},
};

}  // namespace

std::span<const Key<Repro>> repro_keys() { return of_repro; }

void read_repro(const TomlValue& section, Scenario& scenario, Reading& reading) {
  if (!require_section(section, reading.problems)) return;
  Repro& repro = scenario.repro.emplace();
  for (const TomlValue& entry : section.items) {
    if (read_key(entry, repro_keys(), repro, reading.problems)) continue;
    report_stray(entry, "repro", names_of(repro_keys()), reading);
  }
  for (const std::string_view needed : {"seed", "invariant"}) {
    if (section.find(needed) != nullptr) continue;
    reading.problems.report(section.key_at,
                            fmt::format("`[repro]` has no `{0}`; add it, for example `{0} = {1}`",
                                        needed, needed == "seed" ? "7" : R"("linearizable")"));
  }
}

}  // namespace piccolo::sim
