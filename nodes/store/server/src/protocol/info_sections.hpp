#pragma once

#include <string>
#include <string_view>

#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

// The sections of `Database::info` that a request `INFO [section...]` asks for.
// `only_by_name`: a section that neither the default nor `all` includes.
std::string info_sections(std::string_view info, const RequestParser& request,
                          std::string_view only_by_name = {});

}  // namespace piccolo::store
