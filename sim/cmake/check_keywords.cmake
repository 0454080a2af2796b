# Writes check_keywords.hpp, so that a program that does not link piccolo::programs can still say that it has ignored a check.
# It has the keywords that begin a row of the table, unless `is_auxiliary` follows.
set(table ${PROJECT_SOURCE_DIR}/programs/src/checks/check_table.cpp)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${table})
file(READ ${table} text)
string(REGEX MATCHALL "\\.keyword = \"[^\"]+\",[ \r\n]*\\.form" rows "${text}")
list(TRANSFORM rows REPLACE "[^\"]*\"([^\"]+)\".*" "\"\\1 \"")
list(JOIN rows ", " beginnings)
file(CONFIGURE OUTPUT generated/check_keywords.hpp CONTENT [[
#pragma once
#include <array>
namespace piccolo::sim {
inline constexpr std::array check_beginnings{"@fail ", ${beginnings}};
}
]])
