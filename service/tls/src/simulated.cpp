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
  std::map<std::tuple<std::vector<std::string>, bool, WallTime, WallTime>, Identity> identities;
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
                                            const std::vector<std::string>& names, WallTime from,
                                            WallTime until) {
  const ThreadCache& cache = thread_cache();
  std::uint64_t seed = std::to_underlying(role);
  for (const std::string& name : names) seed = mix(seed, site_hash(name));
  const OwnDraws draws(seed);
  const auto key = create_key();
  if (!key) throw std::runtime_error(key.error());
  const auto certificate = create_certificate(
      {role, names, from, until, {"", *key}, {"", cache.authority}, {"", cache.authority_key}});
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
  // Like most servers, and unlike ours for real, so that a client meets the harder case.
  constexpr unsigned char session_context = 1;
  SSL_CTX_set_num_tickets(handle, 2);
  SSL_CTX_set_session_id_context(handle, &session_context, sizeof session_context);
  if (identity.authority == thread_cache().authority)
    SSL_CTX_set_cert_verify_callback(handle, verify_issued, nullptr);
  return contexts[texts] = *context;
}

int is_not_resumable(SSL* server, int /*is_forward_secure*/) {
  SSL_set_options(server, SSL_OP_NO_TICKET);  // a ticket of TLS 1.3 is then only a random id
  SSL_CTX_set_session_cache_mode(SSL_get_SSL_CTX(server), SSL_SESS_CACHE_OFF);
  return SSL_version(server) < TLS1_3_VERSION ? 1 : 0;  // 1 would suppress the tickets
}

void forget_session(const SSL* connection, int event, int /*value*/) {
  if (event != SSL_CB_HANDSHAKE_START || SSL_is_server(connection) == 1 ||
      SSL_in_before(connection) == 0)
    return;
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): no other callback comes before the hello
  if (SSL_get_session(connection) != nullptr)
    SSL_set_session(const_cast<SSL*>(connection), nullptr);
}

// Called for each new `SSL_CTX`, which is not complete yet. An ordinary ticket contains the real
// time, and a client that resumes sends its real age.
void forbid_resumption(void* created, void*, CRYPTO_EX_DATA*, int, long, void*) {
  SSL_CTX_set_not_resumable_session_callback(static_cast<SSL_CTX*>(created), is_not_resumable);
  SSL_CTX_set_info_callback(static_cast<SSL_CTX*>(created), forget_session);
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
        certify(CertificateRole::authority, {"simulated"}, WallTime(), WallTime::max());
  }
  cache.library.draws = draws;
}

SimulatedRun::~SimulatedRun() {
  if (--runs > 0) return;
  thread_cache().library.draws = Draws(0);  // those of the run point into it
  OSSL_LIB_CTX_set0_default(real_library);
}

Identity SimulatedRun::identity_of(const std::vector<std::string>& names, bool is_client,
                                   WallTime from, WallTime until) {
  if (names.empty() || names.front().empty())
    throw std::invalid_argument("tls::simulated needs the name of a host");
  ThreadCache& cache = thread_cache();
  const std::tuple key(names, is_client, from, until);
  if (const auto found = cache.identities.find(key); found != cache.identities.end())
    return found->second;
  Identity identity;
  identity.authority = cache.authority;
  std::tie(identity.certificate, identity.key) =
      certify(is_client ? CertificateRole::client : CertificateRole::member, names, from, until);
  identity.cache = &cached_context;
  if (cache.identities.size() == cached_max) {
    cache.identities.clear();
    cache.issued.clear();
  }
  auto parsed = read_certificates({"", identity.certificate}, nullptr).value();
  cache.issued.push_back(std::move(parsed.front()));
  return cache.identities[key] = std::move(identity);
}

}  // namespace piccolo::tls::detail
