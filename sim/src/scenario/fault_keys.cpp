#include "scenario/fault_keys.hpp"

#include <array>
#include <charconv>
#include <utility>

#include "faults/kind_labels.hpp"
#include "faults/rules.hpp"
#include "piccolo/config/printable.hpp"
#include "scenario/aim_keys.hpp"

namespace piccolo::sim {
namespace {

using std::chrono::hours;

// ---- [faults] ----

std::optional<FaultSet> parsed_kinds(const std::string& text, TextPosition at, Problems& problems) {
  constexpr std::size_t message_max = 1000;
  const auto kinds = FaultSet::parse(text);
  if (kinds) return *kinds;
  problems.report(at, printable(kinds.error(), message_max));
  return std::nullopt;
}

// Checks each word together with those before it, to report a problem at the right place.
void read_kind_list(const ConfigValue& list, FaultSet& kinds) {
  constexpr std::size_t words_max = fault_kinds + 1;  // `all`, followed by excluded kinds
  if (list.value().items.size() > words_max) {
    return list.report(
        fmt::format("`{}` has {} entries, but there are only {} kinds of faults; name each once",
                    list.key(), list.value().items.size(), fault_kinds));
  }
  std::string text;
  FaultSet all;
  for (const TomlValue& entry : list.value().items) {
    const std::string* const word = plain_text(entry, list);
    if (word == nullptr) return;
    if (word->find(',') != std::string::npos) {
      return list.problems().report(
          entry.at, fmt::format("`{}` is more than one kind of fault; put each in its own quotes",
                                printable(*word)));
    }
    text += (text.empty() ? "" : ",") + *word;
    const auto so_far = parsed_kinds(text, entry.at, list.problems());
    if (!so_far) return;
    all = *so_far;
  }
  kinds = all;
}

void read_kinds(const ConfigValue& value, FaultTarget& into) {
  const TomlValue& given = value.value();
  if (given.type == TomlValue::Type::list) return read_kind_list(value, into.scenario.faults);
  const std::string* const text = value.string("a string, or a list of strings");
  if (text == nullptr) return;
  if (const auto kinds = parsed_kinds(*text, given.at, value.problems())) {
    into.scenario.faults = *kinds;
  }
}

void read_list(const ConfigValue& value, FaultTarget& into) {
  read_lines(value, into.scenario.listed.emplace(), into.reading);
}

using FaultKey = Key<FaultTarget>;

constexpr std::array of_faults{
    FaultKey{"faults", "kinds", R"("all,-hup")", read_kinds,
             "all, none, KIND,KIND or all,-KIND; or a list of these", "the world's",
             "kinds or families of random faults"},
    FaultKey{
        "faults", "swarm", "true",
        [](const ConfigValue& value, FaultTarget& into) {
          value.boolean(into.scenario.profile.swarm);
        },
        "true or false", "false",
        "true: each seed uses only some of the kinds, each with its own frequency and duration"},
    FaultKey{"faults", "at_steps", "false",
             [](const ConfigValue& value, FaultTarget& into) {
               value.boolean(into.scenario.profile.at_steps);
             },
             "true or false", "true",
             "true: half of the crashes, power losses and pauses begin at a step of the program"},
    FaultKey{"faults", "steady", "true",
             [](const ConfigValue& value, FaultTarget& into) {
               value.boolean(into.scenario.profile.steady);
             },
             "true or false", "false",
             "true: faults come at an even rate from time 0, without themes"},
    FaultKey{"faults", "hosts_max", "1",
             [](const ConfigValue& value, FaultTarget& into) {
               read_hosts_max(value, into.scenario.profile);
             },
             "a number, or minority", "",
             "at most this many hosts are faulty at once; also with `list`"},
    FaultKey{"faults", "max", "1",
             [](const ConfigValue& value, FaultTarget& into) {
               read_count_max(value, into.scenario.profile.count_max);
             },
             "a number", "",
             "at most this many faults in a run, not counting upgrades and preemptions"},
    FaultKey{"faults", "targets", R"("leader,clients")",
             [](const ConfigValue& value, FaultTarget& into) {
               read_targets(value, into.scenario.profile.aim);
             },
             "nodes, clients, all, roles and names, comma-separated", "nodes and roles",
             "what the faults hit"},
    FaultKey{"faults", "files", R"("*.wal")",
             [](const ConfigValue& value, FaultTarget& into) {
               read_files(value, into.scenario.profile.aim);
             },
             "a glob pattern", "all", "disk faults hit only these files"},
    FaultKey{"faults", "when", R"("locked")",
             [](const ConfigValue& value, FaultTarget& into) {
               read_probe(value, into.scenario.profile.aim);
             },
             "the name of a probe", "", "each fault begins just after this probe"},
    FaultKey{"faults", "list", R"(["2s isolate n1 for 3s"])", read_list, "a list of faults", "",
             "exactly these faults instead of random ones"},
};

// ---- [faults.KIND] ----

using Named = std::pair<std::string_view, Duration>;

constexpr std::array times{Named{"second", std::chrono::seconds(1)},
                           Named{"minute", std::chrono::minutes(1)}, Named{"hour", hours(1)}};

std::optional<Duration> parse_period(std::string_view text) {
  for (const auto& [name, time] : times) {
    if (text == name) return time;
  }
  const auto time = parse_duration(text);
  return time ? std::optional(*time) : std::nullopt;
}

std::optional<FaultRate> parse_rate(std::string_view text) {
  constexpr std::string_view per = " per ";
  const std::size_t middle = text.find(per);
  if (middle == std::string_view::npos) return std::nullopt;
  FaultRate rate;
  const auto [end, error] = std::from_chars(text.data(), text.data() + middle, rate.count);
  const auto period = parse_period(text.substr(middle + per.size()));
  if (error != std::errc() || end != text.data() + middle || !period) return std::nullopt;
  rate.per = *period;
  return rate;
}

void read_rate(const ConfigValue& value, KindProfile& profile) {
  const std::string* const text = value.string("a rate in quotes");
  if (text == nullptr) return;
  const auto rate = parse_rate(*text);
  if (!rate) {
    return value.report(
        fmt::format("`{}` is not a rate: `{}`; write an integer, `per`, and second, minute, hour "
                    "or a time such as 10s, {}",
                    value.key(), printable(*text), value.for_example()));
  }
  KindProfile alone;
  alone.rate = rate;
  const std::string complaint = complaint_about(alone);
  if (!complaint.empty()) return value.report(complaint);
  profile.rate = rate;
}

using KindKey = Key<KindProfile>;

constexpr std::array of_kinds{
    KindKey{"faults.KIND", "rate", R"("2 per minute")", read_rate,
            "N per second, minute, hour or TIME", "10 per minute; random with `swarm`",
            "average number of faults, in seeds that use the kind"},
    KindKey{"faults.KIND", "from", R"("5s")",
            [](const ConfigValue& value, KindProfile& profile) {
              value.duration(profile.from, Duration(0), hours(24), "0s to 24h");
            },
            "a time up to 24h", "0s", "faults start at this time or later"},
    KindKey{"faults.KIND", "until", R"("20s")",
            [](const ConfigValue& value, KindProfile& profile) {
              value.duration(profile.until, Duration(1), hours(24), "more than 0s, up to 24h");
            },
            "a time up to 24h", "the end", "faults start before this time"},
    KindKey{"faults.KIND", "max", "1",
            [](const ConfigValue& value, KindProfile& profile) {
              read_count_max(value, profile.count_max);
            },
            "a number", "", "at most this many faults in a run"},
    KindKey{
        "faults.KIND", "targets", R"("leader,clients")",
        [](const ConfigValue& value, KindProfile& profile) { read_targets(value, profile.aim); },
        "nodes, clients, all, roles and names, comma-separated", "as in `[faults]`",
        "what the faults hit"},
    KindKey{"faults.KIND", "files", R"("*.wal")",
            [](const ConfigValue& value, KindProfile& profile) { read_files(value, profile.aim); },
            "a glob pattern", "as in `[faults]`", "disk faults hit only these files"},
    KindKey{"faults.KIND", "when", R"("locked")",
            [](const ConfigValue& value, KindProfile& profile) { read_probe(value, profile.aim); },
            "the name of a probe", "as in `[faults]`", "each fault begins just after this probe"},
    KindKey{"faults.KIND", "form", R"("fail syncs")",
            [](const ConfigValue& value, KindProfile& profile) {
              if (const std::string* const text = plain_text(value)) profile.form = *text;
            },
            "a substring of a fault line", "all", "only faults with this text in their line"},
    KindKey{"faults.KIND", "lasts", R"("2s..8s")", read_lasts, "TIME or TIME..TIME",
            "10ms to 10s, mostly short", "how long each fault lasts"},
};

void note_place_of_targets(const TomlValue& section, FaultAim& aim, const Reading& reading) {
  if (const TomlValue* const targets = section.find("targets"))
    aim.place = place(reading.source_name, targets->at);
}

void read_profile(const TomlValue& section, FaultKind kind, Scenario& scenario, Reading& reading) {
  if (!section.is_section()) {
    return reading.problems.report(
        section.key_at, fmt::format("`{0}` must be a section, not {1}; write `[faults.{0}]` and "
                                    "its keys below it",
                                    section.key, with_article(section.type)));
  }
  if (!scenario.faults.has(kind) && !is_always_enabled(kind)) {
    reading.problems.report(
        section.key_at,
        fmt::format(
            "`{}` is not an enabled kind of fault; add it to `kinds`, or remove this section",
            section.key));
  }
  KindProfile& profile = scenario.profile.of(kind);
  for (const TomlValue& entry : section.items) {
    if (read_key(entry, fault_kind_keys(), profile, reading.problems)) continue;
    report_stray(entry, "faults." + section.key, names_of(fault_kind_keys()), reading);
  }
  note_place_of_targets(section, profile.aim, reading);
  check_keys_of_kind(section, kind, profile, reading.problems);
  const std::string complaint = complaint_about(profile);
  if (complaint.empty()) return;
  const TomlValue* const until = section.find("until");
  const TomlValue* const from = section.find("from");
  reading.problems.report(until != nullptr  ? until->at
                          : from != nullptr ? from->at
                                            : section.key_at,
                          complaint);
}

// ---- all keys ----

void read_entry(const TomlValue& entry, Scenario& scenario, Reading& reading) {
  FaultTarget into{scenario, reading};
  if (read_key(entry, fault_keys(), into, reading.problems)) return;
  if (const auto kind = parse_fault_kind(entry.key)) {
    return read_profile(entry, *kind, scenario, reading);
  }
  std::vector<std::string_view> names = names_of(fault_keys());
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    names.push_back(fault_kind_name(static_cast<FaultKind>(kind)));
  }
  names.push_back(fault_kind_label(FaultKind::crash));
  report_stray(entry, "faults", names, reading);
}

bool any_takes_files(const FaultSet& kinds) {
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (kinds.has(kind) && rules_of(kind).takes_files) return true;
  }
  return false;
}

}  // namespace

