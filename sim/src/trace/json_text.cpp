#include "trace/json_text.hpp"

#include <nlohmann/json.hpp>

namespace piccolo::sim {

std::string json_text(const nlohmann::ordered_json& json, int indent) {
  return json.dump(indent, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

std::string json_string(std::string_view text) { return json_text(text); }

std::string clipped(std::string_view text) {
  constexpr std::size_t bytes_max = 512 << 10;
  return std::string(text.substr(0, bytes_max)) + (text.size() > bytes_max ? "..." : "");
}

}  // namespace piccolo::sim
