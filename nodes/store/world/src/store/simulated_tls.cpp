#include "store/simulated_tls.hpp"

#include <stdexcept>
#include <utility>

namespace piccolo::sim {
namespace {

std::string created_or_throw(std::expected<std::string, std::string> pem) {
  if (!pem) throw std::runtime_error(pem.error());
  return *std::move(pem);
}

}  // namespace

SimulatedTls::SimulatedTls(Draws draws) : library_(draws) {
  create(store::CertificateRole::authority, {"ca"}, WallTime::max());
}

void SimulatedTls::create(store::CertificateRole role, std::vector<std::string> names,
                          WallTime until) {
  const std::string name = names.at(0);
  store::CertificateRequest request;
  request.role = role;
  request.names = std::move(names);
  request.until = until;
  request.key.text = files[name + ".key"] = created_or_throw(store::create_key(library()));
  request.authority.text = files["ca.crt"];
  request.authority_key.text = files["ca.key"];
  files[name + ".crt"] = created_or_throw(store::create_certificate(request, library()));
}

TlsConfig SimulatedTls::certify(store::CertificateRole role, std::vector<std::string> names,
                                WallTime until) {
  TlsConfig config;
  config.authority = "ca.crt";
  config.certificate = names.at(0) + ".crt";
  config.key = names.at(0) + ".key";
  config.clients = TlsUse::required;
  if (role == store::CertificateRole::member) config.members = TlsUse::required;
  config.platform = shared_from_this();
  create(role, std::move(names), until);
  return config;
}

std::expected<std::string, std::string> SimulatedTls::read(const std::string& path) {
  const auto found = files.find(path);
  if (found == files.end()) return std::unexpected("no such file: " + path);
  return found->second;
}

}  // namespace piccolo::sim
