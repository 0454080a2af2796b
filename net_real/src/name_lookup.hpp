#pragma once

// Looks up a host name with the C library.
//
// `host_not_found` does not prove that the name is gone. `getaddrinfo` reports the result of the
// last source that it has asked, so with `hosts: files dns myhostname` in nsswitch.conf, a silent
// name server looks like "no such name". The same happens if the first name server is silent and
// the second does not know the name. Callers must not give up anything that works because of it.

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
