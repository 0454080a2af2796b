// Without OpenSSL, a failure gets no hint about the dates of certificates.

#include "health/certificate_validity.hpp"

namespace piccolo::programs {

std::vector<CertificateValidity> validities_in(std::string_view /*content*/) { return {}; }

}  // namespace piccolo::programs
