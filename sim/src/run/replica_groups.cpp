#include "run/replica_groups.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>
#include <vector>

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

// Its command without numbers, and without its own name as an argument.
auto program_of_section(const ProgramSection& section) {
  std::string command = section.run.text;
  for (const auto* const words : {&section.container.entrypoint, &section.container.command}) {
    for (const std::string& word : words->value_or(std::vector<std::string>()))
      command += " " + word;
  }
  command += ' ';
  for (const char* const before : {" ", "="}) {
    const std::string argument = before + section.name + " ";
    for (auto at = command.find(argument); at != std::string::npos; at = command.find(argument))
      command.replace(at + 1, section.name.size(), "\n");
  }
  return std::tuple(with_hashes_for_digits(command), section.container.image.text,
                    section.directory);
}

void add_shared_names(SharedNames& names, const std::vector<ProgramSection>& sections) {
  for (const ProgramSection& section : sections) {
    const ProgramSection& first =
        *std::ranges::find(sections, program_of_section(section), program_of_section);
    for (const std::string& name : section.numbered_names())
      names[name] = with_hashes_for_digits(first.numbered_names().front());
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
  const std::string_view message = violation.failure.message;
  return signature({with_shared_names(violation.invariant, names),
                    with_shared_names(message.substr(0, message.find('\n')), names)});
}

}  // namespace piccolo::sim
