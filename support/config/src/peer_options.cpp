#include "piccolo/node/peer_options_file.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <fstream>

namespace piccolo {

PeerOptions read_peer_options(const std::string& path) {
  constexpr std::streamsize bytes_max = 1 << 20;
  std::string text(bytes_max + 1, '\0');
  std::ifstream file(path, std::ios::binary);
  if (!file.is_open() || file.read(text.data(), bytes_max + 1).bad())
    throw ConfigError(fmt::format("cannot read {}: {}; use a TOML file that this user can read",
                                  path, std::generic_category().message(errno)));
  if (file.gcount() > bytes_max)
    throw ConfigError(path + ": it is larger than 1 MiB; use a TOML file with `[discovery]`");
  text.resize(static_cast<std::size_t>(file.gcount()));
  return parse_peer_options(text, path);
}

}  // namespace piccolo
