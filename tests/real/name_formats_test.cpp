// The formats that the real resolver reads itself: /etc/hosts, nsswitch.conf and DNS replies.

#include "../../net_real/src/name_formats.hpp"

#include <cstdint>
#include <sstream>
#include <vector>

#include "property.hpp"

namespace piccolo::test::name_formats {

using Bytes = std::vector<unsigned char>;
constexpr unsigned char type_ipv4 = 1;
constexpr unsigned char type_alias = 5;
constexpr unsigned char type_ipv6 = 28;

bool lists(const std::string& file, const std::string& host) {
  std::istringstream text(file);
  return real::lists_host(text, host);
}

bool uses_dns(const std::string& file) {
  std::istringstream text(file);
  return real::uses_name_servers(text);
}

// A reply to a question for the name `a`, with one answer of each of these types.
Bytes reply_with(const Bytes& types) {
  const auto count = static_cast<unsigned char>(types.size());
  Bytes reply{0, 0, 0x85, 0x80, 0, 1, 0, count, 0, 0, 0, 0, 1, 'a', 0, 0, 1, 0, 1};
  for (const unsigned char type : types) {
    for (const int byte : {0xc0, 12, 0, int{type}, 0, 1, 0, 0, 0, 9, 0, 3, 1, int{'b'}, 0})
      reply.push_back(static_cast<unsigned char>(byte));
  }
  return reply;
}

TEST_CASE("name formats: the hosts file and nsswitch.conf are read as people write them") {
  rc::prop("spacing, comments and line ends", [] {
    const auto gap = [] { return *rc::gen::element<std::string>(" ", "\t", " \t  "); };
    const auto end = [] { return *rc::gen::element<std::string>("\n", "\r\n", " # old\n"); };
    const std::string hosts = end() + "::1" + gap() + "one" + gap() + "Two" + end();
    RC_ASSERT(lists(hosts, "one") && lists(hosts, "two"));
    RC_ASSERT(!lists(hosts, "old") && !lists(hosts, "::1") && !lists(hosts, "on"));
    const std::string start = "networks: dns\n# hosts: dns" + end() + "hosts:" + gap() + "files";
    RC_ASSERT(!uses_dns(start + gap() + "mdns4" + end()));
    RC_ASSERT(uses_dns(start + gap() + "dns" + end()));
    RC_ASSERT(uses_dns(start + gap() + "resolve[!UNAVAIL=return]" + end()));
  });
  rc::prop("arbitrary text", [](const std::string& text) {
    RC_ASSERT(lists(text + "\n::1 one", "one"));
    RC_ASSERT(uses_dns(text));  // without a line for `hosts`, the default applies
  });
}

TEST_CASE("name formats: a DNS reply only lacks an address if it is complete") {
  rc::prop("aliases, addresses and cuts", [] {
    Bytes types(*rc::gen::inRange<std::size_t>(0, 5), type_alias);
    Bytes reply = reply_with(types);
    RC_ASSERT(real::has_no_address(reply));
    const auto size = *rc::gen::inRange<std::ptrdiff_t>(0, std::ssize(reply));
    RC_ASSERT(!real::has_no_address(Bytes(reply.begin(), reply.begin() + size)));
    types.push_back(*rc::gen::element(type_ipv4, type_ipv6));
    RC_ASSERT(!real::has_no_address(reply_with(types)));
  });
  rc::prop("arbitrary records", [](const Bytes& records) {
    Bytes reply = reply_with({});
    reply.at(7) = 200;  // far more answers than there are bytes for
    for (const unsigned char byte : records) reply.push_back(byte);
    RC_ASSERT(!real::has_no_address(reply));
  });
}

}  // namespace piccolo::test::name_formats
