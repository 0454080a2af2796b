#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "piccolo/sim/detail/recording.hpp"
#include "trace/follow/value_path.hpp"

namespace piccolo::sim {

// As in report_page.hpp. The page opens on the path, which is of the same run.
std::string run_page(const Recording& recording, std::string_view replay,
                     const std::optional<ValuePath>& path);

}  // namespace piccolo::sim
