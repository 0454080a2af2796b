#include "demo/demo_files.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <system_error>

#include "piccolo/sim/usage.hpp"
#include "settings/node_settings.hpp"

namespace piccolo::cli {
namespace {

constexpr unsigned first_base = 7000;
constexpr unsigned last_base = 9900;
constexpr unsigned base_step = 100;
constexpr std::size_t members_offset = 11;

std::filesystem::path create_temporary_folder() {
  std::string path = std::filesystem::temp_directory_path() / "piccolo-demo-XXXXXX";
  if (::mkdtemp(path.data()) != nullptr) return path;
  throw sim::UsageError(fmt::format("cannot create the directory {}: {}; use --directory", path,
                                    std::generic_category().message(errno)));
}

std::filesystem::path create_folder(const std::string& path) {
  std::error_code error;
  if (std::filesystem::create_directories(path, error))
    std::filesystem::permissions(path, std::filesystem::perms::owner_all, error);
  if (!error) return std::filesystem::absolute(path);
  throw sim::UsageError(fmt::format("--directory: cannot create {}: {}; use a writable directory",
                                    path, error.message()));
}

bool is_free(Env& env, std::uint16_t port) {
  return env.network.listen(Endpoint(Address::loopback(Address::Family::v4), port)).has_value();
}

}  // namespace

DemoFolder::DemoFolder(const std::string& path)
    : path_(path.empty() ? create_temporary_folder() : create_folder(path)),
      is_temporary_(path.empty()) {}

DemoFolder::~DemoFolder() {
  std::error_code ignored;
  if (is_temporary_) std::filesystem::remove_all(path_, ignored);
}

std::string DemoFolder::last_log_line(const std::string& node) const {
  std::ifstream file(log(node));
  std::string last;
  for (std::string line; std::getline(file, line);) last = line;
  return last;
}

DemoPorts::DemoPorts(Env& env, const DemoFolder& folder) {
  const auto file = [&folder](const char* node) {
    return folder.path() / fmt::format("{}.toml", node);
  };
  const std::filesystem::path first = file(demo_nodes[0]);
  if (std::filesystem::exists(first)) {
    std::string origin;
    const unsigned base = load_config(first.string(), origin).store.client_port - 1U;
    if (take(env, base)) return;
    throw sim::UsageError(
        fmt::format("the nodes in {} need the ports {} to {}, and one of them is in use; stop the "
                    "program that uses it, or use another --directory",
                    folder.path().string(), base, base + members_offset + demo_nodes.size() - 1));
  }
  unsigned base = first_base;
  while (!take(env, base)) {
    base += base_step;
    if (base > last_base) {
      throw sim::UsageError(
          fmt::format("found no free ports from {} to {}; stop the programs that use them",
                      first_base, last_base + base_step));
    }
  }
  for (std::size_t node = 0; node < demo_nodes.size(); ++node) {
    std::ofstream out(file(demo_nodes[node]));
    out << configuration(node) << std::flush;
    if (!out) {
      throw sim::UsageError(
          fmt::format("cannot write to {}; use a writable --directory", folder.path().string()));
    }
  }
}

bool DemoPorts::take(Env& env, unsigned base) {
  base_ = base;
  auto lock = env.network.bind_datagram(Endpoint(Address::loopback(Address::Family::v4), port(0)));
  if (!lock) return false;
  for (std::size_t node = 0; node < demo_nodes.size(); ++node) {
    if (!is_free(env, for_clients(node)) || !is_free(env, port(members_offset + node)))
      return false;
  }
  lock_ = std::move(*lock);
  return true;
}

std::string DemoPorts::configuration(std::size_t node) const {
  return fmt::format(
      "# A node of `piccolo demo`. To run it alone: piccolo node -c {0}.toml\n[discovery]\nhosts = "
      "[\"127.0.0.1:{1}\", \"127.0.0.1:{2}\", \"127.0.0.1:{3}\"]\nbind_port = "
      "{4}\n\n[store]\ndirectory = \"{0}\"\nclient_port = {5}\nsentinel_name = \"mymaster\"\n",
      demo_nodes[node], port(members_offset), port(members_offset + 1), port(members_offset + 2),
      port(members_offset + node), for_clients(node));
}

}  // namespace piccolo::cli
