#include "results/lost_output.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/shared_value.hpp"
#include "results/console.hpp"

namespace piccolo::sim {
namespace {

bool& has_lost_output() {
  static const os::SharedValue<bool> flag;
  return *flag;
}

}  // namespace

LostOutput::LostOutput(std::string_view option, std::string_view path, const std::error_code& why)
    : std::runtime_error(one_line(
          fmt::format("{}: cannot write `{}`: {}; {}use another disk", option, path, why.message(),
                      why == std::errc::io_error ? "" : "free some space, or "))) {}

bool is_disk_failure(const std::error_code& error) {
  return std::ranges::count(std::array{ENOSPC, EDQUOT, EFBIG, EIO}, error.value()) > 0;
}

void report_lost_output(const LostOutput& lost) {
  has_lost_output() = true;
  print_aside(fmt::format("error: {}\n", lost.what()));
}

bool take_lost_output() { return std::exchange(has_lost_output(), false); }

}  // namespace piccolo::sim
