#include "results/wording.hpp"

#include <string_view>
#include <utility>

namespace piccolo::sim {

std::string wording(const Violation& violation) {
  if (violation.cause != violation.invariant) return {};
  const std::string_view detail = violation.detail;
  std::string line;
  bool is_value = false;
  for (const char c : detail.substr(0, detail.find('\n'))) {
    is_value ^= c == '`';
    if (!is_value) line += c;
  }
  return signature({"check", std::move(line)});
}

}  // namespace piccolo::sim
