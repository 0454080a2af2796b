#include "protocol/sequences.hpp"

#include <algorithm>
#include <cstdint>

#include "piccolo/node/store/commands.hpp"

namespace piccolo::store {

bool take_request(std::string_view& requests, RequestParser& request) {
  const RequestLimits unlimited{UINT32_MAX, UINT32_MAX};
  if (!requests.starts_with('*')) return false;
  if (request.parse(requests, unlimited) != RequestParser::Status::complete ||
      request.size() == 0) {
    return false;
  }
  requests.remove_prefix(request.length());
  return true;
}

std::string_view take_reply(std::string_view& replies) noexcept {
  std::size_t end = 0;
  for (std::size_t missing = 1; missing > 0 && end < replies.size(); --missing) {
    const std::size_t line_size = std::min(replies.find("\r\n", end), replies.size()) - end;
    const std::string_view line = replies.substr(end, line_size);
    end += line_size + 2;
    std::int64_t number = 0;
    if (line.empty() || !parse_integer(line.substr(1), number) || number < 0) continue;
    const std::size_t size = std::min(static_cast<std::size_t>(number), replies.size());
    if (line[0] == '$' || line[0] == '=') end += size + 2;
    if (line[0] == '*' || line[0] == '~' || line[0] == '>') missing += size;
    if (line[0] == '%') missing += 2 * size;
  }
  const std::string_view reply = replies.substr(0, end);
  replies.remove_prefix(reply.size());
  return reply;
}

}  // namespace piccolo::store
