#include "trace/traffic/secrets.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "secrets/masking.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {
namespace {

struct Secret {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::size_t name = 0;  // where the text begins that shows it to be one
};

bool is_in_name(char c) noexcept { return is_alphanumeric(c) || c == '_' || c == '-'; }

std::size_t name_end(std::string_view text, std::size_t at) noexcept {
  while (at < text.size() && is_in_name(text[at])) ++at;
  return at;
}

std::size_t first_of(std::string_view text, std::string_view any, std::size_t at) noexcept {
  return std::min(text.find_first_of(any, at), text.size());
}

std::size_t skip(std::string_view text, std::string_view any, std::size_t at) noexcept {
  return std::min(text.find_first_not_of(any, at), text.size());
}

// The inside of the string that begins at `at`: "a", 'a', E'a', $tag$a$tag$, or \"a\" inside
// another string. Without its closing quote, it reaches to the end.
std::optional<Secret> quoted(std::string_view text, std::size_t at) {
  if (text.substr(at).starts_with('$')) {
    const std::size_t last = name_end(text, at + 1);
    if (!text.substr(last).starts_with('$')) return std::nullopt;
    return Secret{last + 1,
                  std::min(text.find(text.substr(at, last + 1 - at), last + 1), text.size())};
  }
  if (text.substr(at).starts_with("E'") || text.substr(at).starts_with("e'")) ++at;
  const std::size_t open = skip(text, "\\", at);
  if (open == text.size() || (text[open] != '"' && text[open] != '\'')) return std::nullopt;
  const std::string_view quote = text.substr(at, open + 1 - at);
  std::size_t end = open + 1;
  while (end < text.size()) {
    const std::string_view rest = text.substr(end);
    const bool is_doubled = quote == "'" && rest.starts_with("''");
    if (rest.starts_with(quote) && !is_doubled) break;
    end += is_doubled || rest.front() == '\\' ? 2U : 1U;
  }
  return Secret{open + 1, std::min(end, text.size())};
}

// Commands whose arguments are credentials, in Redis, SMTP, FTP and the like.
bool is_secret_command(std::string_view text, std::size_t begin, std::string_view name) {
  const std::string lower = lower_case(name);
  if (name == "AUTH" || lower == "requirepass" || lower == "masterauth") return true;
  const bool begins_line = begin == 0 || text[begin - 1] == '\n';
  if (begins_line) return lower == "auth" || lower == "pass" || lower == "password";
  // "hello 3 auth user password"
  return lower == "auth" && begin >= 2 && is_digit(text[begin - 2]);
}

// The value that follows the secret name from `begin` to `end`.
std::optional<Secret> value_after(std::string_view text, std::size_t begin, std::size_t end) {
  constexpr std::string_view blanks = " \t\r\n";
  // "%5D" is the `]` of a form's field.
  const std::size_t closed =
      text.substr(end).starts_with("%5D") ? end + 3 : skip(text, "\\\"']", end);
  const auto until = [text](std::size_t from, std::string_view any) {
    return Secret{from, first_of(text, any, from)};
  };
  if (text.substr(closed).starts_with("\r\n\r\n") && closed > end)  // a field of a multipart form
    return until(closed + 4, "\r\n");
  if (text.substr(closed).starts_with('>') && (begin == 0 || text[begin - 1] != '/'))
    return until(closed + 1, "<");
  const std::size_t sign = skip(text, blanks, closed);
  if (sign == text.size()) return std::nullopt;
  if (text[sign] != ':' && text[sign] != '=') {
    if (sign > closed && is_secret_command(text, begin, text.substr(begin, end - begin)))
      return until(sign, "\r\n");
    return sign > closed ? quoted(text, sign) : std::nullopt;
  }
  const std::size_t value = skip(text, blanks, skip(text, ":=>", sign));
  if (const auto string = quoted(text, value)) return string;
  if (text[sign] == '=') return until(value, "& \t\r\n");
  return until(value, closed > end ? ",}\r\n" : "\r\n");
}

// `at` is after "://". If the text `is_cut`, the `@` may still come.
std::optional<Secret> password_of_url(std::string_view text, std::size_t at, bool is_cut) {
  const std::size_t colon = first_of(text, ":/ \t\r\n\"'<>", at);
  if (colon == text.size() || text[colon] != ':') return std::nullopt;
  const std::size_t after_port = skip(text, "0123456789", colon + 1);
  if (after_port > colon + 1 && text.substr(after_port).starts_with('/')) return std::nullopt;
  constexpr std::size_t password_max = 4096;
  const std::string_view near = text.substr(0, colon + password_max);
  const std::size_t end = first_of(near, " \t\r\n\"<>", colon);
  const std::size_t sign = text.substr(colon, end - colon).rfind('@');
  if (sign != std::string_view::npos) return Secret{colon + 1, colon + sign};
  if (is_cut && end == text.size()) return Secret{colon + 1, end};
  return std::nullopt;
}

std::vector<Secret> secrets_in(std::string_view text, bool is_cut) {
  std::vector<Secret> secrets;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::max(name_end(text, at), at + 1);
    std::optional<Secret> found;
    if (text.substr(at).starts_with("://")) {
      found = password_of_url(text, at + 3, is_cut);
    } else if (is_in_name(text[at]) && is_secret_name(text.substr(at, end - at))) {
      found = value_after(text, at, end);
    }
    if (found) secrets.push_back({found->begin, found->end, at});
    at = found ? std::max(found->end, end) : end;
  }
  return secrets;
}

