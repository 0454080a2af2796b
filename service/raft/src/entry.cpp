#include "piccolo/node/raft/entry.hpp"

#include <algorithm>
#include <charconv>

namespace piccolo::raft {

const Server* Configuration::find(ServerId id) const noexcept {
  const auto found = std::ranges::find(servers, id, &Server::id);
  return found == servers.end() ? nullptr : &*found;
}

bool Configuration::has_voter(ServerId id) const noexcept {
  const Server* const server = find(id);
  return server != nullptr && server->votes;
}

std::size_t Configuration::voters() const noexcept {
  return static_cast<std::size_t>(std::ranges::count(servers, true, &Server::votes));
}

// One line for each server: "voter 6217 10.0.0.1:19919".
std::string to_text(const Configuration& configuration) {
  std::string text;
  for (const Server& server : configuration.servers) {
    text += server.votes ? "voter " : "learner ";
    text += std::to_string(server.id) + " " + server.address + "\n";
  }
  return text;
}

std::optional<Configuration> configuration_from(std::string_view text) {
  Configuration configuration;
  const auto next_word = [&text](char end) -> std::optional<std::string_view> {
    const std::size_t length = text.find(end);
    if (length == std::string_view::npos) return std::nullopt;
    const std::string_view word = text.substr(0, length);
    text.remove_prefix(length + 1);
    return word;
  };
  while (!text.empty()) {
    const auto kind = next_word(' ');
    const auto id = next_word(' ');
    const auto address = next_word('\n');
    if (!kind || !id || !address || (*kind != "voter" && *kind != "learner")) return std::nullopt;
    if (address->contains(' ')) return std::nullopt;  // a further field
    Server server;
    const char* const end = id->data() + id->size();
    const auto parsed = std::from_chars(id->data(), end, server.id);
    if (parsed.ec != std::errc() || parsed.ptr != end || server.id == 0) return std::nullopt;
    if (configuration.find(server.id) != nullptr) return std::nullopt;
    server.address = *address;
    server.votes = *kind == "voter";
    configuration.servers.push_back(std::move(server));
  }
  return configuration;
}

}  // namespace piccolo::raft
