#pragma once

// Divides requests or replies that the store itself has put together.

#include <cstddef>
#include <string_view>

#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

// Parses the first request and removes it. False at the end, or if there is no whole array with at
// least one argument.
bool take_request(std::string_view& requests, RequestParser& request);

// Removes the first reply and returns it. If it is not complete, that is all that is left.
std::string_view take_reply(std::string_view& replies) noexcept;

}  // namespace piccolo::store
