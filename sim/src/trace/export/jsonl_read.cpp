#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <istream>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "piccolo/sim/detail/export.hpp"
#include "run/failure.hpp"
#include "trace/json_lines.hpp"

namespace piccolo::sim {
namespace {

using Json = nlohmann::ordered_json;

struct FormatError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// The fields of one line. All functions throw `FormatError`.
class Fields {
 public:
  explicit Fields(const Json& json) : json_(json) {}

  bool has(const char* name) const { return json_.contains(name) && !json_[name].is_null(); }

  std::string text(const char* name) const {
    const Json& field = at(name);
    if (!field.is_string()) throw FormatError(fmt::format("`{}` is not a string", name));
    return field.get<std::string>();
  }

  bool flag(const char* name) const {
    const Json& field = at(name);
    if (!field.is_boolean()) throw FormatError(fmt::format("`{}` is neither true nor false", name));
    return field.get<bool>();
  }

  std::uint64_t number(const char* name, std::uint64_t most = UINT64_MAX) const {
    const Json& field = at(name);
    if (!field.is_number_unsigned() || field.get<std::uint64_t>() > most) {
      throw FormatError(fmt::format("`{}` is not an integer from 0 to {}", name, most));
    }
    return field.get<std::uint64_t>();
  }

  Duration duration(const char* name) const {
    return Duration(static_cast<std::int64_t>(number(name, INT64_MAX)));
  }
  TimePoint time(const char* name) const { return TimePoint(duration(name)); }

  // The enumerator whose name is the text of the field.
  template <class Kind, class Name>
  Kind kind(const char* name, std::size_t kinds, Name name_of) const {
    const std::string wanted = text(name);
    for (std::size_t index = 0; index < kinds; ++index) {
      const auto kind = static_cast<Kind>(index);
      if (name_of(kind) == wanted) return kind;
    }
    throw FormatError(fmt::format("`{}`: unknown value `{}`", name, wanted));
  }

  const Json& at(const char* name) const {
    const auto found = json_.find(name);
    if (found == json_.end()) throw FormatError(fmt::format("`{}` is missing", name));
    return *found;
  }

 private:
  const Json& json_;
};

constexpr std::size_t event_kinds = static_cast<std::size_t>(EventKind::printed) + 1;
constexpr std::size_t line_kinds = static_cast<std::size_t>(LineKind::storage) + 1;

class Reader {
 public:
  void take(const Json& json) {
    if (ended_) throw FormatError("there is data after the result");
    const Fields fields(json);
    const std::string type = fields.text("type");
    if (begun_ == (type == "run")) {
      throw FormatError(begun_ ? "a second run begins here"
                               : "the first line must be of type `run`");
    }
    for (const auto& [name, read] : readers) {
      if (name == type) return (this->*read)(fields);
    }
    throw FormatError(fmt::format("unknown type `{}`", type));
  }

  void end() const {
    if (!begun_) throw FormatError("the file is empty");
    if (!ended_) throw FormatError("the file ends without a result: it is incomplete");
  }

  Recording recording;

 private:
  struct TypeReader {
    std::string_view type;
    void (Reader::*read)(const Fields& fields);
  };
  static const std::array<TypeReader, 8> readers;

  void run(const Fields& fields) {
    if (fields.number("format") != 1)
      throw FormatError("`format` is not 1: a newer program wrote this");
    begun_ = true;
    recording.world = fields.text("world");
    recording.scenario = fields.text("scenario");
    recording.result.seed = fields.number("seed");
    recording.wall_start = WallTime(fields.duration("wall_start_ns"));
    recording.log_level = level_in(fields, "log_level");
    recording.truncated = fields.flag("truncated");
  }

  void host(const Fields& fields) {
    in_order(fields, "host", recording.hosts.size());
    const auto v4 = Address::parse(fields.text("v4"));
    const auto v6 = Address::parse(fields.text("v6"));
    if (!v4 || !v6) throw FormatError("`v4` or `v6` is not an address");
    recording.hosts.push_back({fields.text("name"), *v4, *v6});
  }

  void process(const Fields& fields) {
    in_order(fields, "process", recording.processes.size());
    recording.processes.push_back(
        {fields.text("name"), host_in(fields.at("host")), fields.flag("client")});
  }

