#include "secrets/byte_encodings.hpp"

#include <algorithm>

namespace piccolo::sim {

std::string encoded_bytes(std::string_view bytes, std::string_view alphabet, unsigned bits) {
  std::string text;
  unsigned pending = 0;
  unsigned count = 0;
  for (const char byte : bytes) {
    pending = (pending << bits_of_byte) | static_cast<unsigned char>(byte);
    for (count += bits_of_byte; count >= bits; count -= bits)
      text += alphabet[(pending >> (count - bits)) & ((1U << bits) - 1)];
  }
  return text;
}

std::string decoded_bytes(std::string_view text, unsigned bits) {
  const bool is_hex = bits == bits_of_hex;
  std::string bytes;
  unsigned pending = 0;
  unsigned count = 0;
  for (const char c : text) {
    const std::size_t digit = std::min((is_hex ? lower_hex_alphabet : base64_alphabet).find(c),
                                       (is_hex ? upper_hex_alphabet : base64url_alphabet).find(c));
    if (digit == std::string_view::npos) break;
    pending = (pending << bits) | static_cast<unsigned>(digit);
    count += bits;
    if (count < bits_of_byte) continue;
    count -= bits_of_byte;
    bytes += static_cast<char>(pending >> count);
  }
  return bytes;
}

}  // namespace piccolo::sim
