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

std::size_t words_in_header(std::int64_t version) noexcept {
  if (version < 3) return 5;
  return version == 3 ? 6 : 8;
}

}  // namespace

void append_entry_header(std::string& to, const EntryHeader& header) {
  const fmt::format_int version(header.version);
  const fmt::format_int elapsed(std::max<std::int64_t>(header.elapsed_ms, 0));
  const fmt::format_int wall(std::max<std::int64_t>(header.wall_ms, 0));
  const fmt::format_int quota(std::min<std::uint64_t>(header.quota_bytes, INT64_MAX));
  const fmt::format_int request(std::min<std::uint64_t>(header.request_bytes, INT64_MAX));
  const fmt::format_int entry(std::min<std::uint64_t>(header.entry_work, INT64_MAX));
  const fmt::format_int transaction(std::min<std::uint64_t>(header.transaction_work, INT64_MAX));
  const std::array<std::string_view, 8> words{"_ENTRY",      version.c_str(),    elapsed.c_str(),
                                              wall.c_str(),  quota.c_str(),      request.c_str(),
                                              entry.c_str(), transaction.c_str()};
  append_request(to, std::span(words).first(words_in_header(header.version)));
}

// A later version may have up to 9 arguments, and is still recognised.
Result<std::size_t> parse_entry_header(std::string_view entry, EntryHeader& into) {
  if (entry.size() < 2 || entry[0] != '*' || !entry.substr(2).starts_with(header_name)) {
    return std::size_t{0};
  }
  std::string_view rest = entry.substr(2 + header_name.size());
  const std::int64_t version = take_header_number(rest).value_or(0);
  if (version > newest_data_version) return failure(Errc::unknown_version);
  const std::size_t words = words_in_header(version);
  if (version <= first_data_version || entry[1] != static_cast<char>('0' + words))
    return failure(Errc::damaged_data);
  const EntryHeader header{static_cast<std::uint32_t>(version)};
  std::array<std::uint64_t, 6> numbers{
      0, 0, 0, header.request_bytes, header.entry_work, header.transaction_work};
  for (std::uint64_t& number : std::span(numbers).first(words - 2)) {
    const std::optional<std::int64_t> taken = take_header_number(rest);
    if (!taken) return failure(Errc::damaged_data);
    number = static_cast<std::uint64_t>(*taken);
  }
  into = {header.version,
          static_cast<std::int64_t>(numbers[0]),
          static_cast<std::int64_t>(numbers[1]),
          numbers[2],
          numbers[3],
          numbers[4],
          numbers[5]};
  return entry.size() - rest.size();
}

}  // namespace piccolo::store
