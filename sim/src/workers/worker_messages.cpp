#include "workers/worker_messages.hpp"

#include <cstring>
#include <stdexcept>

namespace piccolo::sim {
namespace {

class Writer {
 public:
  explicit Writer(std::string& bytes) : bytes_(bytes) {}

  // Seven bits per byte, lowest first, because most numbers are small.
  void operator()(std::uint64_t number) {
    for (; number >= 0x80U; number >>= 7U) bytes_ += static_cast<char>(number | 0x80U);
    bytes_ += static_cast<char>(number);
  }
  void operator()(Duration time) { (*this)(static_cast<std::uint64_t>(time.count())); }
  void operator()(TimePoint time) { (*this)(time.time_since_epoch()); }
  void operator()(bool yes) { bytes_ += yes ? '\1' : '\0'; }
  void operator()(const std::string& text) {
    (*this)(std::uint64_t{text.size()});
    bytes_ += text;
  }

 private:
  std::string& bytes_;
};

// After an error, `sound` is false and all values are zero.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest_(bytes) {}

  bool sound() const noexcept { return sound_; }
  bool at_end() const noexcept { return rest_.empty(); }

  void operator()(std::uint64_t& number) {
    number = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
      const auto byte = static_cast<unsigned char>(take());
      number |= static_cast<std::uint64_t>(byte & 0x7fU) << shift;
      if (byte < 0x80U) return;
    }
    sound_ = false;
  }
  void operator()(Duration& time) {
    std::uint64_t count = 0;
    (*this)(count);
    time = Duration(static_cast<std::int64_t>(count));
  }
  void operator()(TimePoint& time) {
    Duration since{0};
    (*this)(since);
    time = TimePoint(since);
  }
  void operator()(bool& yes) { yes = take() != '\0'; }
  void operator()(std::string& text) {
    const std::size_t size = length();
    text = rest_.substr(0, size);
    rest_.remove_prefix(size);
  }
  // The length of the following list or text. Each element takes at least one byte.
  std::size_t length() {
    std::uint64_t size = 0;
    (*this)(size);
    if (size <= rest_.size()) return size;
    sound_ = false;
    return 0;
  }

 private:
  char take() {
    if (rest_.empty()) {
      sound_ = false;
      return '\0';
    }
    const char byte = rest_.front();
    rest_.remove_prefix(1);
    return byte;
  }

  std::string_view rest_;
  bool sound_ = true;
};

void size_of(Writer& way, const auto& list) { way(std::uint64_t{list.size()}); }
void size_of(Reader& way, auto& list) { list.resize(way.length()); }

bool has_value(Writer& way, const auto& optional) {
  way(optional.has_value());
  return optional.has_value();
}
bool has_value(Reader& way, auto& optional) {
  bool has = false;
  way(has);
  if (has) optional.emplace();
  return has;
}

// For an enum or a narrower number.
void pass_as_number(Writer& way, auto value) { way(static_cast<std::uint64_t>(value)); }

template <class Value>
void pass_as_number(Reader& way, Value& value) {
  std::uint64_t number = 0;
  way(number);
  value = static_cast<Value>(number);
}

void pass_depth(auto& way, auto& depth) {
  way(depth.runs_with_faults);
  way(depth.runs_with_progress);
  way(depth.progress);
  way(depth.progress_during);
  size_of(way, depth.probes);
  for (auto& probe : depth.probes) {
    way(probe.name);
    way(probe.before);
    way(probe.during);
    way(probe.after);
  }
}

void pass_warnings(auto& way, auto& warnings) {
  size_of(way, warnings);
  for (auto& warning : warnings) {
    way(warning.text);
    way(warning.runs);
    way(warning.only_if_always);
    way(warning.is_refusal);
    way(warning.is_expected);
    way(warning.is_remark);
    pass_as_number(way, warning.kind);
    way(warning.pattern);
    if (has_value(way, warning.seed)) way(*warning.seed);
    way(warning.exits);
    size_of(way, warning.last_lines);
    for (auto& line : warning.last_lines) {
      way(line.seed);
      way(line.text);
    }
  }
}

void pass_error_lines(auto& way, auto& lines) {
  size_of(way, lines);
  for (auto& line : lines) {
    way(line.words);
    way(line.runs);
    way(line.seed);
    way(line.example);
  }
}

void pass_attempts(auto& way, auto& commands) {
  size_of(way, commands);
  for (auto& each : commands) {
    way(each.command);
    way(each.passed);
    way(each.failed);
    way(each.disturbed);
    way(each.cut_off);
    way(each.longest);
    way(each.wrong_answers);
    way(each.wrong_answer.seed);
    way(each.wrong_answer.text);
  }
}

void pass_texts(auto& way, auto& texts) {
  size_of(way, texts);
  for (auto& text : texts) way(text);
}

