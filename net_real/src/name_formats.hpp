#pragma once

// Reads the three formats of which a name lookup needs more than the C library tells it. Each
// function accepts any input.

#include <istream>
#include <span>
#include <string>

namespace piccolo::real {

// True if a line of this hosts(5) file has the name.
bool lists_host(std::istream& hosts, const std::string& host);

// False only if this nsswitch.conf(5) has a line for `hosts` without a module that uses DNS.
bool uses_name_servers(std::istream& configuration);

// True if this DNS reply (RFC 1035) is well-formed, and none of its answers is an address. That is
// the reply for an alias whose target has no address of the requested family.
bool has_no_address(std::span<const unsigned char> reply) noexcept;

}  // namespace piccolo::real