  void fault(const Fields& fields) {
    RecordedFault fault;
    fault.kind = fields.kind<FaultKind>("kind", fault_kinds, &fault_kind_name);
    fault.from = fields.time("from_ns");
    fault.until = fields.time("until_ns");
    fault.text = fields.text("text");
    if (fields.has("remark")) fault.remark = fields.text("remark");
    const Json& hosts = fields.at("hosts");
    if (!hosts.is_array()) throw FormatError("`hosts` is not a list");
    for (const Json& host : hosts) fault.hosts.push_back(host_in(host));
    recording.faults.push_back(std::move(fault));
  }

  void event(const Fields& fields) {
    in_order(fields, "number", recording.events.size());
    recording.events.push_back(
        {.at = fields.time("at_ns"),
         .kind = fields.kind<EventKind>("kind", event_kinds, &event_kind_name),
         .subject = fields.number("subject"),
         .a = fields.number("a"),
         .b = fields.number("b"),
         .c = fields.number("c")});
  }

  void line(const Fields& fields) {
    LogLine line;
    line.at = fields.time("at_ns");
    line.event = fields.number("event");
    line.kind = fields.kind<LineKind>("kind", line_kinds, &line_kind_name);
    if (line.kind == LineKind::log) line.level = level_in(fields, "level");
    if (fields.has("process")) {
      if (recording.processes.empty()) throw FormatError("`process` names no process of the run");
      line.process =
          static_cast<ProcessId>(fields.number("process", recording.processes.size() - 1));
    }
    if (fields.has("connection")) line.connection = fields.number("connection");
    line.text = fields.text("text");
    recording.lines.push_back(std::move(line));
  }

  // Packets are only for scripts.
  void packet(const Fields& /*fields*/) {}

  void result(const Fields& fields) {
    ended_ = true;
    RunResult& result = recording.result;
    const std::string hash = fields.text("trace_hash");
    const char* const last = hash.data() + hash.size();
    const auto [stop, error] = std::from_chars(hash.data(), last, result.trace_hash, 16);
    if (error != std::errc() || stop != last) {
      throw FormatError("`trace_hash` is not a hexadecimal number");
    }
    if (fields.number("events") != recording.events.size()) {
      throw FormatError(fmt::format("`events` is {}, but the file has {}", fields.number("events"),
                                    recording.events.size()));
    }
    result.totals.virtual_time = fields.duration("virtual_ns");
    if (!fields.has("violation")) return;
    const Fields violation(fields.at("violation"));
    result.violation = Violation{violation.text("invariant"), violation.text("detail"),
                                 violation.duration("at_ns"), violation.flag("liveness")};
    result.violation->failure.message = result.violation->detail;
    if (violation.has("explanation")) result.violation->explanation = violation.text("explanation");
    read_origin(violation.has("origin") ? violation.text("origin") : "", *result.violation);
  }

  static void in_order(const Fields& fields, const char* name, std::size_t expected) {
    const std::uint64_t number = fields.number(name);
    if (number == expected) return;
    throw FormatError(fmt::format("`{}` is {}, but must be {}", name, number, expected));
  }

  HostId host_in(const Json& json) const {
    if (json.is_number_unsigned() && json.get<std::uint64_t>() < recording.hosts.size()) {
      return json.get<HostId>();
    }
    throw FormatError("no such host");
  }

  static LogLevel level_in(const Fields& fields, const char* name) {
    const std::string text = fields.text(name);
    if (const auto level = parse_log_level(text)) return *level;
    throw FormatError(fmt::format("`{}`: unknown value `{}`", name, text));
  }

  bool begun_ = false;
  bool ended_ = false;
};

const std::array<Reader::TypeReader, 8> Reader::readers{{{"run", &Reader::run},
                                                         {"host", &Reader::host},
                                                         {"process", &Reader::process},
                                                         {"fault", &Reader::fault},
                                                         {"event", &Reader::event},
                                                         {"line", &Reader::line},
                                                         {"packet", &Reader::packet},
                                                         {"result", &Reader::result}}};

}  // namespace

std::expected<Recording, std::string> read_jsonl(std::istream& from, std::string_view name) {
  Reader reader;
  JsonLines lines(from, "use a file written by `replay --trace`");
  try {
    for (Json json;; reader.take(json)) {
      const auto has_line = lines.next(json);
      if (!has_line) throw FormatError(has_line.error().what);
      if (!*has_line) break;
    }
    reader.end();
  } catch (const FormatError& error) {
    return std::unexpected(
        fmt::format("{}:{}: {}", name, std::max<std::size_t>(lines.line(), 1), error.what()));
  }
  return std::move(reader.recording);
}

}  // namespace piccolo::sim
