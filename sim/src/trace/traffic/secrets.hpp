#pragma once

// Masks passwords, tokens and cookies by the names before them, and the passwords of URLs.
// docs/reference/secrets.md lists the rules.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::sim::traffic {

inline constexpr std::string_view mask = "***";

// Whether a header, field, column or key with this name holds a secret.
bool is_secret_name(std::string_view name);
bool has_secret_name(std::string_view text);
// The first `count_max` of them, in lower case.
std::vector<std::string> secret_names_in(std::string_view text, std::size_t count_max);
// Whether a value is such a name, as the key `api_token` is. The values after it are then secret.
bool is_secret_key(std::string_view value);
// Whether it names a secret without giving its value, as `GET /kv/api_token` does.
bool asks_for_secret(std::string_view text);

std::string masked(std::string_view text);
enum class SqlDialect : std::uint8_t { postgres, mysql };
// Also masks all string literals after a secret name, because it may be in a list of columns.
std::string masked_sql(std::string_view statement, SqlDialect dialect);
// Whether `masked_sql` takes a part of it for a secret name. MySQL's `IDENTIFIED` is one.
bool is_secret_sql(std::string_view statement, SqlDialect dialect);

// Masks a text that arrives in pieces, without waiting for the next one.
class MaskedPieces {
 public:
  // A secret has its mask in the piece in which it begins. Returns nothing from the first piece on
  // that is not text.
  std::optional<std::string> add(std::string_view piece);

 private:
  std::string context_;  // the end of the earlier pieces
  bool is_binary_ = false;
};

// `asks_for_secret` for a request that arrives in pieces.
class RequestPieces {
 public:
  void add(std::string_view piece);
  bool has_secret_reply() const { return has_asked_ || asks_for_secret(unread_); }

 private:
  std::string unread_;
  bool has_asked_ = false;
};

}  // namespace piccolo::sim::traffic
