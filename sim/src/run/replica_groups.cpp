#include "run/replica_groups.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

using SharedNames = std::map<std::string, std::string, std::less<>>;

bool is_in_name(char c) noexcept {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '-';
}

// "n#" for "n12".
std::string with_hashes_for_digits(std::string_view text) {
  std::string result;
  for (const char c : text) {
    const bool is_number = c >= '0' && c <= '9';
    if (!is_number || !result.ends_with('#')) result += is_number ? '#' : c;
  }
  return result;
}

std::string with_shared_names(std::string_view text, const SharedNames& names) {
  std::string result;
  while (!text.empty()) {
    const auto size =
        static_cast<std::size_t>(std::ranges::find_if_not(text, is_in_name) - text.begin());
    const std::string_view word = text.substr(0, std::max<std::size_t>(size, 1));
    const auto found = names.find(word);
    result += found == names.end() ? word : found->second;
    text.remove_prefix(word.size());
  }
  return result;
}

// "--peer \n:7000" for "--peer west:7000". In `./west` or `west.sh`, a name says what the program
// is.
std::string without_host_argument(std::string command, const std::string& host) {
  for (auto at = command.find(host, 1); at != std::string::npos; at = command.find(host, at + 1)) {
    const bool is_in_url = std::string_view(command).substr(0, at).ends_with("://");
    const char next = at + host.size() < command.size() ? command[at + host.size()] : ' ';
    if ((is_in_url || std::string_view(" =,;@'\"").contains(command[at - 1])) &&
        (std::string_view(" =,;:'\"").contains(next) || (is_in_url && next == '/')))
      command.replace(at, host.size(), "\n");
  }
  return command;
}

// Its command without numbers, and without the names of hosts as arguments: replicas name
// themselves and their peers.
auto program_of_section(const ProgramSection& section, const std::vector<ProgramSection>& peers) {
  std::string command = section.run.text;
  for (const auto* const words : {&section.container.entrypoint, &section.container.command}) {
    for (const std::string& word : words->value_or(std::vector<std::string>()))
      command += " " + word;
  }
  for (const ProgramSection& peer : peers) {
    std::vector<std::string> hosts = peer.numbered_names();
    hosts.push_back(peer.name);
    hosts.insert(hosts.end(), peer.aliases.begin(), peer.aliases.end());
    for (const std::string& host : hosts) command = without_host_argument(std::move(command), host);
  }
  return std::tuple(with_hashes_for_digits(command), section.container.image.text,
                    section.directory);
}

void add_shared_names(SharedNames& names, const std::vector<ProgramSection>& sections) {
  std::map<std::tuple<std::string, std::string, std::string>, std::string> first_names;
  for (const ProgramSection& section : sections) {
    const std::vector<std::string> own = section.numbered_names();
    const auto first =
        first_names.emplace(program_of_section(section, sections), own.front()).first;
    for (const std::string& name : own) names[name] = with_hashes_for_digits(first->second);
  }
}

}  // namespace

std::string group_of_replicas(const Violation& violation, const World& world,
                              const Programs& programs) {
  if (!violation.cause.empty()) return {};
  SharedNames names;
  for (ProcessId id = 0; id < world.process_count(); ++id)
    names[world.process_name(id)] = with_hashes_for_digits(world.process_name(id));
  add_shared_names(names, programs.nodes);
  add_shared_names(names, programs.clients);
  const std::string message = without_secrets(violation.failure.message);
  return signature({with_shared_names(without_secrets(violation.invariant), names),
                    with_shared_names(piccolo::detail::headline_of(message), names)});
}

}  // namespace piccolo::sim
