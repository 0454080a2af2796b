#pragma once

// Looks up a name in a list. If it is not there, suggests another one.

#include <cstddef>
#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "piccolo/config/suggest.hpp"

namespace piccolo {

// The index of the element whose name is `word`. The error is the end of a message about an unknown
// name: `suggestion(word, names)`. `name_of` returns a reference to an element's name, for example
// as a pointer to a member; by default, the elements are the names.
template <class List, class NameOf = std::identity>
std::expected<std::size_t, std::string> find_name(std::string_view word, const List& list,
                                                  NameOf name_of = {}) {
  std::vector<std::string_view> known;
  for (const auto& each : list) {
    static_assert(!std::is_same_v<decltype(std::invoke(name_of, each)), std::string>,
                  "name_of must return a reference or a string_view, not a temporary string");
    known.emplace_back(std::invoke(name_of, each));
    if (known.back() == word) return known.size() - 1;
  }
  return std::unexpected(suggestion(word, known));
}

}  // namespace piccolo
