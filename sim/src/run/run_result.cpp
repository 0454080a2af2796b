#include "piccolo/sim/run_result.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "run/case_counts.hpp"
#include "run/error_lines.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t signature_max = 160;

bool is_digit(char c) noexcept { return c >= '0' && c <= '9'; }
bool is_hex(char c) noexcept { return is_digit(c) || (c >= 'a' && c <= 'f'); }

bool is_word(char c) noexcept { return is_digit(c) || (c >= 'a' && c <= 'z') || c == '_'; }

std::size_t length_of(std::string_view text, bool (*belongs)(char) noexcept) noexcept {
  return static_cast<std::size_t>(std::find_if_not(text.begin(), text.end(), belongs) -
                                  text.begin());
}

// The length of the number or time at the beginning of the text: 3, 1.5s, 10us. Hexadecimal numbers
// are only recognised if they have at least eight digits.
std::size_t number_length(std::string_view text) noexcept {
  const std::size_t hex = length_of(text, is_hex);
  if (hex >= 8) return hex;
  std::size_t length = length_of(text, is_digit);
  if (length == 0) return 0;
  if (text.substr(length).starts_with('.')) {
    const std::size_t fraction = length_of(text.substr(length + 1), is_digit);
    if (fraction > 0) length += 1 + fraction;
  }
  const std::string_view rest = text.substr(length);
  const std::string_view unit = rest.substr(0, length_of(rest, is_word));
  const bool is_time = unit == "s" || unit == "ms" || unit == "us" || unit == "ns";
  return length + (is_time ? unit.size() : 0);
}

// Usually all runs have the same names in the same order, so `hint` is tried first.
template <class Count>
Count& entry(std::vector<Count>& counts, std::size_t hint, std::string Count::* name,
             const std::string& wanted) {
  if (hint < counts.size() && counts[hint].*name == wanted) return counts[hint];
  const auto found = std::find_if(counts.begin(), counts.end(),
                                  [&](const Count& count) { return count.*name == wanted; });
  if (found != counts.end()) return *found;
  Count& added = counts.emplace_back();
  added.*name = wanted;
  return added;
}

void add_counts(std::vector<NamedCount>& to, const std::vector<NamedCount>& from) {
  for (std::size_t index = 0; index < from.size(); ++index) {
    entry(to, index, &NamedCount::name, from[index].name).value += from[index].value;
  }
}

void add_depth(Depth& to, const Depth& from) {
  to.runs_with_faults += from.runs_with_faults;
  to.runs_with_progress += from.runs_with_progress;
  to.progress += from.progress;
  to.progress_during += from.progress_during;
  for (std::size_t index = 0; index < from.probes.size(); ++index) {
    ProbeDepth& probe = entry(to.probes, index, &ProbeDepth::name, from.probes[index].name);
    probe.before += from.probes[index].before;
    probe.during += from.probes[index].during;
    probe.after += from.probes[index].after;
  }
}

// Their texts come from programs, so each seed could add new ones. Those of the lowest seeds stay,
// and above all those that decide the exit code.
void limit_seeded_warnings(std::vector<RunWarning>& warnings) {
  constexpr std::ptrdiff_t seeded_max = 64;
  const auto has_seed = [](const RunWarning& each) { return each.seed.has_value(); };
  const auto order = [](const RunWarning& each) {
    return std::tuple(each.seed && !each.is_refusal, each.seed, std::string_view(each.text));
  };
  for (auto count = std::ranges::count_if(warnings, has_seed); count > seeded_max; --count)
    warnings.erase(std::ranges::max_element(warnings, {}, order));
}

// Appends `line` with `#` instead of numbers and times. The names of secrets keep their digits.
std::string without_numbers(std::string text, std::string_view line) {
  while (!line.empty() && text.size() < signature_max) {
    if (line.starts_with(secret_reference_start) && line.contains('}')) {
      text += line.substr(0, line.find('}'));
      line.remove_prefix(line.find('}'));
    }
    const std::size_t number = number_length(line);
    text += number > 0 ? '#' : line.front();
    line.remove_prefix(std::max<std::size_t>(number, 1));
  }
  return text;
}

// Warnings that name a seed are one if only their numbers differ, with the text of the lowest seed.
// Those of real calls are one if they have the same stack, whatever their nodes and paths are.
void add_warnings(std::vector<RunWarning>& to, const std::vector<RunWarning>& from) {
  const auto pattern = [](const RunWarning& each) {
    const std::size_t stack = each.is_refusal ? each.text.find('\n') : std::string::npos;
    if (stack != std::string::npos) return each.text.substr(stack);
    if (each.seed && !each.pattern.empty()) return each.pattern;
    return each.seed ? without_numbers("#", each.text) : std::string();
  };
  for (std::size_t index = 0; index < from.size(); ++index) {
    const RunWarning& warning = from[index];
    const auto alike = warning.seed ? std::ranges::find(to, pattern(warning), pattern) : to.end();
    if (alike == to.end()) {
      entry(to, index, &RunWarning::text, warning.text).add(warning);
      continue;
    }
    if (warning.seed < alike->seed) alike->text = warning.text;
    // A run counts once, however many variants it has.
    const auto first = std::ranges::find(from, pattern(warning), pattern);
    if (&*first == &warning) alike->add(warning);
  }
  limit_seeded_warnings(to);
}

