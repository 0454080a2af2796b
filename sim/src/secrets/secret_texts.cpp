#include "secrets/secret_texts.hpp"

#include <elf.h>
#include <sys/auxv.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <span>

#include "faults/patterns.hpp"
#include "piccolo/config/quantities.hpp"
#include "piccolo/core/time.hpp"
#include "secrets/byte_encodings.hpp"
#include "secrets/credentials.hpp"
#include "secrets/settings.hpp"
#include "secrets/spelling.hpp"

namespace piccolo::sim {
namespace {

constexpr std::size_t secret_bytes_min = 4;
constexpr std::ptrdiff_t secret_digits_min = 6;  // more than a port has

bool is_decimal_digit(char each) { return each >= '0' && each <= '9'; }
bool is_ascii_letter(char each) { return is_letter_or_digit(each) && !is_decimal_digit(each); }

// The constants of this executable: all its messages, the keys of its formats, and its pages.
std::string read_own_constants() {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel passes an address
  const std::span headers(reinterpret_cast<const Elf64_Phdr*>(getauxval(AT_PHDR)),
                          getauxval(AT_PHNUM));
  std::ifstream file("/proc/self/exe", std::ios::binary);
  std::string text;
  for (const Elf64_Phdr& each : headers) {
    if (each.p_type != PT_LOAD || each.p_flags != PF_R) continue;
    const std::size_t start = text.size();
    text.resize(start + each.p_filesz);
    file.seekg(static_cast<std::streamoff>(each.p_offset));
    file.read(&text[start], static_cast<std::streamsize>(each.p_filesz));
  }
  return text;
}

std::string_view own_constants() {
  static const std::string text = read_own_constants();
  return text;
}

// `memmem` is many times faster than `find` in a long text.
std::size_t find_in_long_text(std::string_view text, std::string_view part, std::size_t from) {
  const void* const found =
      memmem(text.data() + from, text.size() - from, part.data(), part.size());
  if (found == nullptr) return std::string_view::npos;
  return static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
}

bool has_as_own_word(std::string_view text, std::string_view word) {
  if (text.empty() || word.empty()) return false;
  for (std::size_t at = find_in_long_text(text, word, 0); at != std::string_view::npos;
       at = find_in_long_text(text, word, at + 1)) {
    if (is_own_word(text, at, at + word.size())) return true;
  }
  return false;
}

bool is_quantity(std::string_view text) {
  const auto digits = std::ranges::count_if(text, is_decimal_digit);
  const bool is_ascii = std::ranges::none_of(text, [](char each) { return (each & 0x80) != 0; });
  return (!has_letter(text) && is_ascii && digits > 0 && digits < secret_digits_min) ||
         parse_duration(text).has_value() || parse_size(text).has_value();
}

// Also a list of them, as in `PATH`.
bool is_existing_path(std::string_view text, const std::string& directory) {
  if (text.contains('\0')) return false;
  if (text.starts_with('/')) text = text.substr(0, text.find(":/"));
  std::error_code ignored;
  return exists(std::filesystem::path(directory) / text, ignored);
}

bool is_harmless(std::string_view text, bool is_declared, const PublicTexts& shown) {
  if (text.size() < secret_bytes_min || is_quantity(text) || has_as_own_word(shown.names, text) ||
      has_as_own_word(own_constants(), text))
    return true;
  return !is_declared &&
         (is_existing_path(text, shown.directory) || has_as_own_word(shown.files, text) ||
          is_simulated_address(text, shown.names));
}

// What follows the name in `name = value` or `"name": "value",`.
std::string_view assigned_in(std::string_view line) {
  const std::size_t separator = std::min(line.find('='), line.find(": "));
  if (separator == std::string_view::npos) return {};
  if (line.ends_with(',') || line.ends_with(';')) line.remove_suffix(1);
  return line.substr(separator + 1);
}

class SecretTextList {
 public:
  explicit SecretTextList(const PublicTexts& shown) : shown_(shown) {}

