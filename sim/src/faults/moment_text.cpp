#include "faults/moment_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include "faults/fault_values.hpp"
#include "faults/subjects.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/core/storage.hpp"

namespace piccolo {
namespace {

constexpr std::string_view any_step = "step";
constexpr std::string_view rare_probe = "rare probe";

std::string_view ordinal_suffix(std::uint64_t number) {
  const bool is_teen = number / 10 % 10 == 1;
  constexpr std::array<std::string_view, 4> suffixes{"th", "st", "nd", "rd"};
  return number % 10 < suffixes.size() && !is_teen ? suffixes[number % 10] : suffixes[0];
}

// Splits off the last word. The rest has no blanks at its end.
std::string_view take_last_word(std::string_view& text) {
  const auto trim = [&text] { text = text.substr(0, text.find_last_not_of(" \t\r") + 1); };
  trim();
  const std::string_view word = text.substr(text.find_last_of(" \t") + 1);
  text.remove_suffix(word.size());
  trim();
  return word;
}

// "next" or "3rd".
std::optional<std::uint64_t> read_ordinal(std::string_view word) {
  if (word == "next") return 1;
  std::uint64_t number = 0;
  const char* const end = word.data() + word.size();
  const auto [stop, error] = std::from_chars(word.data(), end, number);
  if (error != std::errc() || number == 0) return std::nullopt;
  const std::string_view suffix(stop, static_cast<std::size_t>(end - stop));
  if (suffix != ordinal_suffix(number)) return std::nullopt;
  return number;
}

// What is wrong with the name of the step, if anything.
std::optional<std::string> read_step(std::string_view text, Moment& moment) {
  if (std::string_view step = text; !text.ends_with('"')) {
    const std::string_view whose = take_last_word(step);
    if (take_last_word(step) == "of") {
      moment.of = whose;
      text = step;
    }
  }
  if (text.size() > 2 && text.starts_with('"') && text.ends_with('"')) {
    moment.is_probe = true;
    moment.name = text.substr(1, text.size() - 2);
    return std::nullopt;
  }
  moment.is_probe = text == rare_probe;
  if (moment.is_probe) return std::nullopt;
  if (text == "sync_directory") text = storage_call_name(StorageRequest::Kind::sync_folder);
  if (text == "create_directory") text = storage_call_name(StorageRequest::Kind::create_folder);
  std::vector<std::string_view> known{any_step, start_step};
  for (int kind = 0; kind <= static_cast<int>(StorageRequest::Kind::sync); ++kind)
    known.push_back(storage_call_name(static_cast<StorageRequest::Kind>(kind)));
  known.insert(known.end(), steps::automatic.begin(), steps::automatic.end());
  const auto found = find_name(text, known);
  if (!found) {
    return fmt::format("`{}` is not a file operation; {}; put the name of a probe in quotes", text,
                       found.error());
  }
  if (text != any_step) moment.name = text;
  return std::nullopt;
}

}  // namespace

std::string describe(const Moment& moment) {
  std::string text = moment.after.count() == 0 ? "at" : format_duration(moment.after) + " after";
  text += moment.of.empty() ? " its " : " the ";
  text += moment.nth == 1 ? "next " : fmt::format("{}{} ", moment.nth, ordinal_suffix(moment.nth));
  if (moment.is_probe && moment.name.empty()) {
    text += rare_probe;
  } else if (moment.is_probe) {
    text += '"' + moment.name + '"';
  } else {
    text += moment.name.empty() ? any_step : moment.name;
  }
  return moment.of.empty() ? text : text + " of " + moment.of;
}

std::expected<std::optional<Moment>, std::string> take_moment(std::string_view& line) {
  line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
  const std::string_view unquoted = line.substr(0, line.find('"'));
  constexpr std::string_view when = " when ";
  constexpr std::string_view its = " its ";
  Moment moment;
  if (const std::size_t at = unquoted.rfind(when); at != std::string_view::npos) {
    if (auto wrong = read_step(line.substr(at + when.size()), moment))
      return std::unexpected(*wrong);
    line = line.substr(0, at);
    return moment;
  }
  std::size_t at = unquoted.rfind(its);
  // The fault itself can have either word.
  const std::size_t the = unquoted.rfind(" the ");
  if (the != std::string_view::npos && (at == std::string_view::npos || the > at)) {
    at = the;
    moment.of = anyone_word;
  }
  if (at == std::string_view::npos) return std::nullopt;
  std::string_view before = line.substr(0, at);
  const std::string_view preposition = take_last_word(before);
  if (preposition != "at" && preposition != "after") return std::nullopt;
  if (preposition == "after") {
    const auto after = read_time(take_last_word(before));
    if (!after) return std::unexpected(after.error());
    moment.after = *after;
  }
  const std::string_view rest = line.substr(at + its.size());
  const std::size_t blank = std::min(rest.find(' '), rest.size());
  const auto nth = read_ordinal(rest.substr(0, blank));
  if (!nth) {
    return std::unexpected(fmt::format("`{}` does not say which one; write `next`, `2nd`, `3rd`",
                                       rest.substr(0, blank)));
  }
  moment.nth = *nth;
  if (auto wrong = read_step(rest.substr(std::min(blank + 1, rest.size())), moment))
    return std::unexpected(*wrong);
  line = before;
  return moment;
}

}  // namespace piccolo
