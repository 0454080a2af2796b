#pragma once

#include <cerrno>
#include <cstdint>
#include <system_error>

namespace piccolo::posix {

// The errno of an error, negative; 0 if there is none.
inline std::int64_t error_number(const std::error_code& code) noexcept {
  const bool is_errno =
      code.category() == std::generic_category() || code.category() == std::system_category();
  return is_errno || !code ? -code.value() : -EIO;
}

}  // namespace piccolo::posix
