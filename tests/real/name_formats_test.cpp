// The real resolver reads /etc/hosts itself.

#include "../../net_real/src/name_formats.hpp"

#include <sstream>

#include "property.hpp"

namespace piccolo::test::name_formats {

bool lists(const std::string& file, const std::string& host) {
  std::istringstream text(file);
  return real::lists_host(text, host);
}

TEST_CASE("name formats: the hosts file is read as people write it") {
  rc::prop("spacing, comments and line ends", [] {
    const auto gap = [] { return *rc::gen::element<std::string>(" ", "\t", " \t  "); };
    const auto end = [] { return *rc::gen::element<std::string>("\n", "\r\n", " # old\n"); };
    const std::string hosts = end() + "::1" + gap() + "one" + gap() + "Two" + end();
    RC_ASSERT(lists(hosts, "one") && lists(hosts, "two"));
    RC_ASSERT(!lists(hosts, "old") && !lists(hosts, "::1") && !lists(hosts, "on"));
  });
  rc::prop("arbitrary text",
           [](const std::string& text) { RC_ASSERT(lists(text + "\n::1 one", "one")); });
}

}  // namespace piccolo::test::name_formats
