// Without elfutils, only exported functions have names. Others are shown as "program+0x1f2e". The
// members that only the simulated kernel uses are missing, as that is.

#include "piccolo/os/symbolizer.hpp"

#include <dlfcn.h>
#include <fmt/format.h>

#include <bit>

#include "piccolo/core/function_name.hpp"

namespace piccolo::os {

Symbolizer::Symbolizer() : session_(nullptr, nullptr) {}

// NOLINTNEXTLINE(readability-convert-member-functions-to-static): the real one has state
Location Symbolizer::locate(std::uint64_t address) const {
  Dl_info code{};
  if (::dladdr(std::bit_cast<const void*>(address), &code) == 0) return {};
  Location location;
  location.file = code.dli_fname;
  location.offset = address - std::bit_cast<std::uint64_t>(code.dli_fbase);
  const std::string name = code.dli_sname != nullptr ? code.dli_sname : "";
  location.symbol = name.starts_with("_Z") ? short_function_name(name) : name;
  if (name.empty()) {
    location.symbol = fmt::format("{}+{:#x}", location.file.substr(location.file.rfind('/') + 1),
                                  location.offset);
  }
  return location;
}

}  // namespace piccolo::os
