#include "piccolo/node/store/entry_header.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "piccolo/core/error.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {
namespace {

constexpr std::string_view header_name = "\r\n$6\r\n_ENTRY\r\n";  // after "*6"

// Removes "$3\r\n125\r\n". Every entry has a header, so this allocates no `RequestParser`.
std::optional<std::int64_t> take_header_number(std::string_view& bytes) noexcept {
  constexpr std::size_t longest = 32;
  const std::string_view head = bytes.substr(0, longest);
  const std::size_t first_end = head.find("\r\n");
  if (!head.starts_with('$') || first_end == std::string_view::npos) return std::nullopt;
  const std::size_t second_end = head.find("\r\n", first_end + 2);
  if (second_end == std::string_view::npos) return std::nullopt;
  const std::string_view digits = head.substr(first_end + 2, second_end - first_end - 2);
  std::int64_t size = 0;
  std::int64_t number = 0;
  if (!parse_integer(head.substr(1, first_end - 1), size) || size != std::ssize(digits) ||
      !parse_integer(digits, number) || number < 0) {
    return std::nullopt;
  }
  bytes.remove_prefix(second_end + 2);
  return number;
}

}  // namespace

void append_entry_header(std::string& to, const EntryHeader& header) {
  const fmt::format_int version(header.version);
  const fmt::format_int elapsed(std::max<std::int64_t>(header.elapsed_ms, 0));
  const fmt::format_int wall(std::max<std::int64_t>(header.wall_ms, 0));
  const fmt::format_int quota(std::min<std::uint64_t>(header.quota_bytes, INT64_MAX));
  const fmt::format_int request(std::min<std::uint64_t>(header.request_bytes, INT64_MAX));
  const std::array<std::string_view, 6> words{"_ENTRY",     version.c_str(), elapsed.c_str(),
                                              wall.c_str(), quota.c_str(),   request.c_str()};
  append_request(to, std::span(words).first(header.version < 3 ? 5 : 6));
}

// A later version may have up to 9 arguments, and is still recognised.
Result<std::size_t> parse_entry_header(std::string_view entry, EntryHeader& into) {
  if (entry.size() < 2 || entry[0] != '*' || !entry.substr(2).starts_with(header_name)) {
    return std::size_t{0};
  }
  std::string_view rest = entry.substr(2 + header_name.size());
  const std::int64_t version = take_header_number(rest).value_or(0);
  if (version > newest_data_version) return failure(Errc::unknown_version);
  if (version <= first_data_version || entry[1] != (version < 3 ? '5' : '6'))
    return failure(Errc::damaged_data);
  std::array<std::int64_t, 4> numbers{0, 0, 0,
                                      static_cast<std::int64_t>(EntryHeader().request_bytes)};
  for (std::int64_t& number : std::span(numbers).first(version < 3 ? 3 : 4)) {
    number = take_header_number(rest).value_or(-1);
    if (number < 0) return failure(Errc::damaged_data);
  }
  into = {static_cast<std::uint32_t>(version), numbers[0], numbers[1],
          static_cast<std::uint64_t>(numbers[2]), static_cast<std::uint64_t>(numbers[3])};
  return entry.size() - rest.size();
}

}  // namespace piccolo::store
