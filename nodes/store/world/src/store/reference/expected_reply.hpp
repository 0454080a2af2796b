#pragma once

// The replies that the reference expects: RESP, with more types for what it cannot know exactly.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace piccolo::sim {

inline constexpr const char* resp_okay = "+OK\r\n";
inline constexpr const char* resp_wrong_type =
    "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n";
std::string resp_integer(std::int64_t number);
std::string resp_bulk(std::string_view value);
// A bulk string, or what this version of RESP has for no value.
std::string resp_value(const std::string* value, int protocol);
std::string resp_array(const std::vector<std::string>& items);
std::string resp_null_array(int protocol);

inline constexpr const char* any_reply = "?\r\n";
std::string any_integer(std::int64_t least, std::int64_t most);
std::string any_error_with(std::string_view text);
std::string any_order_of(const std::vector<std::string>& items);
std::string any_one_of(const std::vector<std::string>& items);

// `reply` must be valid RESP. `is_long`: any part of it may be the error for too many long values.
bool reply_matches(std::string_view reply, std::string_view expected, bool is_long);

}  // namespace piccolo::sim
