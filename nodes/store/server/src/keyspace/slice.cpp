#include "keyspace/slice.hpp"

#include <cstdint>

#include "keyspace/hash.hpp"

namespace piccolo::store {
namespace {

std::string checksum_of(std::string_view entries) {
  std::uint64_t hash = hash_of(entries, 0);
  std::string bytes(slice_header, '\0');
  for (char& byte : bytes) {
    byte = static_cast<char>(hash);
    hash >>= 8;
  }
  return bytes;
}

}  // namespace

void seal_slice(std::string& to, std::size_t begin) {
  const std::string_view entries = std::string_view(to).substr(begin + slice_header);
  to.replace(begin, slice_header, checksum_of(entries));
}

bool is_sealed(std::string_view slice) {
  return slice.size() > slice_header && slice.starts_with(checksum_of(slice.substr(slice_header)));
}

}  // namespace piccolo::store
