#pragma once

// The names in a certificate.

#include <openssl/x509.h>

#include <string>
#include <vector>

namespace piccolo::tls::detail {

// The host names and addresses among its alternative names.
std::vector<std::string> hosts_of(const X509& certificate);
// Its common name, and then its other alternative names, including URIs and email addresses.
std::vector<std::string> names_of(const X509& certificate);

}  // namespace piccolo::tls::detail
