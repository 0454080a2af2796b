#include "trace/traffic/mysql_fields.hpp"

#include <fmt/format.h>

#include <optional>

#include "trace/traffic/secrets.hpp"

namespace piccolo::sim::traffic {
namespace {

enum class MysqlCode : std::uint8_t {
  tiny = 1,
  small = 2,
  integer = 3,
  real32 = 4,
  real64 = 5,
  null = 6,
  timestamp = 7,
  big = 8,
  medium = 9,
  date = 10,
  time = 11,
  datetime = 12,
  year = 13
};

std::string mysql_integer(MysqlFields& fields, std::size_t size, bool is_unsigned) {
  const std::uint64_t number = fields.number(size);
  const std::size_t unused = 64 - 8 * size;
  return is_unsigned ? std::to_string(number)
                     : std::to_string(static_cast<std::int64_t>(number << unused) >> unused);
}

std::string mysql_clock(MysqlFields fields, std::uint64_t days) {
  const std::uint64_t hours = days * 24 + fields.number(1);
  const std::uint64_t minutes = fields.number(1);
  const std::string text = fmt::format("{:02}:{:02}:{:02}", hours, minutes, fields.number(1));
  return text + (fields.at_end() ? "" : fmt::format(".{:06}", fields.number(4)));
}

std::string mysql_date(MysqlFields fields) {
  const std::uint64_t year = fields.number(2);
  const std::uint64_t month = fields.number(1);
  const std::string text = fmt::format("{:04}-{:02}-{:02}", year, month, fields.number(1));
  return text + (fields.at_end() ? "" : " " + mysql_clock(fields, 0));
}

std::string mysql_time(MysqlFields fields) {
  const bool is_negative = fields.number(1) != 0;
  const std::uint64_t days = fields.number(4);
  return (is_negative ? "-" : "") + mysql_clock(fields, days);
}

// Nothing for the types that are sent as strings.
std::optional<std::string> take_mysql_scalar(MysqlFields& fields, MysqlType type) {
  switch (static_cast<MysqlCode>(type.code)) {
    case MysqlCode::tiny:
      return mysql_integer(fields, 1, type.is_unsigned);
    case MysqlCode::small:
    case MysqlCode::year:
      return mysql_integer(fields, 2, type.is_unsigned);
    case MysqlCode::integer:
    case MysqlCode::medium:
      return mysql_integer(fields, 4, type.is_unsigned);
    case MysqlCode::big:
      return mysql_integer(fields, 8, type.is_unsigned);
    case MysqlCode::real32:
      return real_number_text(fields.bytes(4));
    case MysqlCode::real64:
      return real_number_text(fields.bytes(8));
    case MysqlCode::null:
      return "NULL";
    case MysqlCode::timestamp:
    case MysqlCode::date:
    case MysqlCode::datetime:
      return mysql_date(MysqlFields(fields.counted()));
    case MysqlCode::time:
      return mysql_time(MysqlFields(fields.counted()));
  }
  return std::nullopt;
}

}  // namespace

std::uint64_t MysqlFields::length() noexcept {
  const std::uint64_t first = number(1);
  if (first < 0xfc) return first;
  return number(first == 0xfc ? 2 : first == 0xfd ? 3 : 8);
}

std::string_view MysqlFields::terminated() noexcept {
  const std::string_view text = bytes(rest_.find('\0'));
  bytes(1);
  return text;
}

MysqlType MysqlFields::parameter_type() noexcept {
  const std::uint64_t both = number(2);
  return {static_cast<std::uint8_t>(both), (both & 0x8000U) != 0};
}

void MysqlValues::add_word(std::string_view word) {
  text_.append(text_.empty() ? "" : ", ").append(word);
}

void MysqlValues::add_string(std::string_view bytes, bool is_secret) {
  const bool is_plain = is_text(bytes);
  message_.content.append(bytes).append("\n");
  message_.is_binary |= !is_plain;
  if (is_secret || has_secret_key_) {
    add_word(mask);
  } else {
    add_word(is_plain ? "'" + on_one_line(masked(bytes)) + "'" : size_text(bytes.size()));
  }
  has_secret_key_ |= is_secret_key(bytes);
}

void MysqlValues::add_binary(MysqlFields& fields, MysqlType type, bool is_secret) {
  const auto scalar = take_mysql_scalar(fields, type);
  if (!scalar) return add_string(fields.counted(), is_secret);
  message_.content.append(*scalar).append("\n");
  add_word(is_secret || has_secret_key_ ? mask : std::string_view(*scalar));
}

}  // namespace piccolo::sim::traffic
