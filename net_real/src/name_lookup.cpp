#include "name_lookup.hpp"

#include <netdb.h>

#include <algorithm>
#include <fstream>
#include <memory>
#include <new>

#include "name_formats.hpp"
#include "piccolo/core/error.hpp"
#include "socket_address.hpp"

namespace piccolo::real {
namespace {

std::error_code lookup_error(int code) noexcept {
  switch (code) {
    case EAI_AGAIN:
      return make_error_code(Errc::resolve_again);
    case EAI_SYSTEM:
      // glibc sets EBUSY if no module has found the name, and the last one is not installed.
      return errno == EBUSY ? make_error_code(Errc::host_not_found) : system_error(errno);
    case EAI_MEMORY:
      return std::make_error_code(std::errc::not_enough_memory);
    default:  // EAI_NONAME, EAI_NODATA, EAI_ADDRFAMILY and EAI_FAIL
      return make_error_code(Errc::host_not_found);
  }
}

Result<Endpoints> ask_c_library(const std::string& host, std::optional<Address::Family> family) {
  addrinfo hints{};
  hints.ai_family = AF_UNSPEC;
  if (family) hints.ai_family = family == Address::Family::v4 ? AF_INET : AF_INET6;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int code = ::getaddrinfo(host.c_str(), nullptr, &hints, &found); code != 0) {
    return failure(lookup_error(code));
  }
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(found, &::freeaddrinfo);
  Endpoints endpoints;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    if (each->ai_family != AF_INET && each->ai_family != AF_INET6) continue;
    const Endpoint endpoint(to_endpoint(*each->ai_addr).address, 0);
    if (std::ranges::find(endpoints, endpoint) == endpoints.end()) endpoints.push_back(endpoint);
  }
  if (endpoints.empty()) return failure(Errc::host_not_found);
  return endpoints;
}

}  // namespace

Result<Endpoints> only_family(Result<Endpoints> found, std::optional<Address::Family> family) {
  if (!found || !family) return found;
  std::erase_if(*found, [family](const Endpoint& each) {
    return each.address.canonical().family() != family;
  });
  if (found->empty()) return failure(Errc::host_not_found);
  return found;
}

Result<Endpoints> look_up_blocking(const std::string& host,
                                   std::optional<Address::Family> family) noexcept {
  try {
    // A name in /etc/hosts has only the addresses that are listed there. Asked for a family that
    // the file lacks, the C library would go on to the name server, which need not be reachable.
    if (family) {
      std::ifstream hosts("/etc/hosts");
      if (lists_host(hosts, host)) return only_family(ask_c_library(host, std::nullopt), family);
    }
    return ask_c_library(host, family);
  } catch (const std::bad_alloc&) {
    return failure(std::errc::not_enough_memory);
  }
}

}  // namespace piccolo::real
