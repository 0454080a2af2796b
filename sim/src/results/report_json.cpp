#include "results/report_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "piccolo/config/printable.hpp"
#include "results/stored_flags.hpp"
#include "results/sweep_summary.hpp"
#include "results/warnings_json.hpp"
#include "run/failure.hpp"
#include "trace/json_text.hpp"

namespace piccolo::sim {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::array end_names{"all_seeds",   "failures_max", "time_budget",
                               "interrupted", "wrong_setup",  "hang"};

Json counts_by_name(const std::vector<NamedCount>& counts) {
  Json object = Json::object();
  for (const NamedCount& count : counts) object[count.name] = count.value;
  return object;
}

std::vector<NamedCount> named_counts(const Json& object) {
  std::vector<NamedCount> counts;
  for (const auto& [name, value] : object.items()) {
    counts.push_back({name, value.get<std::uint64_t>()});
  }
  return counts;
}

std::string hex(std::uint64_t number) { return fmt::format("{:016x}", number); }

std::uint64_t unhex(const Json& text) { return std::stoull(text.get<std::string>(), nullptr, 16); }

Json json_of_families(Families families) {
  Json names = Json::array();
  for (std::size_t index = 0; index < family_names.size(); ++index) {
    if ((families >> index & 1U) != 0) names.push_back(family_names[index]);
  }
  return names;
}

Json json_of_faults(const FaultCounts& faults) {
  Json object = Json::object();
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    object[std::string(fault_kind_name(kind))] = {{"injected", faults[kind].injected},
                                                  {"observed", faults[kind].observed}};
  }
  return object;
}

FaultCounts faults_in(const Json& object) {
  FaultCounts faults;
  for (const auto& [name, count] : object.items()) {
    const auto kind = parse_fault_kind(name);
    if (!kind) throw std::invalid_argument("`" + name + "` is not a kind of fault");
    faults[*kind].injected = count.at("injected").get<std::uint64_t>();
    faults[*kind].observed = count.at("observed").get<std::uint64_t>();
  }
  return faults;
}

}  // namespace

const char* name_of(CampaignEnd end) noexcept { return end_names[static_cast<std::size_t>(end)]; }

CampaignEnd end_in(const Json& json) {
  const auto name = json.get<std::string>();
  for (std::size_t index = 0; index < end_names.size(); ++index) {
    if (name == end_names[index]) return static_cast<CampaignEnd>(index);
  }
  throw std::invalid_argument("`" + name + "` is not a valid reason for a campaign to end");
}

Json json_of_unfinished(const CampaignResult::Unfinished& unfinished) {
  if (unfinished.seeds == 0) return {{"seeds", 0}};
  Json json{{"seeds", unfinished.seeds},
            {"first_seed", unfinished.first_seed},
            {"reason", unfinished.reason}};
  if (!unfinished.stack.empty()) json["stack"] = unfinished.stack;
  return json;
}

CampaignResult::Unfinished unfinished_in(const Json& json) {
  return {json.at("seeds").get<std::uint64_t>(), json.value("first_seed", std::uint64_t{0}),
          one_line(json.value("reason", "")), printable_lines(json.value("stack", ""))};
}

Json json_of_head(const CampaignHead& head) {
  Json json{{"program", head.program},
            {"world", head.world},
            {"flags", with_stored_names(head.flags)},
            {"kinds_of_faults", head.faults.to_string()},
            {"demanded_faults", head.demanded.to_string()},
            {"first_seed", head.seeds.first},
            {"last_seed", head.seeds.last},
            {"shard", head.shard.index + 1},
            {"shards", head.shard.count},
            {"strict", head.strict}};
  if (head.has_optional_faults) json["optional_faults"] = true;
  if (head.finishes_sweep) json["finish_sweep"] = true;
  if (head.has_default_faults) json["default_faults"] = true;
  if (!head.ruled_out.empty()) json["ruled_out_by_trusted"] = head.ruled_out.to_string();
  if (head.control_option != CampaignHead().control_option)
    json["control_option"] = head.control_option;
  return json;
}

