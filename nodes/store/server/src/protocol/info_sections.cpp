#include "protocol/info_sections.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "piccolo/node/store/commands.hpp"

namespace piccolo::store {
namespace {

bool asks_for_section(const RequestParser& request, std::string name, bool needs_name) {
  for (char& letter : name) letter = static_cast<char>(static_cast<unsigned char>(letter) | 0x20U);
  for (std::size_t index = 1; index < request.size(); ++index) {
    if (is_word(request[index], name)) return true;
    for (const char* const word : {"all", "default", "everything"}) {
      if (is_word(request[index], word) && !needs_name) return true;
    }
  }
  return request.size() == 1 && !needs_name;
}

}  // namespace

std::string info_sections(std::string_view info, const RequestParser& request,
                          std::string_view only_by_name) {
  std::string text;
  while (info.starts_with("# ")) {
    const std::size_t gap = info.find("\r\n\r\n");
    const std::string_view section = gap == std::string_view::npos ? info : info.substr(0, gap + 2);
    info.remove_prefix(std::min(info.size(), section.size() + 2));
    const std::string_view name = section.substr(2, section.find('\r') - 2);
    if (!asks_for_section(request, std::string(name), name == only_by_name)) continue;
    if (!text.empty()) text += "\r\n";
    text += section;
  }
  return text;
}

}  // namespace piccolo::store
