#pragma once

// Lets the connections between members use the store's TLS.

#include "piccolo/consensus/detail/links.hpp"
#include "piccolo/node/store/tls.hpp"

namespace piccolo::store {

// `tls` is null for connections without TLS. It must outlive the result.
consensus::LinkSecurity link_security(Tls* tls);

}  // namespace piccolo::store
