#include "name_lookup.hpp"

#include <arpa/nameser.h>
#include <netdb.h>
#include <resolv.h>

#include <algorithm>
#include <fstream>
#include <memory>
#include <new>
#include <span>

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

// Sends queries to the name servers of resolv.conf, without going through nsswitch.conf.
class NameServers {
 public:
  NameServers() noexcept : is_ready_(::res_ninit(&state_) == 0) {}
  ~NameServers() {
    if (is_ready_) ::res_nclose(&state_);
  }
  NameServers(const NameServers&) = delete;
  NameServers& operator=(const NameServers&) = delete;

  // True if they say that the host has no such address, in each of the search domains.
  bool deny(const std::string& host, std::optional<Address::Family> family) {
    return is_ready_ && std::ranges::all_of(full_names(host), [&](const std::string& name) {
             return deny_full_name(name, family);
           });
  }

 private:
  std::vector<std::string> full_names(const std::string& host) const {
    std::vector<std::string> names;
    if (!host.ends_with('.')) {
      for (const char* const domain : state_.dnsrch) {
        if (domain == nullptr) break;
        names.push_back(host + '.' + (*domain == '.' ? domain + 1 : domain));
      }
    }
    const bool skips_bare_name =
        (state_.options & RES_NOTLDQUERY) != 0 && !names.empty() && !host.contains('.');
    if (!skips_bare_name) names.push_back(host);
    return names;
  }

  bool deny_full_name(const std::string& name, std::optional<Address::Family> family) {
    if (::res_hnok(name.c_str()) == 0) return true;  // the C library does not ask for such a name
    std::vector<unsigned char> reply(NS_MAXMSG);
    for (const Address::Family each : {Address::Family::v4, Address::Family::v6}) {
      if (family && family != each) continue;
      const int type = each == Address::Family::v4 ? ns_t_a : ns_t_aaaa;
      const int size = ::res_nquery(&state_, name.c_str(), ns_c_in, type, reply.data(), NS_MAXMSG);
      if (size < 0 && state_.res_h_errno == HOST_NOT_FOUND) return true;
      const bool has_none =
          size < 0 ? state_.res_h_errno == NO_DATA
                   : has_no_address(std::span(reply).first(static_cast<std::size_t>(size)));
      if (!has_none) return false;
    }
    return true;
  }

  struct __res_state state_{};
  const bool is_ready_;
};

bool is_denial_certain(const std::string& host, std::optional<Address::Family> family) {
  std::ifstream configuration("/etc/nsswitch.conf");
  return host.empty() || !uses_name_servers(configuration) || NameServers().deny(host, family);
}

Result<Endpoints> ask_and_confirm(const std::string& host, std::optional<Address::Family> family) {
  Result<Endpoints> found = ask_c_library(host, family);
  if (!found && found.error() == Errc::host_not_found && !is_denial_certain(host, family))
    return failure(Errc::resolve_again);
  return found;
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
      if (lists_host(hosts, host)) return only_family(ask_and_confirm(host, std::nullopt), family);
    }
    return ask_and_confirm(host, family);
  } catch (const std::bad_alloc&) {
    return failure(std::errc::not_enough_memory);
  }
}

}  // namespace piccolo::real
