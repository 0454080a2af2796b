#include "files/console.hpp"

#include <sys/sysmacros.h>

#include <utility>

#include "piccolo/net_sim/program_events.hpp"

namespace piccolo::posix {

Console::~Console() {
  if (!line_.empty()) report(line_);
}

std::int64_t Console::write(std::span<const std::byte> data) {
  for (const std::byte each : data) {
    const char letter = static_cast<char>(each);
    if (letter == '\n') {
      end_line();
    } else {
      line_ += letter;
    }
  }
  return static_cast<std::int64_t>(data.size());
}

void Console::end_line() {
  const std::string line = std::exchange(line_, {});
  report(line);
  if (reader_) reader_(line);
}

void Console::report(std::string_view line) {
  env_.log.info("{}", line);
  program_events::printed(env_, line);
}

// A pipe, as under a supervisor.
std::int64_t Console::status(struct stat& into) const {
  into = {};
  into.st_mode = S_IFIFO | 0600;
  into.st_blksize = 4096;
  if (line_buffered_) {  // stdio takes the device number of a pseudo-terminal as proof of one
    constexpr unsigned pseudo_terminals = 136;
    into.st_mode = S_IFCHR | 0600;
    into.st_rdev = makedev(pseudo_terminals, 0);
  }
  return 0;
}

}  // namespace piccolo::posix