void pass_cases(auto& way, auto& cases) {
  size_of(way, cases);
  for (auto& each : cases) {
    for (auto* const text : {&each.client, &each.class_name, &each.name, &each.failure.text})
      way(*text);
    for (auto* const number :
         {&each.passes, &each.met_faults, &each.failed_runs, &each.failure.seed})
      way(*number);
  }
}

void pass_sweeps(auto& way, auto& sweeps) {
  size_of(way, sweeps);
  for (auto& each : sweeps) {
    way(each.client);
    size_of(way, each.parts);
    for (auto& part : each.parts) {
      for (auto* const text : {&part.class_name, &part.name, &part.hits}) way(*text);
      way(part.is_case);
    }
    pass_texts(way, each.remarks);
    way(each.is_by_kind);
    for (auto* const number : {&each.seeds, &each.seeds_per_round, &each.aimed, &each.achieved})
      way(*number);
  }
}

void pass_observations(auto& way, auto& observations) {
  size_of(way, observations);
  for (auto& each : observations) {
    way(each.name);
    way(each.value);
    way(each.varies);
  }
}

// Used for writing and reading, so both have the same order.
void pass_totals(auto& way, auto& totals) {
  way(totals.runs);
  way(totals.events);
  way(totals.virtual_time);
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    auto& count = totals.faults[static_cast<FaultKind>(kind)];
    way(count.injected);
    way(count.observed);
  }
  const auto pass_counts = [&way](auto& counts) {
    size_of(way, counts);
    for (auto& count : counts) {
      way(count.name);
      way(count.value);
    }
  };
  pass_counts(totals.counters);
  pass_counts(totals.sometimes);
  size_of(way, totals.requirements);
  for (auto& requirement : totals.requirements) {
    way(requirement.complaint);
    way(requirement.runs);
    way(requirement.met);
    way(requirement.seed);
    way(requirement.is_advisory);
    pass_as_number(way, requirement.kind);
  }
  size_of(way, totals.checks);
  for (auto& check : totals.checks) {
    way(check.name);
    way(check.evaluations);
    way(check.during_faults);
    way(check.detects_loss);
    way(check.is_eventually);
  }
  size_of(way, totals.sites);
  for (auto& site : totals.sites) {
    way(site.site);
    way(site.passed);
    way(site.fired);
  }
  pass_warnings(way, totals.warnings);
  pass_error_lines(way, totals.error_lines);
  pass_error_lines(way, totals.excused);
  pass_error_lines(way, totals.exits);
  pass_cases(way, totals.cases);
  pass_sweeps(way, totals.sweeps);
  way(totals.families);
  way(totals.runs_with_connection);
  way(totals.runs_without_connection);
  pass_attempts(way, totals.attempts);
  pass_observations(way, totals.observations);
  way(totals.fingerprint);
  size_of(way, totals.known);
  for (auto& count : totals.known) {
    way(count.pattern);
    way(count.runs);
    way(count.seed);
    way(count.example);
  }
  way(totals.runs_with_known);
  way(totals.runs_ended_by_known);
  pass_depth(way, totals.depth);
}

void pass_path(auto& way, auto& path) {
  way(path.value);
  way(path.obstacle);
  way(path.omitted);
  way(path.blamed);
  size_of(way, path.steps);
  for (auto& step : path.steps) {
    pass_as_number(way, step.kind);
    way(step.at);
    way(step.event);
    for (auto* const text : {&step.from, &step.to, &step.text, &step.reply, &step.remark})
      way(*text);
    way(step.is_unread);
  }
}

void pass_failure(auto& way, auto& failure) {
  pass_as_number(way, failure.origin);
  way(failure.message);
  size_of(way, failure.sections);
  for (auto& section : failure.sections) {
    way(section.heading);
    way(section.is_in_detail);
    size_of(way, section.lines);
    for (auto& line : section.lines) {
      if (has_value(way, line.at)) way(*line.at);
      way(line.text);
    }
  }
  size_of(way, failure.suspects);
  for (auto& suspect : failure.suspects) {
    pass_as_number(way, suspect.kind);
    way(suspect.planned_at);
  }
  size_of(way, failure.requests);
  for (auto& each : failure.requests) {
    way(each.host);
    for (auto* const number : {&each.first, &each.last, &each.first_if_calm}) way(*number);
    way(each.is_of_case);
  }
  if (has_value(way, failure.path)) pass_path(way, *failure.path);
  if (has_value(way, failure.cause_at)) way(*failure.cause_at);
  way(failure.is_after_recovery);
  way(failure.needs_strict_posix);
  pass_texts(way, failure.words);
  way(failure.group);
  way(failure.lost_hosts);
  way(failure.blamed);
  pass_as_number(way, failure.suite.passes);
  pass_as_number(way, failure.suite.same_order);
  way(failure.suite.has_passes_left);
  size_of(way, failure.suite.faults);
  for (auto& lines : failure.suite.faults) pass_texts(way, lines);
  if (has_value(way, failure.process)) pass_as_number(way, *failure.process);
}

