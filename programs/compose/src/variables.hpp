#pragma once

// `${NAME:-default}` and its relatives.

#include <functional>
#include <string_view>

#include "value.hpp"

namespace piccolo::compose {

// Null if the variable is not set.
using Lookup = std::function<const Text*(std::string_view name)>;

// From "NAME=value".
Variables variables_in(const std::vector<std::string>& environment);
const Text* find_variable(const Variables& variables, std::string_view name);

Text interpolate(std::string_view text, const Lookup& lookup, const Place& place, Budget& budget);
// All values below this one, but no keys, with the variables of their sources.
void interpolate_values(Value& value, Budget& budget);

}  // namespace piccolo::compose
