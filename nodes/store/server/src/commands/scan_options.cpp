#include "commands/scan_options.hpp"

#include <fmt/format.h>

#include <charconv>

#include "protocol/command_groups.hpp"
#include "protocol/glob.hpp"

namespace piccolo::store {

std::optional<ScanOptions> parse_scan_options(const Call& call, std::size_t first) {
  const RequestParser& request = call.request;
  const auto refuse = [&call](const char* error) {
    call.replies.error(error);
    return std::nullopt;
  };
  ScanOptions options;
  const std::string_view cursor = request[first];
  const auto parsed = std::from_chars(cursor.begin(), cursor.end(), options.cursor);
  if (parsed.ec != std::errc() || parsed.ptr != cursor.end() ||
      options.cursor >> Content::position_bits != 0) {
    return refuse("ERR invalid cursor");
  }
  for (std::size_t index = first + 1; index < request.size(); index += 2) {
    if (index + 1 == request.size()) return refuse(syntax_error);
    if (is_word(request[index], "count")) {
      if (!call.integer_at(index + 1, options.count)) return std::nullopt;
      if (options.count < 1) return refuse(syntax_error);
    } else if (is_word(request[index], "match")) {
      options.pattern = request[index + 1];
    } else if (is_word(request[index], "type") && first == 1) {
      options.type = request[index + 1];
    } else {
      return refuse(syntax_error);
    }
  }
  return options;
}

bool NameFilter::matches(std::string_view name) noexcept {
  const std::optional<bool> verdict = match_glob(pattern_, name, steps_left_);
  is_too_slow_ = is_too_slow_ || !verdict;
  return verdict.value_or(false);
}

bool NameFilter::finish(const Call& call) const {
  call.content.add_work(4 * static_cast<std::uint64_t>(glob_steps_max - steps_left_));
  if (is_too_slow_) {
    call.refuse(
        fmt::format("ERR matching the pattern takes more than {} steps: use fewer wildcards, or "
                    "SCAN with a lower COUNT",
                    glob_steps_max));
  }
  return !is_too_slow_;
}

}  // namespace piccolo::store
