#include "identity.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <tuple>
#include <utility>

namespace piccolo::tls {

Identity read_identity(const std::string& authority, const std::string& certificate,
                       const std::string& key) {
  Identity identity;
  for (const auto& [path, text, name] :
       {std::tuple(&authority, &identity.authority, &identity.authority_name),
        std::tuple(&certificate, &identity.certificate, &identity.certificate_name),
        std::tuple(&key, &identity.key, &identity.key_name)}) {
    if (path->empty()) continue;
    auto content = detail::read_pem_file(*path);
    if (!content) throw std::runtime_error(content.error());
    // An empty authority would mean those of the system.
    if (content->empty()) throw std::runtime_error(*path + ": the file is empty; copy it again");
    *text = *std::move(content);
    *name = *path;
  }
  return identity;
}

std::expected<std::shared_ptr<detail::Context>, std::string> detail::context_of(
    const Identity& identity, WallTime now) {
  if (identity.certificate.empty() != identity.key.empty())
    return std::unexpected("a TLS identity needs both a certificate and its key, or neither");
  const auto file = [](const std::string& name, const std::string& text) {
    return text.empty() ? PemFile() : PemFile{name.empty() ? "a PEM text" : name, text};
  };
  auto context = create_context({file(identity.authority_name, identity.authority),
                                 file(identity.certificate_name, identity.certificate),
                                 file(identity.key_name, identity.key)},
                                nullptr, now);
  if (!context) return std::unexpected(context.error());
  if (identity.authority.empty() && SSL_CTX_set_default_verify_paths(context->handle.get()) != 1) {
    return std::unexpected(fmt::format(
        "cannot use the authorities of the system: {}; give the identity one", take_error()));
  }
  return std::make_shared<Context>(*std::move(context));
}

}  // namespace piccolo::tls