// A mask in a secret of the project would leave pieces of it that nobody recognises.
void widen_over_known(std::string_view text, std::vector<Secret>& secrets) {
  if (secrets.empty()) return;
  for (const SecretMatch& known : find_secrets(text)) {
    for (Secret& each : secrets) {
      if (known.begin >= each.end || each.begin >= known.end) continue;
      each.begin = std::min(each.begin, known.begin);
      each.end = std::max(each.end, known.end);
    }
  }
}

// The text from `from` on.
std::string without(std::string_view text, std::vector<Secret> secrets, std::size_t from) {
  widen_over_known(text, secrets);
  std::string shown;
  std::size_t at = from;
  for (const Secret& secret : secrets) {
    if (secret.end <= at || secret.begin == secret.end) continue;
    if (secret.begin >= at) shown.append(text.substr(at, secret.begin - at)).append(mask);
    at = secret.end;
  }
  return shown.append(text.substr(at));
}

std::size_t first_secret_name(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = name_end(text, at);
    if (is_secret_name(text.substr(at, end - at))) return at;
    at = std::max(end, at + 1);
  }
  return text.size();
}

std::size_t first_secret_name_of_sql(std::string_view statement, SqlDialect dialect) {
  const std::size_t name = first_secret_name(statement);
  if (dialect != SqlDialect::mysql) return name;
  const std::string lower = lower_case(statement);
  constexpr std::string_view keyword = "identified";
  for (std::size_t at = lower.find(keyword); at < name; at = lower.find(keyword, at + 1)) {
    if ((at == 0 || !is_in_name(lower[at - 1])) && name_end(lower, at) == at + keyword.size())
      return at;
  }
  return name;
}

// The end of the comment that begins at `at`, or `at` if none does.
std::size_t sql_comment_end(std::string_view statement, std::size_t at) noexcept {
  const std::string_view rest = statement.substr(at);
  if (rest.starts_with("/*")) return std::min(statement.find("*/", at), statement.size());
  return rest.starts_with("-- ") || rest.starts_with('#') ? first_of(statement, "\n", at) : at;
}

}  // namespace

