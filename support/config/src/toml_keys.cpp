#include "toml_keys.hpp"

#include "toml_scanner.hpp"

namespace piccolo::detail {

std::optional<TextPosition> find_deep_key(std::string_view text, unsigned parts_max) {
  Scanner scanner(text);
  unsigned parts = 1;
  while (!scanner.at_end()) {
    const TextPosition here = scanner.position();
    switch (scanner.next()) {
      case '.':
        if (++parts > parts_max) return here;
        break;
      case '\n':
      case '=':
      case ',':
      case '[':
      case ']':
      case '{':
      case '}':
        parts = 1;
        break;
      default:
        break;
    }
  }
  return std::nullopt;
}

}  // namespace piccolo::detail
