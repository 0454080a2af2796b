#include "piccolo/os/coverage.hpp"

#include <atomic>
#include <cstdio>

namespace piccolo::os {
namespace {

constexpr std::string_view coverage_warning = "warning: code coverage is incomplete: ";

thread_local int scopes_without_coverage = 0;

bool is_first_coverage_warning() noexcept {
  static std::atomic_flag has_warned;
  return !has_warned.test_and_set();
}

}  // namespace

WithoutCoverage::WithoutCoverage() noexcept { ++scopes_without_coverage; }

WithoutCoverage::~WithoutCoverage() { --scopes_without_coverage; }

bool is_coverage_wanted() noexcept { return scopes_without_coverage == 0; }

void warn_of_lost_coverage(std::string_view why) noexcept {
  if (!is_first_coverage_warning()) return;
  for (const std::string_view part : {coverage_warning, why, std::string_view("\n")})
    static_cast<void>(std::fwrite(part.data(), 1, part.size(), stderr));
}

std::string without_repeated_coverage_warning(std::string errors) {
  const std::size_t begin = errors.find(coverage_warning);
  if (begin == std::string::npos || is_first_coverage_warning()) return errors;
  const std::size_t end = errors.find('\n', begin);
  return errors.erase(begin, end == std::string::npos ? end : end + 1 - begin);
}

}  // namespace piccolo::os