bool is_secret_name(std::string_view name) {
  constexpr std::array<std::string_view, 9> anywhere{"password", "passwd",      "passphrase",
                                                     "secret",   "credential",  "authorization",
                                                     "cookie",   "requirepass", "masterauth"};
  constexpr std::array<std::string_view, 6> endings{"token",   "apikey",      "api_key",
                                                    "api-key", "private_key", "access_key"};
  constexpr std::size_t name_max = 100;
  if (name.size() < 3 || name.size() > name_max) return false;
  const std::string whole = lower_case(name);
  const std::string_view lower = whole;
  const std::string_view last = lower.substr(lower.find_last_of("_-:") + 1);
  return last == "pass" || last == "pwd" || last == "auth" ||
         std::ranges::any_of(anywhere, [lower](auto each) { return lower.contains(each); }) ||
         std::ranges::any_of(endings, [lower](auto each) { return lower.ends_with(each); });
}

bool has_secret_name(std::string_view text) { return first_secret_name(text) < text.size(); }

std::vector<std::string> secret_names_in(std::string_view text, std::size_t count_max) {
  std::vector<std::string> names;
  while (names.size() < count_max) {
    text.remove_prefix(first_secret_name(text));
    if (text.empty()) break;
    text.remove_prefix(names.emplace_back(lower_case(text.substr(0, name_end(text, 0)))).size());
  }
  return names;
}

bool is_secret_key(std::string_view value) {
  return is_secret_name(value) && value.find_first_of(" \n\"=") == std::string_view::npos;
}

bool asks_for_secret(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    at += first_secret_name(text.substr(at));
    if (at == text.size()) break;
    const std::size_t end = name_end(text, at);
    const std::size_t next = skip(text, " ", end);
    if (const auto value = value_after(text, at, end)) {
      at = std::max(value->end, end);
    } else if (next < text.size() && is_digit(text[next])) {  // "write token 5"
      at = next;
    } else {
      return true;
    }
  }
  return false;
}

std::string masked(std::string_view text) { return without(text, secrets_in(text, false), 0); }

std::string masked_sql(std::string_view statement, SqlDialect dialect) {
  const std::size_t name = first_secret_name_of_sql(statement, dialect);
  const std::string_view starts = dialect == SqlDialect::mysql ? "'\"0/-#" : "'$/-";
  std::vector<Secret> literals;
  for (std::size_t at = 0; name < statement.size() && at < statement.size();) {
    at = first_of(statement, starts, at);
    // An apostrophe in a comment begins no literal.
    if (const std::size_t end = sql_comment_end(statement, at); end > at && end < name) {
      at = end;
    } else if (at > name && statement.substr(at).starts_with("0x")) {
      at = literals.emplace_back(at, name_end(statement, at)).end;
    } else {
      const auto literal = quoted(statement, at);
      if (literal && literal->begin > name) literals.push_back(*literal);
      at = literal ? literal->end + (literal->begin - at) : at + 1;
    }
  }
  return masked(without(statement, std::move(literals), 0));
}

bool is_secret_sql(std::string_view statement, SqlDialect dialect) {
  return first_secret_name_of_sql(statement, dialect) < statement.size();
}

std::optional<std::string> MaskedPieces::add(std::string_view piece) {
  constexpr std::size_t context_bytes = 256;
  constexpr std::size_t secret_max = 16'384;
  if (is_binary_) return std::nullopt;
  const std::size_t from = context_.size();
  context_ += piece;
  is_binary_ = !is_text(context_, true);
  if (is_binary_) {
    context_ = {};
    return std::nullopt;
  }
  const std::vector<Secret> secrets = secrets_in(context_, true);
  std::string shown = without(context_, secrets, from);
  std::size_t kept = context_.size() - std::min(context_.size(), context_bytes);
  for (const Secret& secret : secrets) {
    // With the byte before its name, which can be a line end.
    if (secret.end >= kept)
      kept = std::min(kept, secret.name - std::min<std::size_t>(secret.name, 2));
  }
  context_.erase(0, character_start(context_, kept));
  is_binary_ = context_.size() > secret_max;
  return shown;
}

void RequestPieces::add(std::string_view piece) {
  constexpr std::size_t unread_max = 4096;
  constexpr std::size_t context_bytes = 256;
  unread_ += piece;
  if (unread_.size() <= unread_max) return;
  has_asked_ = has_secret_reply();
  unread_ = unread_.substr(unread_.size() - context_bytes);
}

}  // namespace piccolo::sim::traffic
