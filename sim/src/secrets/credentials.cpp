#include "secrets/credentials.hpp"

#include <algorithm>
#include <array>

#include "secrets/secret_texts.hpp"
#include "secrets/spelling.hpp"

namespace piccolo::sim {
namespace {

// The text begins with a quote. Without the closing one, it is the rest.
std::string_view inside_of_quotes(std::string_view text, char closing) {
  std::size_t end = 1;
  while (end < text.size() && text[end] != closing) end += text[end] == '\\' ? 2U : 1U;
  return text.substr(1, end - 1);
}

std::string_view after_blanks(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
}

// `rest` follows the name of a field. Each format separates its fields with another character, and
// allows the others in a value.
void add_value_of_field(std::string_view rest, std::vector<std::string_view>& found) {
  const bool is_quoted_name = rest.starts_with('"') || rest.starts_with('\'');
  rest = after_blanks(rest.substr(is_quoted_name ? 1 : 0));
  if (!rest.starts_with('=') && !rest.starts_with(is_quoted_name ? ":" : ": ")) return;
  rest = after_blanks(rest.substr(1));
  if (rest.starts_with('"') || rest.starts_with('\''))
    return found.push_back(inside_of_quotes(rest, rest.front()));
  if (rest.starts_with('{') && !is_quoted_name) found.push_back(inside_of_quotes(rest, '}'));
  for (const char* const ends : {" \t\r\n", "& \r\n", ";\r\n", ",}\r\n"})
    found.push_back(rest.substr(0, rest.find_first_of(ends)));
}

void add_password_fields(std::string_view text, std::vector<std::string_view>& found) {
  while (!text.empty()) {
    const auto size =
        static_cast<std::size_t>(std::ranges::find_if_not(text, is_letter_or_digit) - text.begin());
    if (is_name_of_password(text.substr(0, size))) add_value_of_field(text.substr(size), found);
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
}

// `app:password@tcp(db)/shop`
std::string_view password_before_host(std::string_view word) {
  const std::string_view user = word.substr(0, word.rfind('@'));
  if (!word.contains('@') || !user.contains(':') || word.contains("://") ||
      word.starts_with("mailto:") || word.contains("@sha256:"))
    return {};
  return user.substr(user.find(':') + 1);
}

}  // namespace

bool is_name_of_password(std::string_view name) {
  constexpr std::array<std::string_view, 5> anywhere{"password", "passwd", "passphrase", "secret",
                                                     "credential"};
  constexpr std::array<std::string_view, 8> endings{"pass", "pwd", "pw",  "token",
                                                    "key",  "pin", "sig", "signature"};
  std::string lower(name);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return std::ranges::any_of(anywhere, [&lower](auto each) { return lower.contains(each); }) ||
         std::ranges::any_of(endings, [&lower](auto each) { return lower.ends_with(each); });
}

std::string_view credential_of_url(std::string_view text) {
  const std::size_t scheme_end = text.find("://");
  if (scheme_end == std::string_view::npos) return {};
  std::string_view user = text.substr(scheme_end + 3);
  user = user.substr(0, user.find_first_of("/ \t"));
  if (!user.contains('@')) return {};
  user = user.substr(0, user.rfind('@'));
  if (user.contains(':')) return user.substr(user.find(':') + 1);
  const std::string_view before = text.substr(0, scheme_end);
  return before.ends_with("http") || before.ends_with("https") ? user : std::string_view();
}

std::vector<std::string_view> credentials_within(std::string_view text) {
  std::vector<std::string_view> found;
  std::string_view previous;
  for (const std::string_view word : fields_between(text, " \t\r\n\"")) {
    found.push_back(password_before_host(word));
    if (previous.ends_with("Bearer") || previous.ends_with("Basic")) found.push_back(word);
    for (std::string_view rest = word; rest.contains("://");
         rest.remove_prefix(rest.find("://") + 3))
      found.push_back(credential_of_url(rest));
    previous = word;
  }
  add_password_fields(text, found);
  std::erase(found, std::string_view());
  return found;
}

std::vector<std::string_view> strings_of_json(std::string_view text) {
  std::vector<std::string_view> strings;
  text = after_blanks(text);
  if (!text.starts_with('{') && !text.starts_with('[')) return strings;
  for (std::size_t at = text.find('"'); at != std::string_view::npos; at = text.find('"')) {
    const std::string_view inside = inside_of_quotes(text.substr(at), '"');
    text = after_blanks(text.substr(std::min(at + inside.size() + 2, text.size())));
    if (!text.starts_with(':')) strings.push_back(inside);
  }
  return strings;
}

}  // namespace piccolo::sim
