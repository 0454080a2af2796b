#pragma once

// Looks up a host name with the C library, and tells a name that does not exist from an outage.
//
// `getaddrinfo` cannot be trusted with that difference. It reports the result of the last module in
// nsswitch.conf, so with `hosts: files dns myhostname`, a silent name server looks like "no such
// name". The same happens if only one search domain fails, or only the query for the one address
// family that a name has. Peer sets drop a peer whose name is gone. So before a lookup reports
// `host_not_found`, it asks the name server itself, and any doubt becomes `resolve_again`.

#include <optional>
#include <string>
#include <vector>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/result.hpp"

namespace piccolo::real {

using Endpoints = std::vector<Endpoint>;

// Returns each address once, with port 0, in the order of RFC 6724.
Result<Endpoints> look_up_blocking(const std::string& host,
                                   std::optional<Address::Family> family) noexcept;

// Keeps only the addresses of the family, if there is one. If none is left, it fails with
// `host_not_found`.
Result<Endpoints> only_family(Result<Endpoints> found, std::optional<Address::Family> family);

}  // namespace piccolo::real
