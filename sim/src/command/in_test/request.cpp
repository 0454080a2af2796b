#include "command/in_test/request.hpp"

#include <fstream>

namespace piccolo::sim {

std::optional<CheckRequest>& check_request() {
  static std::optional<CheckRequest> request;
  return request;
}

std::vector<std::string> arguments_of_main() {
  std::ifstream file("/proc/self/cmdline", std::ios::binary);
  std::vector<std::string> words;
  for (std::string word; std::getline(file, word, '\0');) words.push_back(word);
  return words;
}

}  // namespace piccolo::sim
