#pragma once

// The TLS files of a simulation, and an OpenSSL whose random numbers come from the seed. So the
// same seed gives the same bytes, with the same version of OpenSSL. Its keys are not secret.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "piccolo/core/random.hpp"
#include "piccolo/node/store/certificates.hpp"
#include "piccolo/node/store/tls.hpp"
#include "piccolo/tls/detail/seeded_library.hpp"

namespace piccolo::sim {

// Owned by a `std::shared_ptr`. Each has a library of its own, so nothing depends on earlier runs.
class SimulatedTls final : public store::TlsPlatform,
                           public std::enable_shared_from_this<SimulatedTls> {
 public:
  // Creates the authority `ca.crt`.
  explicit SimulatedTls(Draws draws);

  // Creates or replaces NAME.crt and NAME.key, and returns a configuration that uses them. NAME is
  // the first of the names.
  TlsConfig certify(store::CertificateRole role, std::vector<std::string> names,
                    WallTime until = WallTime::max());

  std::expected<std::string, std::string> read(const std::string& path) override;
  ossl_lib_ctx_st* library() noexcept override { return library_.get(); }

  std::map<std::string, std::string> files;

 private:
  void create(store::CertificateRole role, std::vector<std::string> names, WallTime until);

  tls::detail::SeededLibrary library_;
};

}  // namespace piccolo::sim
