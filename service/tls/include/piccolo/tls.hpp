#pragma once

// TLS for streams, servers and RPC, and all of <piccolo/piccolo.hpp>. Link piccolo::tls.
//
// * Certificates and handshakes: `tls::Identity`, `tls::Tls` and `tls::Error`.
// * Certificates for the nodes of a world: `tls::simulated` and `tls::simulated_certificate`.
//
// This is a main header, so it may gain names in later releases.

#include "piccolo/piccolo.hpp"
#include "piccolo/tls/error.hpp"
#include "piccolo/tls/simulated_certificate.hpp"
#include "piccolo/tls/tls.hpp"