namespace {

FaultSet fault_set_in(const Json& json) {
  const auto faults = FaultSet::parse(json.get<std::string>());
  if (!faults) throw std::invalid_argument(faults.error());
  return *faults;
}

Json json_of_checks(std::vector<RunTotals::Check> checks) {
  std::ranges::sort(checks, {}, &RunTotals::Check::name);  // as the probes below
  Json list = Json::array();
  for (const RunTotals::Check& each : checks) {
    list.push_back({{"name", each.name},
                    {"evaluations", each.evaluations},
                    {"during_faults", each.during_faults},
                    {"detects_loss", each.detects_loss}});
  }
  return list;
}

std::vector<RunTotals::Check> checks_in(const Json& list) {
  std::vector<RunTotals::Check> checks;
  for (const Json& each : list) {
    checks.push_back(
        {each.at("name").get<std::string>(), each.at("evaluations").get<std::uint64_t>(),
         each.at("during_faults").get<std::uint64_t>(), each.at("detects_loss").get<bool>()});
  }
  return checks;
}

Json json_of_error_lines(const std::vector<RunTotals::ErrorLine>& lines) {
  Json list = Json::array();
  for (const RunTotals::ErrorLine& each : lines) {
    list.push_back({{"words", each.words},
                    {"seeds", each.runs},
                    {"seed", each.seed},
                    {"example", each.example}});
  }
  return list;
}

std::vector<RunTotals::ErrorLine> error_lines_in(const Json& list) {
  std::vector<RunTotals::ErrorLine> lines;
  for (const Json& each : list) {
    lines.push_back({each.at("words").get<std::string>(), each.at("seeds").get<std::uint64_t>(),
                     each.at("seed").get<std::uint64_t>(),
                     one_line(each.at("example").get<std::string>())});
  }
  return lines;
}

// Sorted, because the order in which they first came depends on the shards.
Json json_of_attempts(const std::vector<RunTotals::Attempts>& commands) {
  std::map<std::string, const RunTotals::Attempts*> sorted;
  for (const RunTotals::Attempts& each : commands) sorted[each.command] = &each;
  Json list = Json::array();
  for (const auto& [command, each] : sorted) {
    list.push_back({{"command", command},
                    {"passed", each->passed},
                    {"failed", each->failed},
                    {"disturbed", each->disturbed},
                    {"cut_off", each->cut_off},
                    {"longest_ns", each->longest.count()},
                    {"wrong_answers", each->wrong_answers}});
    if (each->wrong_answers == 0) continue;
    list.back()["wrong_answer"] = {{"seed", each->wrong_answer.seed},
                                   {"text", each->wrong_answer.text}};
  }
  return list;
}

std::vector<RunTotals::Attempts> attempts_in(const Json& list) {
  std::vector<RunTotals::Attempts> commands;
  for (const Json& json : list) {
    RunTotals::Attempts& each = commands.emplace_back();
    each.command = one_line(json.at("command").get<std::string>());
    json.at("passed").get_to(each.passed);
    json.at("failed").get_to(each.failed);
    json.at("disturbed").get_to(each.disturbed);
    json.at("cut_off").get_to(each.cut_off);
    each.longest = Duration(json.at("longest_ns").get<std::int64_t>());
    json.at("wrong_answers").get_to(each.wrong_answers);
    if (each.wrong_answers == 0) continue;
    json.at("wrong_answer").at("seed").get_to(each.wrong_answer.seed);
    each.wrong_answer.text = one_line(json.at("wrong_answer").at("text").get<std::string>());
  }
  return commands;
}

Json json_of_cases(const std::vector<RunTotals::Case>& cases) {
  Json list = Json::array();
  for (const RunTotals::Case& each : cases) {
    list.push_back({{"client", each.client},
                    {"class", each.class_name},
                    {"name", each.name},
                    {"passes", each.passes},
                    {"met_faults", each.met_faults},
                    {"failed_seeds", each.failed_runs}});
    if (each.failed_runs > 0)
      list.back().update({{"seed", each.failure.seed}, {"message", each.failure.text}});
  }
  return list;
}

std::vector<RunTotals::Case> cases_in(const Json& list) {
  std::vector<RunTotals::Case> cases;
  for (const Json& json : list) {
    RunTotals::Case& each = cases.emplace_back();
    each.client = one_line(json.at("client").get<std::string>());
    each.class_name = one_line(json.at("class").get<std::string>());
    each.name = one_line(json.at("name").get<std::string>());
    json.at("passes").get_to(each.passes);
    json.at("met_faults").get_to(each.met_faults);
    json.at("failed_seeds").get_to(each.failed_runs);
    each.failure = {json.value("seed", std::uint64_t{0}), one_line(json.value("message", ""))};
  }
  return cases;
}

Json json_of_known(const RunTotals& totals) {
  Json patterns = Json::array();
  for (const KnownCount& each : totals.known) {
    patterns.push_back({{"pattern", each.pattern}, {"seeds", each.runs}});
    if (each.runs > 0) patterns.back().update({{"seed", each.seed}, {"example", each.example}});
  }
  return {{"seeds", totals.runs_with_known},
          {"seeds_ended", totals.runs_ended_by_known},
          {"patterns", patterns}};
}

Json json_of_depth(const Depth& depth) {
  // By name, because the order in which probes first came depends on the shards.
  std::vector<ProbeDepth> sorted = depth.probes;
  std::ranges::sort(sorted, {}, &ProbeDepth::name);
  Json probes = Json::object();
  for (const ProbeDepth& each : sorted)
    probes[each.name] = {{"before", each.before}, {"during", each.during}, {"after", each.after}};
  return {{"seeds_with_faults", depth.runs_with_faults},
          {"seeds_with_progress", depth.runs_with_progress},
          {"progress", depth.progress},
          {"progress_during", depth.progress_during},
          {"probes", probes}};
}

Depth depth_in(const Json& json) {
  Depth depth;
  json.at("seeds_with_faults").get_to(depth.runs_with_faults);
  json.at("seeds_with_progress").get_to(depth.runs_with_progress);
  json.at("progress").get_to(depth.progress);
  json.at("progress_during").get_to(depth.progress_during);
  for (const auto& [name, runs] : json.at("probes").items()) {
    depth.probes.push_back({one_line(name), runs.at("before").get<std::uint64_t>(),
                            runs.at("during").get<std::uint64_t>(),
                            runs.at("after").get<std::uint64_t>()});
  }
  return depth;
}

void read_known_counts(const Json& json, RunTotals& totals) {
  json.at("seeds").get_to(totals.runs_with_known);
  json.at("seeds_ended").get_to(totals.runs_ended_by_known);
  for (const Json& each : json.at("patterns")) {
    totals.known.push_back(
        {one_line(each.at("pattern").get<std::string>()), each.at("seeds").get<std::uint64_t>(),
         each.value("seed", std::uint64_t{0}), one_line(each.value("example", ""))});
  }
}

}  // namespace

