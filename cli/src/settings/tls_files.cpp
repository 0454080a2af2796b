#include "settings/tls_files.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <memory>
#include <system_error>
#include <utility>

#include "piccolo/node/store/tls.hpp"
#include "piccolo/sim/usage.hpp"
#include "settings/small_file.hpp"

namespace piccolo::cli {
namespace {

class SystemTls final : public store::TlsPlatform {
 public:
  std::expected<std::string, std::string> read(const std::string& path) override {
    // The files are read again and again, and a pipe would block the node.
    std::error_code ignored;
    if (std::filesystem::is_other(path, ignored)) {
      return std::unexpected(fmt::format("{}: not a regular file; use a PEM file", path));
    }
    try {
      auto text = read_small_file(path, "use a PEM file that this user can read");
      if (text) return *std::move(text);
    } catch (const UnreadableFile& error) {
      return std::unexpected(error.what());
    }
    return std::unexpected(
        fmt::format("no such file: {}; fix the path, or create it with `piccolo certs`", path));
  }
};

}  // namespace

TlsConfig with_checked_files(Env& env, TlsConfig config) {
  config.platform = std::make_shared<SystemTls>();
  const auto loaded = store::Tls(env, config).load();
  if (!loaded) throw sim::UsageError(loaded.error());
  return config;
}

}  // namespace piccolo::cli
