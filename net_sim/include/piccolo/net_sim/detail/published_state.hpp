#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/probes.hpp"

namespace piccolo::detail {

// What a process has published with `Probes::publish`. Users know it as `sim::PublishedState`.
class PublishedState {
 public:
  // The value as text. It is empty if the process has not published that name.
  std::string_view text(std::string_view name) const noexcept;
  // Returns nothing if the process has not published that name, or if its value is no integer.
  std::optional<std::int64_t> number(std::string_view name) const noexcept;
  // All values, in the order in which their names first appeared: "role=leader term=3".
  std::string to_string() const;

  // Returns whether a value has changed.
  bool update(std::span<const StateField> fields);

 private:
  std::vector<std::pair<std::string, std::string>> fields_;
};

}  // namespace piccolo::detail
