// The files in /etc that would otherwise describe the real machine.

#include <fmt/format.h>

#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "fs/mounts.hpp"
#include "memory/machine_limits.hpp"
#include "piccolo/core/env.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/host_info.hpp"
#include "piccolo/os/base_tree.hpp"
#include "proc/directories.hpp"

namespace piccolo::posix {
namespace {

// That of `Network::resolve`: IPv4 first, and dead addresses (`DeadAddress`) before live ones.
constexpr const char* order_of_addresses =
    "precedence ::ffff:10.192.0.0/106 101\n"
    "precedence ::ffff:0:0/96 100\n"
    "precedence fd00::c0:0:0/90 41\n";

Node etc_file(std::string name, std::string text, bool varies = false) {
  const auto size = static_cast<off_t>(text.size());
  Node file = constant_node(std::move(name), std::move(text));
  file.mode = S_IFREG | 0644;
  file.size = size;
  file.varies = varies;
  return file;
}

// Servers look up the accounts that their packages have added, so the real ones stay. Only that
// with the id 1000 is the same everywhere.
std::string with_own_account(const char* path, std::string_view own) {
  constexpr std::size_t bytes_max = std::size_t{16} << 20U;
  std::istringstream real;
  try {
    real.str(os::current_tree()->read(path, bytes_max).value_or(""));
  } catch (const std::system_error& error) {
    note_unreadable_input(error.code().value());
  }
  std::string text;
  for (std::string line; std::getline(real, line);) {
    const std::size_t id_at = line.find(':', line.find(':') + 1);
    const bool is_replaced = id_at == std::string::npos || line.compare(id_at, 6, ":1000:") == 0 ||
                             line.starts_with("piccolo:");
    if (!is_replaced) text.append(line) += '\n';
  }
  return text.append(own);
}

// `text` has the lines for the loopback.
std::string known_hosts(Env& env, std::string text, char separator) {
  const auto addresses = env.network.local_addresses();
  if (!addresses) return text;
  for (const auto& each : *addresses) {
    if (!each.is_loopback() && (each.is_v4() || Mounts::of(env).container() == nullptr))
      text += fmt::format("{}{}{}\n", each.to_string(), separator, Mounts::of(env).hostname());
  }
  return text;
}

}  // namespace

std::vector<Mount> etc_of_container(Env& env) {
  const std::string loopback =
      "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\nfe00::\tip6-localnet\n"
      "ff00::\tip6-mcastprefix\nff02::1\tip6-allnodes\nff02::2\tip6-allrouters\n";
  const bool is_read_only = Mounts::of(env).container()->read_only;
  return {
      {"/etc/gai.conf", nullptr, order_of_addresses, is_read_only},
      {"/etc/hostname", nullptr, Mounts::of(env).hostname() + '\n', is_read_only},
      {"/etc/hosts", nullptr, known_hosts(env, loopback, '\t'), is_read_only},
      {"/etc/mtab", make_inode(link_node("mtab", "/proc/mounts"), disk_device, 0)},
      {"/etc/resolv.conf", nullptr, "nameserver 127.0.0.11\noptions ndots:0\n", is_read_only},
  };
}

Nodes list_etc(Env& env) {
  thread_local std::uint64_t tree = 0;
  thread_local std::string users;
  thread_local std::string groups;
  if (std::exchange(tree, os::current_tree()->id()) != os::current_tree()->id()) {
    users = with_own_account("/etc/passwd", "piccolo:x:1000:1000::/:/bin/sh\n");
    groups = with_own_account("/etc/group", "piccolo:x:1000:\n");
  }
  const std::uint64_t machine = mix64(site_hash(host_name(env)));
  return {
      etc_file("gai.conf", order_of_addresses),
      etc_file("group", groups),
      etc_file("host.conf", "multi on\n"),
      etc_file("hostname", host_name(env) + '\n', true),
      etc_file("hosts", known_hosts(env, "127.0.0.1 localhost\n::1 localhost\n", ' '), true),
      link_node("localtime", "/usr/share/zoneinfo/Etc/UTC"),
      etc_file("machine-id", fmt::format("{:016x}{:016x}\n", machine, mix64(machine)), true),
      link_node("mtab", "../proc/self/mounts"),
      etc_file("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n"),
      etc_file("passwd", users),
      etc_file("resolv.conf", "nameserver 127.0.0.53\n"),
      etc_file("timezone", "Etc/UTC\n"),
  };
}

}  // namespace piccolo::posix