void pass_violation(auto& way, auto& violation) {
  for (auto* const text : {&violation.invariant, &violation.detail, &violation.explanation,
                           &violation.cause, &violation.value})
    way(*text);
  way(violation.at);
  way(violation.liveness);
  if (has_value(way, violation.event)) way(*violation.event);
  pass_failure(way, violation.failure);
}

void pass_marks(auto& way, auto& marks) {
  size_of(way, marks.cases);
  for (auto& each : marks.cases) {
    pass_as_number(way, each.process);
    pass_as_number(way, each.outcome);
    for (auto* const text : {&each.name, &each.message}) way(*text);
    for (auto* const time : {&each.from, &each.until}) way(*time);
  }
  size_of(way, marks.losses);
  for (auto& each : marks.losses) {
    way(each.fault_from);
    for (auto* const text : {&each.fault_line, &each.text}) way(*text);
  }
}

void pass_run(auto& way, auto& run) {
  way(run.seed);
  way(run.trace_hash);
  pass_totals(way, run.totals);
  for (auto* const texts : {&run.posix_only_losses, &run.program_files, &run.preemptions,
                            &run.fault_probes, &run.lost_files, &run.fault_moments})
    pass_texts(way, *texts);
  way(run.value_path);
  pass_marks(way, run.marks);
  if (!has_value(way, run.violation)) return;
  pass_violation(way, *run.violation);
  way(run.theme);
  way(run.is_precondition);
  way(run.is_wrong_setup);
}

void pass(auto& way, auto& message)
  requires requires { message.reply; }
{
  way(message.run);
  way(message.took);
  way(message.errors);
  for (auto* const flag :
       {&message.is_log_line, &message.threw, &message.bad_argument, &message.bad_usage})
    way(*flag);
  way(message.exception);
  auto& reply = message.reply;
  pass_run(way, reply.result);
  way(reply.choices);
  pass_texts(way, reply.plan);
  pass_texts(way, reply.remarks);
  size_of(way, reply.log);
  for (auto& line : reply.log) {
    way(line.at);
    way(line.text);
  }
  if (has_value(way, reply.resumed_at)) way(*reply.resumed_at);
}

void pass(auto& way, auto& message)
  requires requires { message.request; }
{
  auto& request = message.request;
  way(message.run);
  way(request.seed);
  way(request.scenario);
  size_of(way, request.branches);
  for (auto& branch : request.branches) {
    way(branch.at);
    way(branch.seed);
  }
  pass_as_number(way, request.until);
  auto& wants = request.wants;
  way(request.dropped_families);
  for (auto* const flag : {&message.keep_log, &request.is_without_faults, &wants.explanation,
                           &wants.moments, &wants.choices, &wants.plan, &wants.log,
                           &request.check.in_same_process, &request.check.in_new_process})
    way(*flag);
  way(wants.value);
  pass_texts(way, wants.words);
  if (has_value(way, wants.evidence)) {
    way(wants.evidence->directory);
    way(wants.evidence->replay);
    pass_violation(way, wants.evidence->violation);
  }
  if (has_value(way, request.check.earlier)) pass_run(way, *request.check.earlier);
  size_of(way, request.checkpoints);
  for (auto& moment : request.checkpoints) way(moment);
}

using Length = std::uint32_t;

template <class Message>
void append_any(const Message& message, std::string& to) {
  const std::size_t start = to.size();
  to.append(sizeof(Length), '\0');
  Writer write(to);
  pass(write, message);
  const auto length = static_cast<Length>(to.size() - start - sizeof(Length));
  std::memcpy(to.data() + start, &length, sizeof length);
}

template <class Message>
std::optional<Message> take_any(std::string_view& bytes) {
  Length length = 0;
  if (bytes.size() < sizeof length) return std::nullopt;
  std::memcpy(&length, bytes.data(), sizeof length);
  if (bytes.size() - sizeof length < length) return std::nullopt;
  Reader read(bytes.substr(sizeof length, length));
  Message message;
  pass(read, message);
  if (!read.sound() || !read.at_end()) {
    throw std::runtime_error(
        "a worker process sent an invalid message: its memory is probably corrupted");
  }
  bytes.remove_prefix(sizeof length + length);
  return message;
}

}  // namespace

void append(const RequestMessage& message, std::string& to) { append_any(message, to); }
void append(const ReplyMessage& message, std::string& to) { append_any(message, to); }

std::optional<RequestMessage> take_request(std::string_view& bytes) {
  return take_any<RequestMessage>(bytes);
}
std::optional<ReplyMessage> take_reply(std::string_view& bytes) {
  return take_any<ReplyMessage>(bytes);
}

}  // namespace piccolo::sim
