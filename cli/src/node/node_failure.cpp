#include "node/node_failure.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

bool is_temporary(const std::error_code& why) {
  // An unknown name counts: many networks publish the name of a machine only after it has started.
  if (why == Errc::resolve_again || why == Errc::host_not_found) return true;
  constexpr std::array temporary{EADDRINUSE,  EADDRNOTAVAIL, ENODEV,       ENETDOWN,
                                 ENETUNREACH, EHOSTUNREACH,  ECONNREFUSED, ETIMEDOUT,
                                 EAGAIN,      ENOMEM,        ENOBUFS,      EMFILE,
                                 ENFILE,      ENOSPC,        EDQUOT,       EIO};
  return std::ranges::any_of(temporary, [&why](int code) { return why == std::errc{code}; });
}

}  // namespace

int end_for_restart(const std::string& line) {
  static_cast<void>(std::fputs(("piccolo node: " + one_line(line) + "\n").c_str(), stderr));
  return sim::exit_failed;
}

int end_failed_start(const std::error_code& why, const std::string& line) {
  if (!is_temporary(why)) throw sim::UsageError(line);
  return end_for_restart(line);
}

}  // namespace piccolo::cli
