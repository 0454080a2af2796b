#include "faults/fault_values.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>

#include "faults/selector.hpp"
#include "faults/subjects.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/config/quantities.hpp"

namespace piccolo {
namespace {

using Complaint = std::optional<std::string>;

Complaint wrong_number(std::string_view text, std::string_view fix) {
  return fmt::format("`{}` is not valid here; use {}", text, fix);
}

// The whole text as a number, with an optional minus sign.
template <class T>
std::optional<T> whole(std::string_view text) {
  T number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc() || stop != end) return std::nullopt;
  return number;
}

Complaint read_percent(std::string_view text, std::int64_t& ppm) {
  const auto share = parse_percentage(text);
  if (!share || *share == 0) {
    return wrong_number(text, "a percentage above 0% and up to 100%, such as 20%");
  }
  ppm = *share;
  return std::nullopt;
}

// For a word that is none of `names`.
Complaint read_role_or_all(std::string_view text, std::string_view noun,
                           std::vector<std::string> names, const FaultScene& scene, Fault& fault) {
  if (const auto aim = find_aim(text, scene)) {
    fault.subjects.push_back(*aim);
    return std::nullopt;
  }
  if (text == "leader" && scene.roles.empty()) return std::string(no_leader);
  names.insert(names.end(), scene.roles.begin(), scene.roles.end());
  return fmt::format("there is no {} `{}`; {}", noun, text, find_name(text, names).error());
}

Complaint read_process(std::string_view text, const FaultScene& scene, Fault& fault) {
  for (ProcessId process = 0; process < scene.processes.size() + scene.clients; ++process) {
    if (scene.process_name(process) != text) continue;
    fault.subjects.push_back(process);
    return std::nullopt;
  }
  return read_role_or_all(text, "node", scene.processes, scene, fault);
}

// The name of a process also stands for its host.
Complaint read_host(std::string_view text, const FaultScene& scene, Fault& fault) {
  const auto host = find_name(text, scene.hosts);
  const auto process = std::ranges::find(scene.processes, text);
  if (host) {
    fault.subjects.push_back(static_cast<std::uint32_t>(*host));
  } else if (process != scene.processes.end()) {
    const auto index = static_cast<std::size_t>(process - scene.processes.begin());
    fault.subjects.push_back(scene.host_of[index]);
  } else {
    return read_role_or_all(text, "host", scene.hosts, scene, fault);
  }
  return std::nullopt;
}

Complaint read_hosts(std::string_view text, const FaultScene& scene, Fault& fault) {
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    if (auto wrong = read_host(text.substr(begin, end - begin), scene, fault)) return wrong;
    begin = end + 1;
    if (fault.subjects.back() != all_nodes) continue;
    fault.subjects.pop_back();
    for (HostId host = 0; host < scene.node_hosts(); ++host) fault.subjects.push_back(host);
  }
  return std::nullopt;
}

Complaint read_duration(std::string_view text, bool may_be_negative, Duration& value) {
  const bool minus = may_be_negative && text.starts_with('-');
  const auto time = read_time(minus ? text.substr(1) : text);
  if (!time) return time.error();
  value = minus ? -*time : *time;
  return std::nullopt;
}

Complaint read_jitter(std::string_view text, std::int64_t& nanoseconds) {
  Duration jitter{0};
  if (Complaint wrong = read_duration(text, false, jitter)) return wrong;
  nanoseconds = jitter.count();
  if (jitter.count() > 0 && jitter <= std::chrono::hours(1)) return std::nullopt;
  return wrong_number(text, "a time above 0s and up to 1h, such as 20ms");
}

// "3,7": the numbers of bits.
Complaint read_bits(std::string_view text, std::uint64_t& bits) {
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    const auto number = whole<std::uint64_t>(text.substr(begin, end - begin));
    if (!number || *number >= 64) return wrong_number(text, "numbers from 0 to 63, such as 3,7");
    bits |= std::uint64_t{1} << *number;
    begin = end + 1;
  }
  return std::nullopt;
}

std::string print_bits(std::uint64_t bits) {
  std::string text;
  for (; bits != 0; bits &= bits - 1)
    text += fmt::format("{}{}", text.empty() ? "" : ",", std::countr_zero(bits));
  return text;
}

}  // namespace

FormWord::FormWord(std::string_view word) noexcept : before(word) {
  const std::size_t open = word.find('{');
  if (open == std::string_view::npos) return;
  const std::size_t close = word.find('}');
  before = word.substr(0, open);
  value = word.substr(open + 1, close - open - 1);
  after = word.substr(close + 1);
}

