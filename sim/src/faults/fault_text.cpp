// Writes and reads faults as lines of text. Both directions use the forms of the kinds.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "faults/families.hpp"
#include "faults/fault_values.hpp"
#include "faults/moment_text.hpp"
#include "faults/rules.hpp"
#include "faults/stable_sort.hpp"
#include "faults/subjects.hpp"
#include "piccolo/config/suggest.hpp"

namespace piccolo {
namespace {

using Words = std::vector<std::string_view>;

constexpr std::string_view blanks = " \t\r";

Words words_of(std::string_view text) {
  Words words;
  for (std::size_t begin = text.find_first_not_of(blanks); begin != std::string_view::npos;) {
    const std::size_t end = std::min(text.find_first_of(blanks, begin), text.size());
    words.push_back(text.substr(begin, end - begin));
    begin = text.find_first_not_of(blanks, end);
  }
  return words;
}

// Removes `in files PATTERN` from the end, and returns the pattern; empty if there is none.
std::string_view take_files(Words& words) {
  const std::size_t size = words.size();
  if (size < 4 || words[size - 3] != "in" || words[size - 2] != "files") return {};
  const std::string_view pattern = words.back();
  words.resize(size - 3);
  return pattern;
}

std::string syntax_of(std::string_view form) {
  std::string text;
  for (const std::string_view word : words_of(form)) {
    const FormWord parts(word);
    if (!text.empty()) text += ' ';
    text += parts.before;
    if (parts.is_value()) text += placeholder_words(parts.value);
    text += parts.after;
  }
  return text;
}

bool matches(const Words& form, const Words& line) {
  return std::equal(form.begin(), form.end(), line.begin(), line.end(),
                    [](std::string_view in_form, std::string_view in_line) {
                      return FormWord(in_form).matches(in_line);
                    });
}

std::expected<Fault, std::string> read(FaultKind kind, std::size_t form, const Words& line,
                                       const FaultScene& scene) {
  Fault fault;
  fault.kind = kind;
  fault.form = static_cast<std::uint8_t>(form);
  const Words words = words_of(rules_of(kind).forms[form]);
  for (std::size_t index = 0; index < words.size(); ++index) {
    const FormWord word(words[index]);
    if (!word.is_value()) continue;
    const std::string_view text = word.value_in(line[index]);
    if (auto wrong = read_value(word.value, text, scene, fault)) return std::unexpected(*wrong);
  }
  return fault;
}

// How similar the line is to a form: counts common words, including misspelled ones.
int similarity(const Words& form, const Words& line) {
  constexpr std::array<std::string_view, 9> everywhere{"for", "by", "to", "on", "in",
                                                       "a",   "of", "is", "the"};
  int score = 0;
  for (const std::string_view word : form) {
    if (FormWord(word).is_value() || std::ranges::find(everywhere, word) != everywhere.end()) {
      continue;
    }
    if (std::ranges::find(line, word) != line.end()) {
      score += 2;
    } else if (closest_name(word, line)) {
      score += 1;
    }
  }
  return score;
}

// The kinds that a word names, either as a kind or as a family.
std::vector<FaultKind> kinds_named(std::string word) {
  std::ranges::replace(word, '_', '-');
  if (const auto kind = parse_fault_kind(word)) return {*kind};
  std::vector<FaultKind> kinds;
  const auto family = parse_family(word);
  for (std::size_t index = 0; family && index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if ((family_of(kind, 0) & family_bit(*family)) != 0) kinds.push_back(kind);
  }
  return kinds;
}

// The kind whose name or whose forms come closest to the line.
std::optional<FaultKind> similar_kind(const Words& line) {
  int best = 0;
  std::optional<FaultKind> meant;
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    int score = edit_distance(line.front(), fault_kind_name(kind)) == 1 ? 1 : 0;
    for (const std::string_view form : rules_of(kind).forms)
      score = std::max(score, similarity(words_of(form), line));
    if (score <= best) continue;
    best = score;
    meant = kind;
  }
  return meant;
}

// The forms of a kind, beginning with those that are most similar to the line.
std::vector<std::string> suggested_forms(FaultKind kind, const Words& line) {
  const FaultForms& all = rules_of(kind).forms;
  const auto distance = [&line](std::string_view form) {
    return -similarity(words_of(form), line);
  };
  std::vector<std::string> forms;
  for (const std::string_view form :
       stably_sorted(std::vector<std::string_view>(all.begin(), all.end()), distance))
    forms.push_back(syntax_of(form));
  return forms;
}

// Users often begin a line with a name that they know from `--faults`. Such a name decides which
// fault they meant, unless the line also has the words of another one: `refuse` begins the lines of
// two kinds.
std::vector<FaultKind> meant_kinds(const Words& line) {
  const std::optional<FaultKind> similar = similar_kind(line);
  std::vector<FaultKind> kinds = kinds_named(std::string(line.front()));
  if (line.size() > 1) {  // such as `power loss n1` or `n1 crash`
    auto by_two_words = kinds_named(fmt::format("{}-{}", line[0], line[1]));
    if (!by_two_words.empty()) return by_two_words;
    if (kinds.empty() && !similar) return kinds_named(std::string(line[1]));
  }
  if (!similar || std::ranges::count(kinds, *similar) > 0) return kinds;
  const auto begins_alike = [&line](std::string_view form) {
    return words_of(form).front() == line.front();
  };
  if (kinds.empty() || std::ranges::any_of(rules_of(*similar).forms, begins_alike))
    kinds.insert(kinds.begin(), *similar);
  return kinds;
}

std::string unknown_line(const Words& line) {
  const std::string text = fmt::format("{}", fmt::join(line, " "));
  const std::vector<FaultKind> kinds = meant_kinds(line);
  if (kinds.empty()) {
    return fmt::format("`{}` is not a fault; use one such as `{}`", text,
                       syntax_of("isolate {end} for {for}"));
  }
  std::vector<std::string> forms;
  for (const FaultKind kind : kinds) {
    std::vector<std::string> of_kind = suggested_forms(kind, line);
    if (kinds.size() > 2) of_kind.resize(1);
    for (std::string& form : of_kind) {
      if (std::ranges::count(forms, form) == 0) forms.push_back(std::move(form));
    }
  }
  return fmt::format("`{}` is not a fault; use `{}`", text, fmt::join(forms, "` or `"));
}

std::expected<Fault, std::string> read_any(const Words& line, const FaultScene& scene) {
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const FaultForms& forms = rules_of(kind).forms;
    for (std::size_t form = 0; form < forms.size(); ++form) {
      if (matches(words_of(forms[form]), line)) return read(kind, form, line, scene);
    }
  }
  return std::unexpected(unknown_line(line));
}

}  // namespace

