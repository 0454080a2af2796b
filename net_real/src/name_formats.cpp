#include "name_formats.hpp"

#include <strings.h>

#include <algorithm>
#include <iterator>
#include <sstream>
#include <vector>

namespace piccolo::real {
namespace {

std::vector<std::string> words_of_line(const std::string& line) {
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

}  // namespace piccolo::real