std::span<const Key<FaultTarget>> fault_keys() { return of_faults; }
std::span<const Key<KindProfile>> fault_kind_keys() { return of_kinds; }

void read_faults(const TomlValue& section, Scenario& scenario, Reading& reading) {
  if (!require_section(section, reading.problems)) return;
  const bool listed = section.find("list") != nullptr;
  // The sections of single kinds check whether the kind is enabled.
  if (const TomlValue* const kinds = section.find("kinds")) read_entry(*kinds, scenario, reading);
  scenario.stated.fault_kinds = section.find("kinds") != nullptr;
  for (const TomlValue& entry : section.items) {
    if (listed && entry.key != "list" && entry.key != "hosts_max" && entry.key != "preempt") {
      reading.problems.report(
          entry.key_at,
          fmt::format(
              "`{}` is for random faults, but `list` gives the exact faults; remove one of the two",
              printable(entry.key)));
    } else if (entry.key != "kinds") {
      read_entry(entry, scenario, reading);
    }
  }
  note_place_of_targets(section, scenario.profile.aim, reading);
  if (const TomlValue* const files = section.find("files");
      files != nullptr && !any_takes_files(scenario.faults)) {
    reading.problems.report(files->key_at,
                            "none of the `kinds` can be limited to some files; add one such as "
                            "damage, or remove `files`");
  }
}

void read_lines(const ConfigValue& value, std::vector<ListedFault>& lines, const Reading& reading) {
  if (value.value().type != TomlValue::Type::list) return value.wrong_type("a list of strings");
  for (const TomlValue& entry : value.value().items) {
    if (const std::string* const line = plain_text(entry, value)) {
      lines.push_back({place(reading.source_name, entry.at), *line});
    }
  }
}

std::string format_rate(const FaultRate& rate) {
  for (const auto& [name, time] : times) {
    if (rate.per == time) return fmt::format("{} per {}", rate.count, name);
  }
  return fmt::format("{} per {}", rate.count, format_duration(rate.per));
}

}  // namespace piccolo::sim
