#include "piccolo/config/peer_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>

#include "piccolo/config/detail/peer_keys.hpp"
#include "piccolo/config/suggest.hpp"

namespace piccolo {

PeerOptions parse_peer_options(std::string_view text, std::string_view source_name) {
  const auto root = parse_toml(text);
  if (!root) throw ConfigError(place(source_name, root.error().at) + ": " + root.error().what);
  PeerOptions options;
  Problems problems;
  const std::vector<KnownKey> keys = detail::peer_keys();
  constexpr std::array<std::string_view, 2> own{"discovery", "timing"};
  for (const TomlValue& entry : root->items) {
    const auto is_typo = [&entry](std::string_view each) {
      return edit_distance(entry.key, each) == 1;
    };
    if (detail::is_peer_section(entry.key)) {
      detail::read_peer_section(entry, keys, options, problems);
    } else if (entry.is_section() && std::ranges::any_of(own, is_typo)) {
      report_unknown(entry, "section", own, problems);
    } else if (!entry.is_section() && (entry.key == "hosts" || entry.key == "groups")) {
      report_misplaced(entry, "", keys, problems);
    }
  }
  detail::check_retry_max(*root, options.timing, problems);
  if (const auto first = problems.first(source_name)) throw ConfigError(*first);
  if (root->find("discovery") == nullptr)
    throw ConfigError(fmt::format(
        "{}: there is no section `[discovery]`; add it, with the `hosts` of the cluster",
        source_name));
  return options;
}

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
