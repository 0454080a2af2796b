#pragma once

// Masks passwords, tokens and cookies by the names before them, and the passwords of URLs.
// docs/reference/replay.md lists the rules.

#include <optional>
#include <string>
#include <string_view>

namespace piccolo::sim::traffic {

inline constexpr std::string_view mask = "***";

// Whether a header, field, column or key with this name holds a secret.
bool is_secret_name(std::string_view name);
bool has_secret_name(std::string_view text);

std::string masked(std::string_view text);
// Also masks all string literals after a secret name, because it may be in a list of columns.
std::string masked_sql(std::string_view statement);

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

}  // namespace piccolo::sim::traffic
