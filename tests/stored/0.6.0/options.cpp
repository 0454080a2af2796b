// <piccolo/config.hpp> needs only piccolo::config. It is built with CMake, and with pkg-config.
#include <piccolo/config.hpp>

int main() {
  using namespace std::chrono_literals;
  const piccolo::PeerOptions options = piccolo::parse_peer_options(
      "[discovery]\nhosts = ['n1:7001']\n[timing]\nlookup_interval = '3s'\n[mine]\nkey = 1\n",
      "text");
  if (options.discovery.hosts.size() != 1 || options.lookup_interval != 3s) return 1;
  if (!options.identity.empty() || !options.climbs_to_free_port) return 1;
  try {
    piccolo::read_peer_options("absent.toml");
  } catch (const piccolo::ConfigError&) {
    return 0;
  }
  return 1;
}
