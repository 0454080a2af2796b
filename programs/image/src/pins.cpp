#include "piccolo/image/pins.hpp"

#include <fmt/format.h>

#include "piccolo/config/toml.hpp"
#include "reference.hpp"
#include "refusal.hpp"
#include "sha256.hpp"

namespace piccolo::image {

std::expected<Pins, std::string> parse_pins(std::string_view text) {
  const auto error = [](TextPosition at, const std::string& what) {
    return std::unexpected(fmt::format("{}:{}: {}", at.line, at.column, what));
  };
  if (text.size() > pins_bytes_max)
    return error({}, fmt::format("it has more than {} MiB", pins_bytes_max >> 20U));
  const std::expected<TomlValue, TextError> root = parse_toml(text);
  if (!root) return error(root.error().at, root.error().what);
  Pins pins;
  for (const TomlValue& section : root->items) {
    if (section.key != "images" || !section.is_section())
      return error(section.key_at, shown(section.key) + " is not the section [images]");
    for (const TomlValue& each : section.items) {
      if (!Reference::parse(each.key))
        return error(each.key_at, shown(each.key) + " is not a reference");
      if (each.type != TomlValue::Type::string || !is_digest(each.text))
        return error(each.at, "this is not `sha256:` with 64 hexadecimal digits");
      pins[each.key] = each.text;
    }
  }
  return pins;
}

// A valid reference needs no escapes.
std::string pins_text(const Pins& pins) {
  std::string text =
      "# Written by `piccolo run pull`. Commit it, so that everybody tests the same images.\n"
      "[images]\n";
  for (const auto& [reference, digest] : pins)
    text += fmt::format("\"{}\" = \"{}\"\n", reference, digest);
  return text;
}

}  // namespace piccolo::image
