#include "calls/find_program.hpp"

#include <elf.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "calls/paths.hpp"
#include "piccolo/net_sim/program_events.hpp"

namespace piccolo::posix {
namespace {

// The first line of a script, behind "#!": an interpreter, and at most one argument.
void put_interpreter_first(StartInfo& program, std::string_view line) {
  constexpr std::string_view blanks = " \t";
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(blanks)));
  line = line.substr(0, line.find_last_not_of(blanks) + 1);
  const std::string_view interpreter = line.substr(0, line.find_first_of(blanks));
  line.remove_prefix(interpreter.size());
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(blanks)));
  std::vector<std::string> arguments{std::string(interpreter)};
  if (!line.empty()) arguments.emplace_back(line);
  arguments.push_back(std::move(program.path));
  if (!program.arguments.empty()) program.arguments.erase(program.arguments.begin());
  program.arguments.insert(program.arguments.begin(), arguments.begin(), arguments.end());
  program.path = interpreter;
}

}  // namespace

std::int64_t find_program(const Process& process, StartInfo& program) {
  constexpr int most_interpreters = 5;  // as Linux
  for (int i = 0; i < most_interpreters; ++i) {
    struct stat status{};
    if (const std::int64_t found = status_of(process, program.path, 0, status); found < 0)
      return found;
    if (!S_ISREG(status.st_mode) || (status.st_mode & 0111) == 0) return -EACCES;
    if (process.disk.find(program.path) != nullptr) {
      throw std::runtime_error("`" + program.path +
                               "` was written in the simulation; running it is not simulated");
    }
    std::ifstream file(program.path, std::ios::binary);
    std::string line;
    std::getline(file, line);
    if (line.starts_with(ELFMAG)) return 0;
    if (!line.starts_with("#!")) return -ENOEXEC;
    program_events::loaded(process.env, program.path);
    put_interpreter_first(program, std::string_view(line).substr(2));
  }
  return -ELOOP;
}

}  // namespace piccolo::posix
