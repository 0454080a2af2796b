#pragma once

// The simulated date, and the certificates whose validity depends on it.

#include <functional>
#include <string_view>

#include "piccolo/core/env.hpp"
#include "piccolo/net_sim/observer.hpp"

namespace piccolo::detail {

// `World::wall_start`, for the kernel.
WallTime wall_start_of(Env& env) noexcept;

// A wall clock that no fault changes. Unlike `World::now`, it also advances during the set-up. It
// is valid as long as its world.
using TrueWallClock = std::function<WallTime()>;

class CertificateObserver : public Observer {
 public:
  // An existing program has read from a small file that seems to have certificates, as PEM or DER.
  // `path` is absolute, and `content` is the whole file.
  virtual void certificates_read(ProcessId process, std::string_view path, std::string_view content,
                                 const TrueWallClock& clock) = 0;
};

void report_certificates(Env& env, std::string_view path, std::string_view content);

}  // namespace piccolo::detail
