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

void pass_error_lines(auto& way, auto& lines) {
  size_of(way, lines);
  for (auto& line : lines) {
    way(line.words);
    way(line.runs);
    way(line.seed);
    way(line.example);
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
  }
  size_of(way, totals.checks);
  for (auto& check : totals.checks) {
    way(check.name);
    way(check.evaluations);
    way(check.during_faults);
    way(check.detects_loss);
  }
  size_of(way, totals.sites);
  for (auto& site : totals.sites) {
    way(site.site);
    way(site.passed);
    way(site.fired);
  }
  size_of(way, totals.warnings);
  for (auto& warning : totals.warnings) {
    way(warning.text);
    way(warning.runs);
    way(warning.only_if_always);
    way(warning.is_refusal);
    way(warning.is_expected);
    if (has_value(way, warning.seed)) way(*warning.seed);
    way(warning.exits);
    size_of(way, warning.last_lines);
    for (auto& line : warning.last_lines) {
      way(line.seed);
      way(line.text);
    }
  }
  pass_error_lines(way, totals.error_lines);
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

void pass_run(auto& way, auto& run) {
  way(run.seed);
  way(run.trace_hash);
  pass_totals(way, run.totals);
  for (auto* const texts : {&run.posix_only_losses, &run.program_files, &run.preemptions,
                            &run.fault_probes, &run.lost_files, &run.fault_moments}) {
    size_of(way, *texts);
    for (auto& text : *texts) way(text);
  }
  way(run.value_path);
  if (!has_value(way, run.violation)) return;
  way(run.violation->invariant);
  way(run.violation->detail);
  way(run.violation->at);
  way(run.violation->liveness);
  way(run.violation->cause);
  way(run.violation->value);
  if (has_value(way, run.violation->event)) way(*run.violation->event);
  way(run.theme);
  way(run.is_precondition);
  way(run.is_wrong_setup);
}

void pass(auto& way, auto& message)
  requires requires { message.result; }
{
  way(message.run);
  way(message.took);
  way(message.errors);
  way(message.threw);
  way(message.bad_argument);
  way(message.bad_usage);
  way(message.exception);
  pass_run(way, message.result);
}

void pass(auto& way, auto& message)
  requires requires { message.request; }
{
  way(message.run);
  way(message.keep_log);
  way(message.request.seed);
  way(message.request.scenario);
  way(message.request.explained);
  if (!has_value(way, message.request.reseed)) return;
  way(message.request.reseed->at);
  way(message.request.reseed->seed);
}

void pass(auto& way, auto& line)
  requires requires { line.text; }
{
  way(line.at);
  way(line.text);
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
void append(const PrintedLine& message, std::string& to) { append_any(message, to); }

std::optional<RequestMessage> take_request(std::string_view& bytes) {
  return take_any<RequestMessage>(bytes);
}
std::optional<ReplyMessage> take_reply(std::string_view& bytes) {
  return take_any<ReplyMessage>(bytes);
}
std::optional<PrintedLine> take_line(std::string_view& bytes) {
  return take_any<PrintedLine>(bytes);
}

}  // namespace piccolo::sim
