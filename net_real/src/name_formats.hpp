#pragma once

// Reads /etc/hosts, of which a name lookup needs to know more than the C library tells it.

#include <istream>
#include <string>

namespace piccolo::real {

// True if a line of this hosts(5) file has the name. It accepts any input.
bool lists_host(std::istream& hosts, const std::string& host);

}  // namespace piccolo::real
