#pragma once

// Base64 and hexadecimal, for finding a value inside longer encoded data. There is no padding.

#include <string>
#include <string_view>

namespace piccolo::sim {

inline constexpr unsigned bits_of_byte = 8;
inline constexpr unsigned bits_of_base64 = 6;
inline constexpr unsigned bits_of_hex = 4;
inline constexpr std::string_view base64_alphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
inline constexpr std::string_view base64url_alphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
inline constexpr std::string_view lower_hex_alphabet = "0123456789abcdef";
inline constexpr std::string_view upper_hex_alphabet = "0123456789ABCDEF";

// Without a last character that would also depend on the next byte.
std::string encoded_bytes(std::string_view bytes, std::string_view alphabet, unsigned bits);
// Up to the first character that is not in an alphabet.
std::string decoded_bytes(std::string_view text, unsigned bits);

}  // namespace piccolo::sim
