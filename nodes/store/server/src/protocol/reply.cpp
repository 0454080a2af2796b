#include <algorithm>
#include <array>
#include <charconv>

#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {
namespace {

// Appends "$5\r\n".
void append_header(std::string& to, char type, std::int64_t number) {
  std::array<char, 24> line;  // NOLINT(*-member-init): written before it is read
  line[0] = type;
  char* const end = std::to_chars(line.data() + 1, line.data() + 21, number).ptr;
  end[0] = '\r';
  end[1] = '\n';
  to.append(line.data(), end + 2);
}

void append_bulk(std::string& to, std::string_view value) {
  append_header(to, '$', static_cast<std::int64_t>(value.size()));
  to += value;
  to += "\r\n";
}

}  // namespace

void append_request(std::string& to, std::span<const std::string_view> arguments) {
  append_header(to, '*', static_cast<std::int64_t>(arguments.size()));
  for (const std::string_view argument : arguments) append_bulk(to, argument);
}

void Reply::simple(std::string_view text) {
  to_ += '+';
  to_ += text;
  to_ += "\r\n";
}

void Reply::error(std::string_view text) {
  const std::size_t begin = to_.size();
  to_ += '-';
  to_ += text;
  std::replace_if(
      to_.begin() + static_cast<std::ptrdiff_t>(begin), to_.end(),
      [](char letter) { return letter == '\r' || letter == '\n'; }, ' ');
  to_ += "\r\n";
}

void Reply::integer(std::int64_t value) { append_header(to_, ':', value); }

void Reply::bulk(std::string_view value) { append_bulk(to_, value); }

void Reply::real(double value) {
  std::array<char, 32> digits{};
  const auto written = std::to_chars(digits.data(), digits.data() + digits.size(), value,
                                     std::chars_format::general, 17);
  const std::string_view text(digits.data(), written.ptr);
  if (protocol_ == 2) return bulk(text);
  to_.append(",").append(text).append("\r\n");
}

void Reply::text(std::string_view value) {
  if (protocol_ == 2) return bulk(value);
  constexpr std::string_view format = "txt:";
  append_header(to_, '=', static_cast<std::int64_t>(format.size() + value.size()));
  to_ += format;
  to_ += value;
  to_ += "\r\n";
}

void Reply::null() { to_ += protocol_ == 2 ? "$-1\r\n" : "_\r\n"; }

void Reply::array(std::size_t items) { append_header(to_, '*', static_cast<std::int64_t>(items)); }

void Reply::null_array() { to_ += protocol_ == 2 ? "*-1\r\n" : "_\r\n"; }

void Reply::push(std::size_t items) {
  append_header(to_, protocol_ == 2 ? '*' : '>', static_cast<std::int64_t>(items));
}

void Reply::map(std::size_t pairs) {
  if (protocol_ == 2) return array(2 * pairs);
  append_header(to_, '%', static_cast<std::int64_t>(pairs));
}

}  // namespace piccolo::store