std::string describe(const Fault& fault, const FaultScene& scene) {
  std::string text;
  std::size_t subject = 0;
  for (const std::string_view each : words_of(form_of(fault))) {
    const FormWord word(each);
    if (!text.empty()) text += ' ';
    text += word.before;
    if (word.is_value()) text += print_value(word.value, fault, scene, subject);
    text += word.after;
  }
  if (!fault.files.empty()) text += " in files " + fault.files;
  if (fault.moment) text += ' ' + describe(*fault.moment);
  if (!fault.aimed_at.empty()) text += " (aimed at " + fault.aimed_at + ')';
  return text;
}

std::string to_line(const Fault& fault, const FaultScene& scene) {
  const bool from_start = fault.moment && fault.at.count() == 0;
  return from_start ? describe(fault, scene)
                    : format_duration(fault.at) + " " + describe(fault, scene);
}

std::expected<Fault, std::string> parse_fault(std::string_view line, const FaultScene& scene) {
  if (line.size() > fault_line_max) {
    return std::unexpected(
        fmt::format("a fault has at most {} characters; use one such as `2s isolate n1 for 3s`",
                    fault_line_max));
  }
  if (line.contains("in files \"")) {
    return std::unexpected(
        "a file pattern takes no quotes; write `in files *.wal`, with `?` for a space");
  }
  auto moment = take_moment(line);
  if (!moment) return std::unexpected(moment.error());
  Words words = words_of(line);
  constexpr const char* missing = "missing fault; use one such as `2s isolate n1 for 3s`";
  if (words.empty()) return std::unexpected(missing);
  auto at = read_time(words.front());
  if (!at && !*moment) return std::unexpected("a fault must begin with its time: " + at.error());
  if (at) words.erase(words.begin());
  if (words.empty()) return std::unexpected(missing);
  const std::string_view files = take_files(words);
  auto fault = read_any(words, scene);
  if (!fault) return fault;
  fault->at = at.value_or(Duration(0));
  fault->files = files;
  fault->moment = std::move(*moment);
  if (auto& step = fault->moment;
      step && step->is_probe && step->of.empty() && fault->subjects.empty())
    step->of = anyone_word;
  std::string complaint = complaint_about(*fault, scene);
  if (!complaint.empty()) return std::unexpected(std::move(complaint));
  return fault;
}

std::optional<FaultKind> fault_kind_of(std::string_view line) {
  const auto moment = take_moment(line);
  Words words = words_of(line);
  if (!moment || words.empty()) return std::nullopt;
  if (!*moment || read_time(words.front())) words.erase(words.begin());
  take_files(words);
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    for (const std::string_view form : rules_of(kind).forms) {
      if (matches(words_of(form), words)) return kind;
    }
  }
  return std::nullopt;
}

std::vector<std::string> fault_lines(FaultKind kind) {
  std::vector<std::string> lines;
  for (const std::string_view form : rules_of(kind).forms) lines.push_back(syntax_of(form));
  return lines;
}

}  // namespace piccolo
