#pragma once

// Include this in one source file of a program with Catch2 2.13 or 3. A failed assertion in a
// simulation then fails its seed. If Catch2 is not in <catch2/...>, include it first.

#include <memory>
#include <string>

#include "piccolo/sim/adapters/detail/adapter.hpp"
#include "piccolo/sim/adapters/detail/catch2_v2.hpp"
#include "piccolo/sim/adapters/detail/catch2_v3.hpp"

namespace piccolo::detail::adapters::for_catch2 {

inline std::shared_ptr<void> divert(Sink& sink) { return std::make_shared<Diversion>(sink); }

inline void fail([[maybe_unused]] const std::string& text) {
#ifdef CATCH_CONFIG_PREFIX_ALL
  CATCH_FAIL_CHECK(text);
#else
  FAIL_CHECK(text);
#endif
}

inline constexpr Adapter adapter{
    .is_active = [] { return Catch::getCurrentContext().getResultCapture() != nullptr; },
    .divert = &divert,
    .test_name = [] { return Catch::getResultCapture().getCurrentTestName(); },
    .fail = &fail,
    .watch_process = &watch_process};

inline const bool is_installed = install(Framework::catch2, adapter);

}  // namespace piccolo::detail::adapters::for_catch2
