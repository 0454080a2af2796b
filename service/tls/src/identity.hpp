#pragma once

#include <expected>
#include <memory>
#include <string>

#include "piccolo/tls/detail/context.hpp"
#include "piccolo/tls/tls.hpp"

namespace piccolo::tls::detail {

// With this thread's default library, and without `Identity::cache`.
std::expected<std::shared_ptr<Context>, std::string> context_of(const Identity& identity,
                                                                WallTime now);

}  // namespace piccolo::tls::detail
