// TLS in simulations. Starting OpenSSL, making keys and parsing them takes longer than most runs,
// so a thread keeps the results. They are made with random numbers of their own, so a run does not
// depend on the runs before it.

#include <openssl/ssl.h>

#include <algorithm>
#include <map>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "identity.hpp"
#include "piccolo/tls/detail/seeded_library.hpp"

namespace piccolo::tls::detail {
namespace {

// A world can name its hosts by the seed.
constexpr std::size_t cached_max = 1000;

struct ThreadCache {
  SeededLibrary library{Draws(0)};
  std::vector<Certificate> issued;  // by the authority
  std::string authority;
  std::string authority_key;
  std::map<std::vector<std::string>, Identity> identities;
  std::map<std::tuple<std::string, std::string, std::string>, std::shared_ptr<Context>> contexts;
};

thread_local std::size_t runs = 0;  // the objects of `SimulatedRun`
thread_local OSSL_LIB_CTX* real_library = nullptr;

ThreadCache& thread_cache() {
  thread_local ThreadCache cache;
  return cache;
}

class OwnDraws {
 public:
  explicit OwnDraws(std::uint64_t key)
      : of_run_(std::exchange(thread_cache().library.draws, Draws(key))) {}
  ~OwnDraws() { thread_cache().library.draws = of_run_; }
  OwnDraws(const OwnDraws&) = delete;
  OwnDraws& operator=(const OwnDraws&) = delete;

 private:
  Draws of_run_;
};

// Returns the certificate and its key.
std::pair<std::string, std::string> certify(CertificateRole role,
                                            const std::vector<std::string>& names) {
  const ThreadCache& cache = thread_cache();
  std::uint64_t seed = std::to_underlying(role);
  for (const std::string& name : names) seed = mix(seed, site_hash(name));
  const OwnDraws draws(seed);
  const auto key = create_key();
  if (!key) throw std::runtime_error(key.error());
  const auto certificate = create_certificate({role,
                                               names,
                                               WallTime(),
                                               WallTime::max(),
                                               {"", *key},
                                               {"", cache.authority},
                                               {"", cache.authority_key}});
  if (!certificate) throw std::runtime_error(certificate.error());
  return {*certificate, *key};
}

// Makes all checks, except of the signature on a certificate that was signed here.
int verify_issued(X509_STORE_CTX* check, void* /*unused*/) {
  X509* const presented = X509_STORE_CTX_get0_cert(check);
  const auto is_same = [presented](const Certificate& each) {
    return X509_cmp(each.get(), presented) == 0;
  };
  if (std::ranges::none_of(thread_cache().issued, is_same)) return X509_verify_cert(check);
  const Owned<OPENSSL_STACK, OPENSSL_sk_free> trusted(OPENSSL_sk_new_null());
  if (!trusted || OPENSSL_sk_push(trusted.get(), presented) == 0) return 0;
  X509_STORE_CTX_set0_trusted_stack(check, reinterpret_cast<STACK_OF(X509)*>(trusted.get()));
  return X509_verify_cert(check);
}

std::expected<std::shared_ptr<Context>, std::string> cached_context(const Identity& identity,
                                                                    WallTime now) {
  if (runs == 0)
    return std::unexpected("an identity of `tls::simulated` only works in a simulation");
  auto& contexts = thread_cache().contexts;
  const std::tuple texts(identity.authority, identity.certificate, identity.key);
  if (const auto found = contexts.find(texts);
      found != contexts.end() && now < found->second->valid_until)
    return found->second;
  const OwnDraws draws(0);
  auto context = context_of(identity, now);
  if (contexts.size() == cached_max) contexts.clear();
  if (!context) return context;
  // OpenSSL's first choices, whatever the configuration of this machine prefers.
  SSL_CTX* const handle = (*context)->handle.get();
  std::string groups = "X25519:P-256:P-384";
  if (SSL_CTX_ctrl(handle, SSL_CTRL_SET_GROUPS_LIST, 0, groups.data()) != 1 ||
      SSL_CTX_set_ciphersuites(handle, OSSL_default_ciphersuites()) != 1)
    return std::unexpected("OpenSSL refuses its default algorithms: " + take_error());
  if (identity.authority == thread_cache().authority)
    SSL_CTX_set_cert_verify_callback(handle, verify_issued, nullptr);
  return contexts[texts] = *context;
}

int is_not_resumable(SSL* server, int /*is_forward_secure*/) {
  SSL_set_num_tickets(server, 0);  // TLS 1.3 would still send them
  return 1;
}

// Called for each new `SSL_CTX`, which is not complete yet. Tickets contain the real time, and
// sessions expire by it.
void forbid_resumption(void* created, void*, CRYPTO_EX_DATA*, int, long, void*) {
  SSL_CTX_set_not_resumable_session_callback(static_cast<SSL_CTX*>(created), is_not_resumable);
}

}  // namespace

SimulatedRun::SimulatedRun(Draws draws) {
  // The index belongs to the default library at the time of the call.
  ThreadCache& cache = thread_cache();
  if (runs++ == 0) real_library = OSSL_LIB_CTX_set0_default(cache.library.get());
  if (cache.authority.empty()) {
    CRYPTO_get_ex_new_index(CRYPTO_EX_INDEX_SSL_CTX, 0, nullptr, forbid_resumption, nullptr,
                            nullptr);
    std::tie(cache.authority, cache.authority_key) =
        certify(CertificateRole::authority, {"simulated"});
  }
  cache.library.draws = draws;
}

SimulatedRun::~SimulatedRun() {
  if (--runs > 0) return;
  thread_cache().library.draws = Draws(0);  // those of the run point into it
  OSSL_LIB_CTX_set0_default(real_library);
}

Identity SimulatedRun::identity_of(const std::vector<std::string>& names) {
  if (names.empty() || names.front().empty())
    throw std::invalid_argument("tls::simulated needs the name of a host");
  ThreadCache& cache = thread_cache();
  if (const auto found = cache.identities.find(names); found != cache.identities.end())
    return found->second;
  Identity identity;
  identity.authority = cache.authority;
  std::tie(identity.certificate, identity.key) = certify(CertificateRole::member, names);
  identity.cache = &cached_context;
  if (cache.identities.size() == cached_max) {
    cache.identities.clear();
    cache.issued.clear();
  }
  auto parsed = read_certificates({"", identity.certificate}, nullptr).value();
  cache.issued.push_back(std::move(parsed.front()));
  return cache.identities[names] = std::move(identity);
}

}  // namespace piccolo::tls::detail
