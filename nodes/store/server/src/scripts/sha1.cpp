#include "scripts/sha1.hpp"

#include <openssl/evp.h>

#include <array>
#include <stdexcept>

namespace piccolo::store::lua {

std::string sha1_hex(std::string_view text) {
  std::array<unsigned char, 20> digest{};
  if (EVP_Digest(text.data(), text.size(), digest.data(), nullptr, EVP_sha1(), nullptr) != 1) {
    throw std::runtime_error("OpenSSL does not compute SHA-1, which names the scripts");
  }
  constexpr std::string_view digits = "0123456789abcdef";
  std::string hex;
  hex.reserve(2 * digest.size());
  for (const unsigned byte : digest) {
    hex += digits[byte / 16];
    hex += digits[byte % 16];
  }
  return hex;
}

}  // namespace piccolo::store::lua
