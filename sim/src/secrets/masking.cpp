#include "secrets/masking.hpp"

#include <algorithm>
#include <optional>

#include "piccolo/config/printable.hpp"
#include "secrets/fragments.hpp"
#include "secrets/secret_texts.hpp"
#include "secrets/spelling.hpp"

namespace piccolo::sim {
namespace {

// Of a secret that `...` has cut off: less is more likely the end of another word.
constexpr std::size_t remnant_bytes_min = 6;
constexpr std::size_t tail_bytes_max = 256;  // that a shortened text keeps after its `...`
constexpr std::string_view step_characters =
    " abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
constexpr std::size_t line_pattern_max = 60;  // `line_pattern` adds no word from here on

std::optional<SecretMatch> secret_at(std::string_view text, std::size_t at, bool with_arguments) {
  for (const SecretText* const each : secret_texts_with_start(text[at])) {
    if (each->kind == SecretText::Kind::logged ||
        (each->kind == SecretText::Kind::argument && !with_arguments))
      continue;
    const Spelling spelling = spelling_at(text, at, each->text);
    if (spelling.bytes < std::min(each->text.size(), remnant_bytes_min)) continue;
    if (!each->needs_own_word || is_own_word(text, at, spelling.end))
      return SecretMatch{at, spelling.end, each};
  }
  return std::nullopt;
}

std::optional<SecretMatch> tail_of_secret_at(std::string_view text, std::size_t at) {
  for (const SecretText& each : secret_texts()) {
    if (each.kind == SecretText::Kind::argument || each.kind == SecretText::Kind::logged ||
        each.needs_own_word)
      continue;
    const std::string_view whole = each.text;
    for (std::size_t bytes = std::min(whole.size(), tail_bytes_max); bytes >= remnant_bytes_min;
         --bytes) {
      const std::string_view tail = whole.substr(whole.size() - bytes);
      if (tail.front() == '"' || tail.front() == '\\') continue;
      const Spelling spelling = spelling_at(text, at, tail);
      if (spelling.bytes == bytes) return SecretMatch{at, spelling.end, &each};
    }
  }
  return std::nullopt;
}

// A step such as `log: bad password correct horse` has the first words of a line. `words` are its
// rest, from `at` on.
std::optional<SecretMatch> logged_secret_at(std::string_view words, std::size_t at, bool is_cut) {
  for (const SecretText* const each : secret_texts_with_start(words.front())) {
    if (each->kind != SecretText::Kind::logged) continue;
    if (words.starts_with(each->text)) return SecretMatch{at, at + each->text.size(), each};
    if (is_cut && each->text.starts_with(std::string(words) + " "))
      return SecretMatch{at, at + words.size(), each};
  }
  return std::nullopt;
}

// 0 unless the text begins with a reference, whose name may look like a secret.
std::size_t length_of_own_reference(std::string_view text) {
  if (!text.starts_with(secret_reference_start)) return 0;
  const std::string_view rest = text.substr(secret_reference_start.size());
  const std::string_view name = rest.substr(0, rest.find_first_of(":}\n"));
  const bool is_known = std::ranges::count(known_secrets(), name, &Secret::name) > 0;
  return is_known ? secret_reference_start.size() + name.size() : 0;
}

// In JSON, TOML and pages, a number outside of strings is one of Piccolo's, such as a time.
class OwnNumbers {
 public:
  explicit OwnNumbers(std::string_view text)
      : text_(text),
        has_syntax_(text.starts_with('{') || text.starts_with('[') || text.starts_with('#') ||
                    text.starts_with("world = ") || text.starts_with("<!doctype")) {}

  // For ascending positions.
  bool has(const SecretMatch& match) {
    if (!has_syntax_ || has_letter(match.found->text)) return false;
    for (; at_ < match.begin; ++at_) {
      if (text_[at_] == '\n') is_quoted_ = false;
      if (text_[at_] == '"') is_quoted_ = !is_quoted_;
      if (text_[at_] == '\\' && is_quoted_) ++at_;
    }
    return !is_quoted_;
  }

 private:
  std::string_view text_;
  bool has_syntax_;
  std::size_t at_ = 0;
  bool is_quoted_ = false;
};

}  // namespace

std::vector<SecretMatch> find_secrets(std::string_view text, bool with_arguments) {
  std::vector<SecretMatch> matches;
  if (secret_texts().empty()) return matches;
  std::string_view step;  // the words of the last `log:` step
  std::size_t step_end = 0;
  for (std::size_t at = 0; at < text.size();) {
    if (const std::size_t length = text[at] == '$' ? length_of_own_reference(text.substr(at)) : 0) {
      at += length;
      continue;
    }
    std::optional<SecretMatch> match = secret_at(text, at, with_arguments);
    if (text[at] == ':' && text.substr(0, at).ends_with("log")) {
      step = text.substr(at + 1);
      step = step.substr(0, step.find_first_not_of(step_characters));
      step_end = at + 1 + step.size();
    } else if (!match && at < step_end && text[at - 1] == ' ') {
      match = logged_secret_at(text.substr(at, step_end - at), at, step.size() > line_pattern_max);
    }
    if (!match && at > 0 && text[at - 1] == '.' && text.substr(0, at).ends_with("..."))
      match = tail_of_secret_at(text, at);
    if (!match) match = fragment_at(text, at, matches.empty() ? 0 : matches.back().end);
    if (match) matches.push_back(*match);
    at = match ? match->end : at + 1;
  }
  return matches;
}

std::string without_secrets(std::string_view output) {
  std::string safe;
  if (output.contains('\0')) {
    safe = output;
    blank_secrets(safe);
    return safe;
  }
  OwnNumbers own_numbers(output);
  std::size_t copied = 0;
  for (const SecretMatch& each : find_secrets(output)) {
    if (own_numbers.has(each)) continue;
    safe.append(output.substr(copied, each.begin - copied)).append(secret_reference_start);
    safe.append(known_secrets()[each.found->secret].name).append("}");
    copied = each.end;
  }
  return safe.append(output.substr(copied));
}

std::string cut_line(std::string_view text, std::size_t characters_max) {
  constexpr std::size_t searched_bytes_max = std::size_t{16} << 10U;
  if (text.size() <= characters_max || secret_texts().empty())
    return printable(text, characters_max);
  const bool is_longer = text.size() > searched_bytes_max;
  return printable(
      without_secrets(std::string(text.substr(0, searched_bytes_max)) + (is_longer ? "..." : "")),
      characters_max);
}

bool blank_secrets(std::span<char> bytes) {
  const std::vector<SecretMatch> matches = find_secrets({bytes.data(), bytes.size()});
  for (const SecretMatch& each : matches)
    std::ranges::fill(bytes.subspan(each.begin, each.end - each.begin), '*');
  return !matches.empty();
}

}  // namespace piccolo::sim
