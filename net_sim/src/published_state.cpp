#include "piccolo/net_sim/detail/published_state.hpp"

#include <algorithm>
#include <charconv>
#include <memory>

namespace piccolo::detail {

std::string_view PublishedState::text(std::string_view name) const noexcept {
  for (const auto& [each, value] : fields_) {
    if (each == name) return value;
  }
  return {};
}

std::optional<std::int64_t> PublishedState::number(std::string_view name) const noexcept {
  const std::string_view digits = text(name);
  const char* const end = std::to_address(digits.end());
  std::int64_t value = 0;
  const auto [rest, error] = std::from_chars(std::to_address(digits.begin()), end, value);
  return error == std::errc() && rest == end ? std::optional(value) : std::nullopt;
}

std::string PublishedState::to_string() const {
  std::string all;
  for (const auto& [name, value] : fields_)
    all.append(all.empty() ? "" : " ").append(name).append("=").append(value);
  return all;
}

bool PublishedState::update(std::span<const StateField> fields) {
  bool has_changed = false;
  for (const auto& [name, value] : fields) {
    const auto found = std::ranges::find(fields_, name, &decltype(fields_)::value_type::first);
    if (found != fields_.end() && found->second == value) continue;
    has_changed = true;
    if (found == fields_.end()) {
      fields_.emplace_back(name, value);
    } else {
      found->second = value;
    }
  }
  return has_changed;
}

}  // namespace piccolo::detail
