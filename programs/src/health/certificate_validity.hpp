#pragma once

// Reads when X.509 certificates are valid.

#include <chrono>
#include <string_view>
#include <vector>

namespace piccolo::programs {

// Both ends are included.
struct CertificateValidity {
  std::chrono::sys_seconds from;
  std::chrono::sys_seconds until;

  bool includes(std::chrono::sys_seconds time) const { return from <= time && time <= until; }
};

// Of each well-formed certificate in a file of PEM or DER. Accepts any bytes.
std::vector<CertificateValidity> validities_in(std::string_view content);

}  // namespace piccolo::programs
