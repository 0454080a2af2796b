#include "health/certificate_validity.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace piccolo::programs {
namespace {

enum class DerTag : std::uint8_t {
  integer = 0x02,
  utc_time = 0x17,
  generalized_time = 0x18,
  sequence = 0x30,
  version = 0xa0,
};

// Removes the first element and returns its content, if it has this tag.
std::optional<std::string_view> take_der(std::string_view& rest, DerTag tag) {
  constexpr std::size_t long_form = 0x80;
  constexpr std::size_t length_bytes_max = 3;
  const auto byte = [rest](std::size_t at) {
    return std::size_t{static_cast<std::uint8_t>(rest[at])};
  };
  if (rest.size() < 2 || byte(0) != static_cast<std::size_t>(tag)) return std::nullopt;
  const std::size_t length_bytes = byte(1) < long_form ? 0 : byte(1) - long_form;
  const std::size_t header = 2 + length_bytes;
  if (length_bytes > length_bytes_max || rest.size() < header) return std::nullopt;
  std::size_t length = byte(1) < long_form ? byte(1) : 0;
  for (std::size_t at = 2; at < header; ++at) length = (length << 8U) | byte(at);
  if (rest.size() - header < length) return std::nullopt;
  const std::string_view content = rest.substr(header, length);
  rest.remove_prefix(header + length);
  return content;
}

// "270301123000Z" for the years from 1950 to 2049, and otherwise "20500301123000Z".
std::optional<std::chrono::sys_seconds> take_der_time(std::string_view& rest) {
  using namespace std::chrono;
  std::string text;
  if (const auto brief = take_der(rest, DerTag::utc_time)) {
    text.append(*brief < "50" ? "20" : "19").append(*brief);
  } else {
    text = take_der(rest, DerTag::generalized_time).value_or("");
  }
  constexpr std::size_t digits = 14;
  if (text.find_first_not_of("0123456789") != digits) return std::nullopt;
  const auto pair = [&text](std::size_t at) {
    return (text[at] - '0') * 10 + (text[at + 1] - '0');
  };
  const year_month_day date = year(pair(0) * 100 + pair(2)) / pair(4) / pair(6);
  if (!date.ok()) return std::nullopt;
  return sys_days(date) + hours(pair(8)) + minutes(pair(10)) + seconds(pair(12));
}

// RFC 5280, section 4.1.
std::optional<CertificateValidity> validity_of_der(std::string_view der) {
  std::string_view certificate = take_der(der, DerTag::sequence).value_or("");
  std::string_view fields = take_der(certificate, DerTag::sequence).value_or("");
  take_der(fields, DerTag::version);  // version 1 has none
  // The serial number, the algorithm and the issuer.
  for (const DerTag tag : {DerTag::integer, DerTag::sequence, DerTag::sequence}) {
    if (!take_der(fields, tag)) return std::nullopt;
  }
  std::string_view times = take_der(fields, DerTag::sequence).value_or("");
  const auto from = take_der_time(times);
  const auto until = take_der_time(times);
  if (!from || !until) return std::nullopt;
  return CertificateValidity{*from, *until};
}

// Skips line ends and padding.
std::string bytes_of_pem(std::string_view text) {
  constexpr std::string_view alphabet =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string bytes;
  std::size_t bits = 0;
  unsigned count = 0;
  for (const char each : text) {
    const std::size_t value = alphabet.find(each);
    if (value == std::string_view::npos) continue;
    bits = (bits << 6U) | value;
    count += 6;
    if (count < 8) continue;
    count -= 8;
    bytes += static_cast<char>(bits >> count);
  }
  return bytes;
}

}  // namespace

std::vector<CertificateValidity> validities_in(std::string_view content) {
  if (const auto only = validity_of_der(content)) return {*only};
  constexpr std::string_view begin = "-----BEGIN CERTIFICATE-----";
  std::vector<CertificateValidity> all;
  for (auto at = content.find(begin); at != std::string_view::npos; at = content.find(begin)) {
    content.remove_prefix(at + begin.size());
    if (const auto each = validity_of_der(bytes_of_pem(content.substr(0, content.find('-')))))
      all.push_back(*each);
  }
  return all;
}

}  // namespace piccolo::programs
