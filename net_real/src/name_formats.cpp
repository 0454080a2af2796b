#include "name_formats.hpp"

#include <arpa/nameser.h>
#include <resolv.h>
#include <strings.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <sstream>
#include <string_view>
#include <vector>

namespace piccolo::real {
namespace {

// Splits a line at white space and at the `separators`.
std::vector<std::string> words_of_line(std::string line, std::string_view separators = {}) {
  std::ranges::replace_if(line, [separators](char each) { return separators.contains(each); }, ' ');
  std::istringstream words(line);
  return {std::istream_iterator<std::string>(words), std::istream_iterator<std::string>()};
}

}  // namespace

bool lists_host(std::istream& hosts, const std::string& host) {
  const auto is_host = [&host](const std::string& name) {
    return ::strcasecmp(name.c_str(), host.c_str()) == 0;
  };
  for (std::string line; std::getline(hosts, line);) {
    // The first word is the address.
    const std::vector<std::string> words = words_of_line(line.substr(0, line.find('#')));
    if (!words.empty() && std::any_of(words.begin() + 1, words.end(), is_host)) return true;
  }
  return false;
}

bool uses_name_servers(std::istream& configuration) {
  const auto is_dns = [](const std::string& word) { return word == "dns" || word == "resolve"; };
  bool has_line = false;
  for (std::string line; std::getline(configuration, line);) {
    // A comment at the end of the line counts too, as it does for glibc 2.36.
    const std::vector<std::string> words = words_of_line(line, ":[]");
    if (words.empty() || words.front() != "hosts") continue;
    if (std::ranges::any_of(words, is_dns)) return true;
    has_line = true;
  }
  return !has_line;  // the default of the C library includes DNS
}

bool has_no_address(std::span<const unsigned char> reply) noexcept {
  const auto number_at = [reply](std::size_t offset) {
    return (std::size_t{reply[offset]} << 8U) | reply[offset + 1];
  };
  if (reply.size() < NS_HFIXEDSZ) return false;
  const std::size_t questions = number_at(4);
  const std::size_t answers = number_at(6);
  std::size_t at = NS_HFIXEDSZ;
  for (std::size_t index = 0; index < questions + answers; ++index) {
    const int name_bytes = ::dn_skipname(reply.data() + at, reply.data() + reply.size());
    if (name_bytes < 0) return false;
    // The fields after the name begin with the type. Those of an answer end with its data's length.
    const std::size_t fields = at + static_cast<std::size_t>(name_bytes);
    at = fields + (index < questions ? NS_QFIXEDSZ : NS_RRFIXEDSZ);
    if (at > reply.size()) return false;
    if (index < questions) continue;
    if (number_at(fields) == ns_t_a || number_at(fields) == ns_t_aaaa) return false;
    at += number_at(at - 2);
    if (at > reply.size()) return false;
  }
  return true;
}

}  // namespace piccolo::real
