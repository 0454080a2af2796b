#include "run/failure_words.hpp"

#include <algorithm>
#include <set>

#include "piccolo/core/endpoint.hpp"
#include "run/machine_numbers.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

constexpr std::string_view decimal_digits = "0123456789";

// Of English sentences, of error messages, and of the common protocols.
constexpr std::string_view routine_words =
    " about accepted after again all already also and any are assert assertion bad because been"
    " before begin body but bytes can cannot client close closed code commit connect connection"
    " content could created curl data delete denied did does done end err errno error errors"
    " exception exit exited expected fail failed failure false fatal file for forbidden found from"
    " get got had has have host http https insert instead integer internal into invalid its json"
    " key last length line localhost lost message missing more must name new nil none not null"
    " only open out output ping pong port post put read received refused reply request reset"
    " response result returned rollback running select sent server service set should started"
    " state status still string success such than that the then this time timeout true twice type"
    " unavailable undefined unexpected unknown update value values want warning was were when"
    " which while with without write wrong yes base64 http2 int32 int64 ipv4 ipv6 sha1 sha256"
    " utf-8 utf8 ";

bool is_english_letter(char c) noexcept { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

bool is_listed_as_routine(std::string_view word) {
  std::string lower = " " + std::string(word) + " ";
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return routine_words.contains(lower);
}

// "2026-01-01"
bool begins_with_date(std::string_view word) {
  constexpr std::string_view shape = "0000-00-00";
  const auto fits = [](char c, char wanted) {
    return wanted == '0' ? decimal_digits.contains(c) : c == wanted;
  };
  return std::ranges::equal(word.substr(0, shape.size()), shape, fits);
}

std::vector<std::string_view> parts_between(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find_first_of(separators));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
    if (!part.empty()) parts.push_back(part);
  }
  return parts;
}

// `order:7` is one word, but of `/orders/order-7` only the parts count. `db:7000` has none.
std::vector<std::string_view> words_in_text(std::string_view text,
                                            const std::set<std::string_view>& names) {
  const auto is_identifier = [](std::string_view word) {
    return kind_of_word(word) == WordKind::identifier;
  };
  std::vector<std::string_view> words;
  for (std::string_view word : parts_between(text, " \t\n,;()[]{}<>'\"`=!?&|*\\")) {
    word = word.substr(0, word.find_last_not_of(".:") + 1);
    if (word.empty() || word.find_first_not_of("0123456789.:") == std::string_view::npos) {
      words.push_back(word);
      continue;
    }
    const std::vector<std::string_view> parts = parts_between(word, ":/");
    const auto is_name = [&names](std::string_view part) { return names.contains(part); };
    if (parts.size() > 1 && std::ranges::none_of(parts, is_identifier) &&
        std::ranges::none_of(parts, is_name))
      words.push_back(word);
    words.insert(words.end(), parts.begin(), parts.end());
  }
  std::erase_if(words, [&names](std::string_view word) { return names.contains(word); });
  return words;
}

}  // namespace

WordKind kind_of_word(std::string_view word) {
  constexpr std::size_t bytes_max = 200;
  constexpr std::size_t identifier_digits_min = 5;
  constexpr std::size_t plain_letters_min = 3;
  if (word.size() < 2 || word.size() > bytes_max || is_listed_as_routine(word) ||
      word.starts_with("HTTP/") || begins_with_date(word) || Address::parse(word))
    return WordKind::routine;
  if (word.find_first_not_of(decimal_digits) == std::string_view::npos) {
    if (word.size() >= identifier_digits_min) return WordKind::identifier;
    // Smaller numbers are exit codes, statuses of HTTP, or counts.
    return word.size() > 3 || (word.size() == 3 && word >= "600") ? WordKind::number
                                                                  : WordKind::routine;
  }
  const std::string_view unit =
      word.substr(std::min(word.find_first_not_of("0123456789.:"), word.size()));
  if (unit.empty() || unit == "s" || unit == "ms" || unit == "us" || unit == "ns")
    return WordKind::routine;
  const bool has_digit = word.find_first_of(decimal_digits) != std::string_view::npos;
  if (has_digit && !word.starts_with('-')) return WordKind::identifier;
  const auto letters = std::ranges::count_if(
      word, [](char c) { return is_english_letter(c) || static_cast<signed char>(c) < 0; });
  return static_cast<std::size_t>(letters) >= plain_letters_min ? WordKind::plain
                                                                : WordKind::routine;
}

std::vector<std::string> failure_words(std::string_view message, const World& world,
                                       bool takes_all_kinds) {
  constexpr std::size_t examined_max = 2000;
  constexpr std::size_t words_max = 12;  // each is searched in all messages and file writes
  std::set<std::string_view> names;
  for (ProcessId id = 0; id < world.process_count(); ++id) names.insert(world.process_name(id));
  for (HostId id = 0; id < world.host_count(); ++id) names.insert(world.host_name(id));
  std::vector<std::string> words;
  const auto add = [&](std::string_view text, bool takes_others) {
    for (const std::string_view word : words_in_text(text, names)) {
      const WordKind kind = kind_of_word(word);
      const bool is_wanted =
          takes_others ? kind != WordKind::routine : kind == WordKind::identifier;
      if (is_wanted && words.size() < words_max && std::ranges::count(words, word) == 0)
        words.emplace_back(word);
    }
  };
  std::string blanked(message);  // a path would show the pieces of a secret
  blank_secrets(blanked);
  // Of the table of `check_linearizable`, only the marked operation and the last state matter.
  if (message.contains("no order explains the operation marked >\n") && !takes_all_kinds) {
    for (const std::string_view row : parts_between(blanked, "\n")) {
      if (row.starts_with("> ") || row.starts_with("longest order found")) add(row, false);
    }
    return words;
  }
  blanked.resize(std::min(blanked.size(), examined_max));
  blank_machine_numbers(blanked);
  message = blanked;
  const std::string_view line = message.substr(0, message.find('\n'));
  add(line, false);
  const std::size_t quote = line.find('`');
  if (takes_all_kinds)
    add(quote == std::string_view::npos ? line : line.substr(quote, line.rfind('`') - quote), true);
  add(message.substr(line.size()), false);
  return words;
}

}  // namespace piccolo::sim