bool FormWord::matches(std::string_view word) const noexcept {
  if (!is_value()) return word == before;
  return word.size() > before.size() + after.size() && word.starts_with(before) &&
         word.ends_with(after);
}

std::string_view placeholder_words(std::string_view placeholder) noexcept {
  using Pair = std::pair<std::string_view, std::string_view>;
  constexpr std::array pairs{
      Pair{"host", "HOST"},       Pair{"end", "HOST"},   Pair{"process", "NODE"},
      Pair{"hosts", "HOST,HOST"}, Pair{"for", "TIME"},   Pair{"by", "TIME"},
      Pair{"step", "[-]TIME"},    Pair{"percent", "N"},  Pair{"ppm", "[-]N"},
      Pair{"rate", "N"},          Pair{"port", "PORT"},  Pair{"pick", "N"},
      Pair{"nth", "N"},           Pair{"undo", "N,N"},   Pair{"selector", "SELECTOR"},
      Pair{"point", "POINT"},     Pair{"jitter", "TIME"}};
  for (const auto& [name, words] : pairs) {
    if (name == placeholder) return words;
  }
  return placeholder;
}

std::string print_value(std::string_view placeholder, const Fault& fault, const FaultScene& scene,
                        std::size_t& subject) {
  if (placeholder == "host" || placeholder == "end" || placeholder == "process")
    return std::string(subject_name(fault.subjects.at(subject++), fault, scene));
  if (placeholder == "hosts") {
    std::vector<std::string_view> names;
    for (; subject < fault.subjects.size(); ++subject) {
      names.push_back(subject_name(fault.subjects[subject], fault, scene));
    }
    return fmt::format("{}", fmt::join(names, ","));
  }
  if (placeholder == "for") return format_duration(fault.lasting);
  if (placeholder == "by" || placeholder == "step") return format_duration(fault.by);
  if (placeholder == "jitter") return format_duration(Duration(fault.amount));
  if (placeholder == "percent") return format_percentage(static_cast<std::uint32_t>(fault.amount));
  if (placeholder == "pick") return std::to_string(fault.pick);
  if (placeholder == "undo") return print_bits(fault.pick);
  if (placeholder == "selector") return print_selector(fault);
  if (placeholder == "point") return fault.point;
  return std::to_string(fault.amount);
}

std::optional<std::string> read_value(std::string_view placeholder, std::string_view text,
                                      const FaultScene& scene, Fault& fault) {
  if (placeholder == "host" || placeholder == "end") return read_host(text, scene, fault);
  if (placeholder == "process") return read_process(text, scene, fault);
  if (placeholder == "hosts") return read_hosts(text, scene, fault);
  if (placeholder == "for") return read_duration(text, false, fault.lasting);
  if (placeholder == "by") return read_duration(text, false, fault.by);
  if (placeholder == "step") return read_duration(text, true, fault.by);
  if (placeholder == "jitter") return read_jitter(text, fault.amount);
  if (placeholder == "percent") return read_percent(text, fault.amount);
  if (placeholder == "undo") return read_bits(text, fault.pick);
  if (placeholder == "selector") return read_selector(text, fault);
  if (placeholder == "point") {
    fault.point = text;
    return std::nullopt;
  }
  if (placeholder == "pick") {
    const auto pick = whole<std::uint64_t>(text);
    if (!pick) return wrong_number(text, "an integer, such as 17");
    fault.pick = *pick;
    return std::nullopt;
  }
  const auto amount = whole<std::int64_t>(text);
  fault.amount = amount.value_or(0);
  if (placeholder == "ppm") {
    return amount ? Complaint() : wrong_number(text, "an integer of ppm, such as 20000ppm");
  }
  if (placeholder == "port") {
    const bool fits = amount && *amount > 0 && *amount <= UINT16_MAX;
    return fits ? Complaint() : wrong_number(text, "a port from 1 to 65535");
  }
  const bool fits = amount && *amount > 0;
  if (fits) return std::nullopt;
  return wrong_number(text, placeholder == "nth" ? "a number, such as 3 for the third"
                                                 : "bytes per second, such as 5000B/s");
}

std::expected<Duration, std::string> read_time(std::string_view text) {
  if (text.starts_with('-')) {
    return std::unexpected(
        fmt::format("`{}` is negative; use 0s or more, such as 3s or 150ms", text));
  }
  const auto time = parse_duration(text);
  if (time) return *time;
  return std::unexpected(fmt::format(
      "`{}` is not a time; use a number and a unit, such as 3s or 150ms (292 years at most)",
      text));
}

}  // namespace piccolo