CampaignHead head_in(const Json& json) {
  CampaignHead head;
  json.at("program").get_to(head.program);
  json.at("world").get_to(head.world);
  head.flags = with_current_names(json.at("flags").get<std::string>());
  head.faults = fault_set_in(json.at("kinds_of_faults"));
  head.demanded = fault_set_in(json.at("demanded_faults"));
  head.has_optional_faults = json.value("optional_faults", false);
  head.has_default_faults = json.value("default_faults", false);
  head.ruled_out = fault_set_in(json.value("ruled_out_by_trusted", Json("none")));
  head.finishes_sweep = json.value("finish_sweep", false);
  head.control_option = one_line(json.value("control_option", head.control_option));
  json.at("first_seed").get_to(head.seeds.first);
  json.at("last_seed").get_to(head.seeds.last);
  json.at("shards").get_to(head.shard.count);
  const auto shard = json.at("shard").get<std::uint32_t>();
  if (shard == 0 || shard > head.shard.count) throw std::invalid_argument("no such shard");
  head.shard.index = shard - 1;
  head.subject = json.value("subject", "");
  json.at("strict").get_to(head.strict);
  return head;
}

Json json_of_totals(const RunTotals& totals) {
  Json sites = Json::object();
  for (const SiteCount& site : totals.sites) {
    sites[site.site] = {{"passed", site.passed}, {"fired", site.fired}};
  }
  Json json{{"seeds", totals.runs},
            {"events", totals.events},
            {"virtual_ns", totals.virtual_time.count()},
            {"counters", counts_by_name(totals.counters)},
            {"sometimes", counts_by_name(totals.sometimes)},
            {"depth", json_of_depth(totals.depth)},
            {"checks", json_of_checks(totals.checks)},
            {"requirements", json_of_requirements(totals.requirements)},
            {"buggify", sites},
            {"faults", json_of_faults(totals.faults)},
            {"warnings", json_of_warnings(totals.warnings)},
            {"error_lines", json_of_error_lines(totals.error_lines)},
            {"excused", json_of_error_lines(totals.excused)},
            {"exits", json_of_error_lines(totals.exits)},
            {"cases", json_of_cases(totals.cases)},
            {"families", json_of_families(totals.families)},
            {"attempts", json_of_attempts(totals.attempts)},
            {"known", json_of_known(totals)},
            {"fingerprint", hex(totals.fingerprint)}};
  if (!totals.sweeps.empty()) json["sweeps"] = json_of_sweeps(totals.sweeps);
  if (totals.runs_with_connection + totals.runs_without_connection > 0) {
    json["connections"] = {{"seeds_with", totals.runs_with_connection},
                           {"seeds_without", totals.runs_without_connection}};
  }
  return json;
}

