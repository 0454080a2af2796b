// Histories as Jepsen writes them: an operation is an `invoke`, and later an `ok`, `fail` or
// `info`.

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "piccolo/sim/detail/export.hpp"
#include "trace/json_text.hpp"

namespace piccolo::sim {
namespace {

// Writes values. JSON and EDN only differ in keywords, nil and punctuation.
struct JepsenSyntax {
  std::string keyword(std::string_view word) const {
    return is_edn ? fmt::format(":{}", word) : fmt::format(R"("{}")", word);
  }
  std::string entry(std::string_view key, std::string_view value) const {
    return fmt::format("{}{}{}", keyword(key), is_edn ? " " : ": ", value);
  }
  std::string pair(std::string_view one, std::string_view other) const {
    return fmt::format("[{}{}{}]", one, is_edn ? " " : ", ", other);
  }
  // A number only if no other text means the same number.
  std::string atom(const std::optional<std::string>& text) const {
    if (!text) return is_edn ? "nil" : "null";
    std::int64_t number = 0;
    std::from_chars(text->data(), text->data() + text->size(), number);
    return std::to_string(number) == *text ? *text : json_string(*text);
  }
  std::string micro_operation(std::string_view kind, const std::string& key,
                              const std::optional<std::string>& value) const {
    return fmt::format("[{1}{0}{2}{0}{3}]", is_edn ? " " : ", ", keyword(kind), atom(key),
                       atom(value));
  }

  bool is_edn = false;
};

struct JepsenCall {
  std::string_view f;
  std::string value;
};

// `has_result`: the line is the `ok` of the operation.
using JepsenModel = std::function<JepsenCall(const ClientOperation& operation, bool has_result)>;

struct JepsenEvent {
  std::pair<std::uint64_t, std::uint64_t> position;
  const ClientOperation* operation = nullptr;
  bool is_end = false;
};

// An operation with an unknown result ends after all others.
std::vector<JepsenEvent> jepsen_events(const Recording& recording, const HistoryOptions& options) {
  std::vector<JepsenEvent> events;
  for (const ClientOperation& each : recording.operations) {
    if (options.key && each.key != *options.key) continue;
    const bool is_unknown = each.outcome == ClientOperation::Outcome::unknown;
    events.push_back({{each.called, 0}, &each, false});
    events.push_back({{is_unknown ? UINT64_MAX : each.ended, each.called}, &each, true});
  }
  std::ranges::sort(events, {}, &JepsenEvent::position);
  return events;
}

// A process of Jepsen has one operation at a time. So a client gets another one for each operation
// that overlaps its others.
class JepsenProcesses {
 public:
  std::size_t of(const JepsenEvent& event) {
    std::set<std::size_t>& idle = idle_[event.operation->process];
    if (event.is_end) return *idle.insert(busy_.extract(event.operation->called).mapped()).first;
    return busy_[event.operation->called] =
               idle.empty() ? count_++ : idle.extract(idle.begin()).value();
  }

 private:
  std::map<ProcessId, std::set<std::size_t>> idle_;
  std::map<std::uint64_t, std::size_t> busy_;  // by `ClientOperation::called`
  std::size_t count_ = 0;
};

std::string_view jepsen_type(const JepsenEvent& event) noexcept {
  if (!event.is_end) return "invoke";
  if (event.operation->outcome == ClientOperation::Outcome::unknown) return "info";
  return event.operation->outcome == ClientOperation::Outcome::ok ? "ok" : "fail";
}

bool found_no_value(const ClientOperation& operation) noexcept {
  return operation.kind == ClientOperation::Kind::read &&
         operation.outcome == ClientOperation::Outcome::ok && !operation.value;
}

void write_jepsen(const Recording& recording, const HistoryOptions& options,
                  const JepsenModel& model, const ByteSink& sink) {
  const JepsenSyntax syntax{options.is_edn};
  JepsenProcesses processes;
  TimePoint now;
  std::size_t index = 0;
  sink("[");
  for (const JepsenEvent& event : jepsen_events(recording, options)) {
    const ClientOperation& operation = *event.operation;
    now = std::max(now, event.is_end ? operation.ended_at : operation.called_at);
    const std::string_view type = jepsen_type(event);
    const JepsenCall call = model(operation, type == "ok");
    if (index > 0) sink(options.is_edn ? "\n " : ",\n ");
    sink(fmt::format(
        "{{{}, {}, {}, {}, {}, {}, {}}}", syntax.entry("index", std::to_string(index)),
        syntax.entry("time", std::to_string(now.time_since_epoch().count())),
        syntax.entry("process", std::to_string(processes.of(event))),
        syntax.entry("type", syntax.keyword(type)), syntax.entry("f", syntax.keyword(call.f)),
        syntax.entry("value", call.value),
        syntax.entry("client", json_string(recording.processes.at(operation.process).name))));
    ++index;
  }
  sink("]\n");
}

}  // namespace

bool has_several_keys(const Recording& recording) {
  return std::ranges::adjacent_find(recording.operations, std::ranges::not_equal_to(),
                                    &ClientOperation::key) != recording.operations.end();
}

void write_knossos(const Recording& recording, const HistoryOptions& options,
                   const ByteSink& sink) {
  const JepsenSyntax syntax{options.is_edn};
  const bool with_keys = !options.key && has_several_keys(recording);
  const auto model = [&](const ClientOperation& operation, bool has_result) {
    JepsenCall call{"write", syntax.atom(operation.value)};
    if (operation.kind == ClientOperation::Kind::read)
      call = {"read", has_result ? call.value : syntax.atom(std::nullopt)};
    if (operation.kind == ClientOperation::Kind::cas)
      call = {"cas", syntax.pair(syntax.atom(operation.expected), call.value)};
    // Knossos takes a read of nil for an unknown result, which is valid in every state.
    if (found_no_value(operation)) call = {"cas", syntax.pair(call.value, call.value)};
    if (with_keys) call.value = syntax.pair(syntax.atom(operation.key), call.value);
    return call;
  };
  write_jepsen(recording, options, model, sink);
}

void write_elle(const Recording& recording, const HistoryOptions& options, const ByteSink& sink) {
  const JepsenSyntax syntax{options.is_edn};
  const auto model = [&](const ClientOperation& operation, bool has_result) {
    const bool is_cas = operation.kind == ClientOperation::Kind::cas;
    const auto& found = is_cas ? operation.expected : operation.value;
    const std::string read =
        syntax.micro_operation("r", operation.key, has_result ? found : std::nullopt);
    const std::string write = syntax.micro_operation("w", operation.key, operation.value);
    if (is_cas) return JepsenCall{"txn", syntax.pair(read, write)};
    const bool reads = operation.kind == ClientOperation::Kind::read;
    return JepsenCall{"txn", fmt::format("[{}]", reads ? read : write)};
  };
  write_jepsen(recording, options, model, sink);
}

}  // namespace piccolo::sim
