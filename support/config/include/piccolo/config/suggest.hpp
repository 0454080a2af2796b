#pragma once

// Suggestions for misspelled names, for example of configuration keys, options and faults.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace piccolo {

// The number of characters that must be inserted, removed, replaced or swapped with their neighbour
// to turn `a` into `b`. Each position is edited at most once.
std::size_t edit_distance(std::string_view a, std::string_view b);

// The known name that `word` most likely means, ignoring case: `word` is the beginning of the name,
// or differs from it in at most a third of its length. Of equally close names, the first one.
std::optional<std::string_view> closest_name(std::string_view word,
                                             std::span<const std::string_view> known);

// The end of a message about an unknown name: "did you mean `hold`?" or, if no name is close,
// "available: `hold` and `retry`".
std::string suggestion(std::string_view word, std::span<const std::string_view> known);

}  // namespace piccolo
