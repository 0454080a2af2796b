#include "env_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>

namespace piccolo::compose {
namespace {

std::string_view without_final_blanks(std::string_view text) {
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

bool is_in_env_name(char each) {
  const auto byte = static_cast<unsigned char>(each);
  return byte >= 0x80 || std::isalnum(byte) != 0 || std::string_view("_.-[]").contains(each);
}

// The text between double quotes, ready to be interpolated.
std::string without_escapes(std::string_view text) {
  constexpr std::string_view letters = "abfnrtv\\";
  constexpr std::string_view meanings = "\a\b\f\n\r\t\v\\";
  std::string result;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char next = text[at] == '\\' && at + 1 < text.size() ? text[at + 1] : ' ';
    const std::string_view digits = next == '0' ? text.substr(at + 2, 3) : "";
    unsigned char octal = 0;
    if (const std::size_t index = letters.find(next); index != std::string_view::npos) {
      result += meanings[index];
      ++at;
    } else if (next == '$') {
      result += "$$";
      ++at;
    } else if (digits.size() == 3 &&
               std::from_chars(digits.data(), digits.data() + 3, octal, 8).ptr ==
                   digits.data() + 3 &&
               octal != 0) {
      result += static_cast<char>(octal);
      at += 4;
    } else {
      result += text[at];
    }
  }
  return result;
}

class EnvReader {
 public:
  EnvReader(std::string_view text, const Source& source) : rest_(text), place_{&source} {}

  const Place& place() const { return place_; }

  // Skips to the next definition. Returns false at the end.
  bool has_more() {
    for (;;) {
      take(rest_.find_first_not_of(" \t\n"));
      if (!rest_.starts_with('#')) return !rest_.empty();
      take_line();
    }
  }

  std::string take_name(EnvFormat format) {
    const bool is_raw = format == EnvFormat::raw;
    if (!is_raw && (rest_.starts_with("export ") || rest_.starts_with("export\t")))
      take(rest_.find_first_not_of(" \t", 6));
    const std::string_view name =
        without_final_blanks(take(rest_.find_first_of(is_raw ? "=\n" : "=:\n")));
    // The line is not shown, since it can be part of a secret.
    if (name.empty() || !std::ranges::all_of(name, is_in_env_name))
      place_.fail("this is not a variable; write `NAME=value`, or begin a comment with `#`");
    return std::string(name);
  }

  // Returns false if the name stands alone.
  bool take_separator() { return !rest_.empty() && !rest_.starts_with('\n') && !take(1).empty(); }

  std::string_view take_line() { return take(rest_.find('\n')); }

  Text take_value(const Lookup& lookup, Budget& budget) {
    take(rest_.find_first_not_of(" \t"));
    const Place start = place_;
    if (rest_.starts_with('\'')) return {take_quoted()};
    if (rest_.starts_with('"'))
      return interpolate(without_escapes(take_quoted()), lookup, start, budget);
    const std::string_view line = take_line();
    return interpolate(without_final_blanks(line.substr(0, line.find(" #"))), lookup, start,
                       budget);
  }

 private:
  std::string take_quoted() {
    const char quote = rest_.front();
    std::string text;
    for (std::size_t at = 1; at < rest_.size(); ++at) {
      if (rest_[at] == quote) {
        take(at + 1);
        return text;
      }
      if (rest_[at] == '\\' && at + 1 < rest_.size()) {
        ++at;
        if (rest_[at] != quote) text += '\\';
      }
      text += rest_[at];
    }
    place_.fail(fmt::format("the value has no closing {0}; add it", quote));
  }

  std::string_view take(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    for (const char each : taken) {
      ++place_.at.column;
      if (each == '\n') place_.at = {place_.at.line + 1, 1};
    }
    return taken;
  }

  std::string_view rest_;
  Place place_;
};

}  // namespace

std::vector<std::string> read_env_file(std::string_view text, const Source& source,
                                       EnvFormat format, const Lookup& outer, Variables& into,
                                       Budget& budget) {
  const Lookup lookup = [&](std::string_view name) {
    const Text* const found = outer(name);
    return found != nullptr ? found : find_variable(into, name);
  };
  if (text.contains('\0')) Place{&source}.fail("the file contains a NUL; save it as UTF-8 text");
  std::vector<std::string> names;
  for (EnvReader reader(text, source); reader.has_more();) {
    const std::string name = reader.take_name(format);
    budget.charge(reader.place(), 1, name.size());
    if (reader.take_separator()) {
      Text value = format == EnvFormat::raw ? Text{std::string(reader.take_line())}
                                            : reader.take_value(lookup, budget);
      into[name] = std::move(value);
      names.push_back(name);
    } else if (const Text* const inherited = outer(name)) {
      budget.charge(reader.place(), 0, inherited->text.size());
      into[name] = *inherited;
    }
  }
  return names;
}

}  // namespace piccolo::compose
