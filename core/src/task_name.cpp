#include "piccolo/core/detail/task_name.hpp"

#include <fmt/format.h>

namespace piccolo::detail {
namespace {

// g++ and clang++ spell them differently.
std::string without_anonymous_namespaces(std::string_view function) {
  std::string text(function);
  for (const std::string_view part : {"{anonymous}::", "(anonymous namespace)::"}) {
    for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at))
      text.erase(at, part.size());
  }
  return text;
}

}  // namespace

std::string task_name(std::string_view function) {
  std::string text = without_anonymous_namespaces(function);
  constexpr std::string_view request = "Request = ";
  if (const std::size_t at = text.find(request);
      text.contains("rpc::detail::") && at != std::string::npos) {
    const std::string_view rest = std::string_view(text).substr(at + request.size());
    return fmt::format("the handler of {}", rest.substr(0, rest.find_first_of(";,]")));
  }
  const bool is_lambda = text.contains(")::<lambda") || text.contains(")::(anonymous class)") ||
                         text.contains("::(lambda at ");
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char letter = text[at];
    if (letter == '<') ++depth;
    if (letter == '>') --depth;
    if (depth == 0 && letter == ' ') begin = at + 1;
    if (depth == 0 && letter == '(' && at > begin)
      return fmt::format("{}{}", is_lambda ? "a lambda in " : "", text.substr(begin, at - begin));
  }
  return text;
}

}  // namespace piccolo::detail
