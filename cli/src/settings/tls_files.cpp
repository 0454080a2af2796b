#include "settings/tls_files.hpp"

#include <memory>
#include <utility>

#include "piccolo/node/store/tls.hpp"
#include "piccolo/sim/usage.hpp"
#include "piccolo/tls/detail/pem.hpp"

namespace piccolo::cli {
namespace {

class SystemTls final : public store::TlsPlatform {
 public:
  std::expected<std::string, std::string> read(const std::string& path) override {
    return tls::detail::read_pem_file(path);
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
