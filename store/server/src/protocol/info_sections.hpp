#pragma once

#include <string>
#include <string_view>

#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

// The sections of `Database::info` that a request `INFO [section...]` asks for.
std::string info_sections(std::string_view info, const RequestParser& request);

}  // namespace piccolo::store
