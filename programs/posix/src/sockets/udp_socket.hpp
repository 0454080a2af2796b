#pragma once

#include "files/file.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/scope.hpp"

namespace piccolo::posix {

// A socket of udp(7). Questions to the name server are answered in `background`.
FilePtr make_udp_socket(Env& env, Scope& background, int family, int status_flags);

}  // namespace piccolo::posix
