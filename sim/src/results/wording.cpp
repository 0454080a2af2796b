#include "results/wording.hpp"

#include <string_view>
#include <utility>

namespace piccolo::sim {

std::string wording(const Violation& violation) {
  if (violation.cause != violation.invariant) return {};
  std::string line;
  bool is_value = false;
  for (const char c : violation.headline()) {
    is_value ^= c == '`';
    if (!is_value) line += c;
  }
  return signature({"check", std::move(line)});
}

}  // namespace piccolo::sim