RunTotals totals_in(const Json& json) {
  RunTotals totals;
  json.at("seeds").get_to(totals.runs);
  json.at("events").get_to(totals.events);
  totals.virtual_time = Duration(json.at("virtual_ns").get<std::int64_t>());
  totals.counters = named_counts(json.at("counters"));
  totals.sometimes = named_counts(json.at("sometimes"));
  totals.checks = checks_in(json.value("checks", Json::array()));
  totals.requirements = requirements_in(json.value("requirements", Json::array()));
  for (const auto& [site, count] : json.at("buggify").items()) {
    totals.sites.push_back(
        {site, count.at("passed").get<std::uint64_t>(), count.at("fired").get<std::uint64_t>()});
  }
  totals.faults = faults_in(json.at("faults"));
  totals.warnings = warnings_in(json.at("warnings"));
  if (const auto connections = json.find("connections"); connections != json.end()) {
    connections->at("seeds_with").get_to(totals.runs_with_connection);
    connections->at("seeds_without").get_to(totals.runs_without_connection);
  }
  totals.error_lines = error_lines_in(json.value("error_lines", Json::array()));
  totals.excused = error_lines_in(json.value("excused", Json::array()));
  totals.exits = error_lines_in(json.value("exits", Json::array()));
  totals.cases = cases_in(json.value("cases", Json::array()));
  totals.sweeps = sweeps_in(json.value("sweeps", Json::array()));
  for (const Json& name : json.value("families", Json::array())) {
    if (const auto family = parse_family(name.get<std::string>()))
      totals.families |= family_bit(*family);
  }
  totals.attempts = attempts_in(json.value("attempts", Json::array()));
  totals.fingerprint = unhex(json.at("fingerprint"));
  if (json.contains("known")) read_known_counts(json.at("known"), totals);
  if (json.contains("depth")) totals.depth = depth_in(json.at("depth"));
  return totals;
}

Json json_of_failure(const CampaignHead& head, const RunResult& run) {
  return {{"seed", run.seed},
          {"invariant", run.violation->invariant},
          {"origin", origin_name(*run.violation)},
          {"detail", clipped(run.violation->detail)},
          {"explanation", clipped(run.violation->full_text())},
          {"cause", run.violation->cause},
          {"signature", signature(*run.violation)},
          {"liveness", run.violation->liveness},
          {"theme", run.theme},
          {"virtual_time_ns", run.violation->at.count()},
          {"event", run.violation->event ? Json(*run.violation->event) : Json()},
          {"events", run.totals.events},
          {"trace_hash", hex(run.trace_hash)},
          {"replay", with_stored_names(replay_command(head, run.seed))}};
}

