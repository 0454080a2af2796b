#include "refusal.hpp"

#include <fmt/format.h>

#include "piccolo/config/printable.hpp"

namespace piccolo::image {
namespace {

constexpr std::string_view before_damage = "is damaged: ";
constexpr std::string_view after_damage = "; save or download it again";

}  // namespace

DamagedImage::DamagedImage(const std::string& why)
    : ImageError(fmt::format("{}{}{}", before_damage, why, after_damage)) {}

std::string DamagedImage::why() const {
  std::string_view text = what();
  text.remove_suffix(after_damage.size());
  return std::string(text.substr(before_damage.size()));
}

void refuse_size(const std::string& what) {
  throw ImageError(fmt::format("is too large: it has {}; use a smaller image", what));
}

std::string shown(std::string_view text) { return fmt::format("`{}`", printable(text, 200)); }

}  // namespace piccolo::image
