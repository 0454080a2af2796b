#pragma once

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/sim/detail/report_page.hpp"
#include "piccolo/sim/recording.hpp"

PICCOLO_DEPRECATED_HEADER(sim_report_page, "use `sim --report` or `replay --report`")
