#pragma once

// The numbers, strings and values inside the packets of MySQL's protocol.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "trace/traffic/decoder.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim::traffic {

// The upper 32 are MariaDB's.
enum class MysqlCapability : std::uint8_t {
  is_not_mariadb = 0,
  database = 3,
  zlib = 5,
  protocol_41 = 9,
  tls = 11,
  counted_password = 15,
  long_password = 21,
  no_eof = 24,
  zstd = 26,
  query_attributes = 27,
  extended_metadata = 35
};

struct MysqlCapabilities {
  std::uint64_t bits = 0;

  bool has(MysqlCapability one) const noexcept {
    return (bits >> static_cast<unsigned>(one) & 1U) != 0;
  }
};

struct MysqlType {
  std::uint8_t code = 0xfd;  // a string
  bool is_unsigned = false;
};

// Of a bitmap of NULLs.
inline bool has_mysql_bit(std::string_view bits, std::size_t index) noexcept {
  return index / 8 < bits.size() &&
         (little_endian_number(bits.substr(index / 8, 1)) >> index % 8 & 1U) != 0;
}

// Past the end, numbers are 0 and strings are empty.
class MysqlFields {
 public:
  explicit MysqlFields(std::string_view bytes) noexcept : rest_(bytes) {}

  bool at_end() const noexcept { return rest_.empty(); }
  std::string_view rest() const noexcept { return rest_; }
  // Removes this byte, if it comes next.
  bool skip(char byte) noexcept { return rest_.starts_with(byte) && !bytes(1).empty(); }
  std::string_view bytes(std::size_t count) noexcept {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::uint64_t number(std::size_t size) noexcept { return little_endian_number(bytes(size)); }
  // A length-encoded integer, and a string after one.
  std::uint64_t length() noexcept;
  std::string_view counted() noexcept { return bytes(length()); }
  std::string_view terminated() noexcept;
  MysqlType parameter_type() noexcept;

 private:
  std::string_view rest_;
};

// Writes the parameters of a statement or the values of a row, and adds them to a message's
// content.
class MysqlValues {
 public:
  explicit MysqlValues(Message& message) noexcept : message_(message) {}

  void add_word(std::string_view word);  // such as NULL
  void add_string(std::string_view bytes, bool is_secret);
  // The next value of the binary protocol.
  void add_binary(MysqlFields& fields, MysqlType type, bool is_secret);

  const std::string& text() const noexcept { return text_; }  // "'a', 7, NULL"
  bool has_secret_key() const noexcept { return has_secret_key_; }

 private:
  Message& message_;
  std::string text_;
  bool has_secret_key_ = false;
};

}  // namespace piccolo::sim::traffic