  bool add(std::string_view text, SecretText::Kind kind, bool is_declared) {
    text = without_quoting(text);
    const auto is_same = [text](const SecretText& each) {
      return each.text == text && each.kind != SecretText::Kind::logged;
    };
    if (std::ranges::any_of(texts_, is_same) || is_harmless(text, is_declared, shown_))
      return false;
    const bool needs_own_word =
        text.size() < distinct_bytes_min || !has_letter(text) ||
        find_in_long_text(own_constants(), text, 0) != std::string_view::npos;
    texts_.push_back({.text = std::string(text), .kind = kind, .needs_own_word = needs_own_word});
    return true;
  }

  // Also as programs encode it, and as it would be in the names of steps and patterns of files.
  bool add_with_forms(std::string_view text, bool is_declared) {
    if (!add(text, SecretText::Kind::value, is_declared)) return false;
    text = without_quoting(text);
    for (std::size_t skipped = 0; skipped < 3; ++skipped)
      add_form(encoded_bytes(text.substr(skipped), base64_alphabet, bits_of_base64),
               SecretText::Kind::part);
    if (std::string pattern = file_pattern(text); pattern.contains('*'))
      add_form(std::move(pattern), SecretText::Kind::part);
    if (std::string words = line_pattern(text); words != text)
      add_form(std::move(words), SecretText::Kind::logged);
    return true;
  }

  // Also as it is once a URL, a form or a quoted string has been decoded.
  void add_credential(std::string_view text, bool is_declared) {
    for (const char* const starts : {"", "%", "%+", "\\"})
      add_with_forms(without_escapes(text, starts), is_declared);
  }

  std::vector<SecretText> take() { return std::move(texts_); }

 private:
  void add_form(std::string text, SecretText::Kind kind) {
    if (text.size() >= distinct_bytes_min)
      texts_.push_back({.text = std::move(text), .kind = kind});
  }

  const PublicTexts& shown_;
  std::vector<SecretText> texts_;
};

}  // namespace

bool is_published(const Secret& secret, const PublicTexts& shown) {
  const std::string_view text = without_quoting(secret.value);
  return !secret.is_declared &&
         (has_as_own_word(shown.files, text) ||
          (looks_like_setting(secret) && has_as_own_word(shown.scripts, text)));
}

std::vector<SecretText> texts_of_secret(const Secret& secret, const PublicTexts& shown) {
  if (is_published(secret, shown) || (!secret.is_declared && is_standard_variable(secret.source)))
    return {};
  SecretTextList list(shown);
  for (const std::string& each : secret.credentials) list.add_credential(each, true);
  if (!secret.credentials.empty() || !list.add_with_forms(secret.value, secret.is_declared))
    return list.take();
  for (const std::string_view each : credentials_within(secret.value))
    list.add_credential(each, false);
  for (const std::string_view line : fields_between(secret.value, "\r\n")) {
    list.add(line, SecretText::Kind::part, false);
    if (secret.source.variable.empty()) list.add(assigned_in(line), SecretText::Kind::part, false);
  }
  for (const std::string_view each : strings_of_json(secret.value)) {
    const std::string decoded = without_escapes(each, "\\");
    for (const std::string_view line : fields_between(decoded, "\r\n")) {
      if (line.size() >= distinct_bytes_min) list.add(line, SecretText::Kind::part, false);
    }
  }
  if (secret.source.variable.empty()) return list.take();
  for (const std::string_view word : fields_between(secret.value, " \t\r\n'\"\\"))
    list.add(word, SecretText::Kind::argument, false);
  return list.take();
}

std::vector<std::string_view> fields_between(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> fields;
  for (std::size_t at = text.find_first_not_of(separators); at != std::string_view::npos;) {
    const std::size_t end = text.find_first_of(separators, at);
    fields.push_back(text.substr(at, end - at));
    at = text.find_first_not_of(separators, end);
  }
  return fields;
}

std::string_view without_quoting(std::string_view text) {
  constexpr std::string_view quoting = " \t\r\n'\"\\";
  text.remove_prefix(std::min(text.find_first_not_of(quoting), text.size()));
  return text.substr(0, text.find_last_not_of(quoting) + 1);
}

bool has_letter(std::string_view text) { return std::ranges::any_of(text, is_ascii_letter); }

bool is_word_or_number(std::string_view text) {
  return !has_letter(text) || std::ranges::all_of(text, is_ascii_letter);
}

}  // namespace piccolo::sim