void add_attempts(std::vector<RunTotals::Attempts>& all,
                  const std::vector<RunTotals::Attempts>& others) {
  for (std::size_t index = 0; index < others.size(); ++index) {
    const RunTotals::Attempts& from = others[index];
    RunTotals::Attempts& to = entry(all, index, &RunTotals::Attempts::command, from.command);
    to.passed += from.passed;
    to.failed += from.failed;
    to.disturbed += from.disturbed;
    to.cut_off += from.cut_off;
    to.longest = std::max(to.longest, from.longest);
    if (from.wrong_answers > 0 && (to.wrong_answers == 0 || from.wrong_answer < to.wrong_answer))
      to.wrong_answer = from.wrong_answer;
    to.wrong_answers += from.wrong_answers;
  }
}

using Observation = RunTotals::Observation;

void add_observations(std::vector<Observation>& to, const std::vector<Observation>& from) {
  for (const Observation& each : from) {
    const auto found = std::ranges::lower_bound(to, each.name, {}, &Observation::name);
    if (found == to.end() || found->name != each.name) {
      to.insert(found, each);
    } else {
      found->varies |= each.varies || each.value != found->value;
    }
  }
}

}  // namespace

std::string signature(const Violation& violation) {
  if (const auto& failure = violation.failure; !failure.group.empty())
    return failure.group + (failure.needs_strict_posix ? " (only with strict POSIX)" : "");
  if (violation.cause == violation.invariant) return violation.invariant;
  if (!violation.cause.empty()) return violation.invariant + ": " + violation.cause;
  // Without its numbers, a secret could not be recognised any more.
  const std::string line = piccolo::detail::headline_of(without_secrets(violation.detail));
  return without_numbers(violation.invariant + (line.empty() ? "" : ": "), line);
}

bool is_same_failure(const Violation& one, const Violation& other) noexcept {
  return one.invariant == other.invariant && one.liveness == other.liveness &&
         one.cause == other.cause && one.failure.origin == other.failure.origin;
}

void RunWarning::add(const RunWarning& other) {
  constexpr std::size_t last_lines_max = 4;
  // One unexpected occurrence is enough to show it.
  is_expected = other.is_expected && (is_expected || (runs == 0 && exits == 0));
  if (other.seed) seed = std::min(*other.seed, seed.value_or(*other.seed));
  runs += other.runs;
  only_if_always = other.only_if_always;
  is_refusal = other.is_refusal;
  is_remark = other.is_remark;
  kind = other.kind;
  pattern = other.pattern;
  exits += other.exits;
  const auto words = [](const LastLine& line) { return without_numbers({}, line.text); };
  for (const LastLine& line : other.last_lines) {
    const auto alike = std::ranges::find(last_lines, words(line), words);
    if (alike == last_lines.end()) {
      last_lines.push_back(line);
    } else if (line.seed <= alike->seed) {  // of one seed, the later line
      *alike = line;
    }
  }
  std::ranges::sort(last_lines);
  if (last_lines.size() > last_lines_max) last_lines.resize(last_lines_max);
}

void RunTotals::add(const RunTotals& other) {
  runs += other.runs;
  events += other.events;
  virtual_time += other.virtual_time;
  faults.add(other.faults);
  add_counts(counters, other.counters);
  add_counts(sometimes, other.sometimes);
  add_depth(depth, other.depth);
  for (std::size_t index = 0; index < other.requirements.size(); ++index) {
    const Requirement& from = other.requirements[index];
    Requirement& to = entry(requirements, index, &Requirement::complaint, from.complaint);
    to.seed = to.runs == 0 ? from.seed : std::min(to.seed, from.seed);
    to.is_advisory = from.is_advisory && (to.is_advisory || to.runs == 0);
    to.runs += from.runs;
    to.met += from.met;
    to.kind = from.kind;
  }
  for (std::size_t index = 0; index < other.checks.size(); ++index) {
    Check& check = entry(checks, index, &Check::name, other.checks[index].name);
    check.evaluations += other.checks[index].evaluations;
    check.during_faults += other.checks[index].during_faults;
    check.detects_loss = check.detects_loss || other.checks[index].detects_loss;
    check.is_eventually = check.is_eventually || other.checks[index].is_eventually;
  }
  for (std::size_t index = 0; index < other.sites.size(); ++index) {
    SiteCount& site = entry(sites, index, &SiteCount::site, other.sites[index].site);
    site.passed += other.sites[index].passed;
    site.fired += other.sites[index].fired;
  }
  add_warnings(warnings, other.warnings);
  add_error_lines(error_lines, other.error_lines);
  add_error_lines(excused, other.excused);
  add_error_lines(exits, other.exits);
  add_cases(cases, other.cases);
  add_sweeps(sweeps, other.sweeps);
  families |= other.families;
  runs_with_connection += other.runs_with_connection;
  runs_without_connection += other.runs_without_connection;
  add_attempts(attempts, other.attempts);
  add_observations(observations, other.observations);
  fingerprint += other.fingerprint;
  for (std::size_t index = 0; index < other.known.size(); ++index) {
    const KnownCount& from = other.known[index];
    KnownCount& count = entry(known, index, &KnownCount::pattern, from.pattern);
    if (from.runs > 0 && (count.runs == 0 || from.seed < count.seed)) {
      count.seed = from.seed;
      count.example = from.example;
    }
    count.runs += from.runs;
  }
  runs_with_known += other.runs_with_known;
  runs_ended_by_known += other.runs_ended_by_known;
}

std::vector<RunWarning> RunTotals::relevant_warnings() const {
  std::vector<RunWarning> relevant;
  std::ranges::copy_if(warnings, std::back_inserter(relevant), [this](const RunWarning& warning) {
    return warning.runs == runs || !warning.only_if_always;
  });
  return relevant;
}

}  // namespace piccolo::sim