RunResult failure_in(const Json& json) {
  RunResult run;
  json.at("seed").get_to(run.seed);
  run.trace_hash = unhex(json.at("trace_hash"));
  json.at("events").get_to(run.totals.events);
  Violation violation;
  json.at("invariant").get_to(violation.invariant);
  json.at("detail").get_to(violation.detail);
  violation.explanation = json.value("explanation", violation.detail);
  json.at("liveness").get_to(violation.liveness);
  violation.at = Duration(json.at("virtual_time_ns").get<std::int64_t>());
  violation.cause = one_line(json.value("cause", ""));
  violation.failure.group = one_line(json.value("signature", ""));
  if (const Json event = json.value("event", Json()); !event.is_null())
    violation.event = event.get<std::uint64_t>();
  read_origin(json.value("origin", ""), violation);
  run.violation = std::move(violation);
  run.theme = one_line(json.value("theme", ""));
  return run;
}

namespace {

Json json_of_group(const CampaignHead& head, const FailureGroup& group) {
  Json examples = Json::array();
  for (const RunResult& run : group.examples) examples.push_back(json_of_failure(head, run));
  return {{"signature", group.signature},
          {"seeds", group.seeds},
          {"quickest", group.quickest.seed},
          {"examples", examples}};
}

Json json_of_idle_faults(const CampaignHead& head, const RunTotals& totals) {
  Json names = Json::array();
  for (const FaultKind kind : without_effect(head, totals)) names.push_back(fault_kind_name(kind));
  return names;
}

// The reasons for exit code 6.
Json json_of_not_tested(const Report& report) {
  Json texts = Json::array();
  for (const Shortfall& each : shortfalls(report)) {
    // JSON keeps the earlier name of this kind of fault.
    const bool is_of_kill = each.text.starts_with("kill had no effect");
    if (each.fails)
      texts.push_back(is_of_kill ? "crash" + each.text.substr(each.text.find(' ')) : each.text);
  }
  return texts;
}

}  // namespace

std::string json_report(const Report& report) {
  const CampaignResult& result = report.result;
  Json json = json_of_head(report.head);
  json["seeds_planned"] = result.planned;
  json["failed"] = result.failed;
  json["unfinished"] = json_of_unfinished(result.unfinished);
  json["end"] = name_of(result.end);
  json["wall_ns"] = result.wall_time.count();
  json.update(json_of_totals(result.totals));
  json["without_effect"] = json_of_idle_faults(report.head, result.totals);
  json["never_bit"] = json.value("without_effect", Json());  // deprecated
  json["never_seen"] = never_seen(result.totals);
  json["not_tested"] = json_of_not_tested(report);
  Json failures = Json::array();
  for (const FailureGroup& group : result.groups) {
    failures.push_back(json_of_group(report.head, group));
  }
  json["failures"] = failures;
  for (const FailureCause& cause : report.causes) {
    Json shown = json_of_failure(report.head, cause.run);
    for (const FailureCause::Seed& each : cause.seeds)
      shown["seeds"].push_back({{"seed", each.seed}, {"needs", json_of_families(each.needs)}});
    if ((cause.seeds.front().needs & lost_hosts_bit) != 0) shown["needs_lost_host"] = true;
    json["causes"].push_back(std::move(shown));
  }
  return json_text(json, 2) + "\n";
}

std::string json_of_run(const CampaignHead& head, const RunResult& run, const ReproVerdict* repro) {
  Json json = json_of_head(head);
  json["seed"] = run.seed;
  const Report report = report_of(head, run);
  json["failed"] = report.result.failed;
  json["unfinished"] = json_of_unfinished(report.result.unfinished);
  json.update(json_of_totals(run.totals));
  json["without_effect"] = json_of_idle_faults(head, run.totals);
  json["never_bit"] = json.value("without_effect", Json());  // deprecated
  json["not_tested"] = json_of_not_tested(report);
  json["violation"] = report.result.failed > 0 ? json_of_failure(head, run) : Json();
  json["trace_hash"] = hex(run.trace_hash);
  if (!run.value_path.empty()) json["path"] = run.value_path;
  if (repro != nullptr) {
    json["repro"] = {
        {"result", repro->result.empty() ? Json() : Json(repro->result)},
        {"changes", repro->changes},
        {"nearby_runs", repro->nearby_runs},
        {"failing_nearby", repro->failing_nearby ? Json(*repro->failing_nearby) : Json()}};
  }
  return json_text(json, 2) + "\n";
}

}  // namespace piccolo::sim
