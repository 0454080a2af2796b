#include "piccolo/tls/detail/seeded_library.hpp"

#include <openssl/core_dispatch.h>
#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/params.h>
#include <openssl/provider.h>
#include <openssl/rand.h>

#include <array>
#include <span>
#include <utility>

#include "piccolo/core/assert.hpp"

namespace piccolo::tls::detail {
namespace {

// A provider for OpenSSL with one random generator: provider-rand(7). It is also the context of all
// instances of that generator.
struct SeededProvider {
  Draws* draws = nullptr;

  static void* create(void* provider, void*, const OSSL_DISPATCH*) { return provider; }
  static void destroy(void*) {}
  static int instantiate(void*, unsigned, int, const unsigned char*, std::size_t,
                         const OSSL_PARAM*) {
    return 1;
  }
  static int succeed(void*) { return 1; }
  static int generate(void* self, unsigned char* into, std::size_t bytes, unsigned, int,
                      const unsigned char*, std::size_t) {
    static_cast<SeededProvider*>(self)->draws->fill(std::as_writable_bytes(std::span(into, bytes)));
    return 1;
  }
  static int describe(void*, OSSL_PARAM* asked) {
    for (const auto& [name, value] : {std::pair(OSSL_RAND_PARAM_STATE, EVP_RAND_STATE_READY),
                                      std::pair(OSSL_RAND_PARAM_STRENGTH, 256),
                                      std::pair(OSSL_RAND_PARAM_MAX_REQUEST, 1 << 16)}) {
      OSSL_PARAM* const found = OSSL_PARAM_locate(asked, name);
      if (found != nullptr && OSSL_PARAM_set_int(found, value) != 1) return 0;
    }
    return 1;
  }

  template <class Function>
  static OSSL_DISPATCH entry(int id, Function* function) {
    return {id, reinterpret_cast<void (*)()>(function)};
  }

  static const OSSL_ALGORITHM* algorithms(void*, int operation, int* no_cache) {
    static const std::array functions{entry(OSSL_FUNC_RAND_NEWCTX, create),
                                      entry(OSSL_FUNC_RAND_FREECTX, destroy),
                                      entry(OSSL_FUNC_RAND_INSTANTIATE, instantiate),
                                      entry(OSSL_FUNC_RAND_UNINSTANTIATE, succeed),
                                      entry(OSSL_FUNC_RAND_ENABLE_LOCKING, succeed),
                                      entry(OSSL_FUNC_RAND_GENERATE, generate),
                                      entry(OSSL_FUNC_RAND_GET_CTX_PARAMS, describe),
                                      OSSL_DISPATCH()};
    static const std::array all{OSSL_ALGORITHM{"SEEDED", "provider=seeded", functions.data(), ""},
                                OSSL_ALGORITHM()};
    *no_cache = 0;
    return operation == OSSL_OP_RAND ? all.data() : nullptr;
  }
  static void stop(void* self) { delete static_cast<SeededProvider*>(self); }
  static int start(const OSSL_CORE_HANDLE*, const OSSL_DISPATCH*, const OSSL_DISPATCH** offered,
                   void** self) {
    static const std::array functions{entry(OSSL_FUNC_PROVIDER_QUERY_OPERATION, algorithms),
                                      entry(OSSL_FUNC_PROVIDER_TEARDOWN, stop), OSSL_DISPATCH()};
    *offered = functions.data();
    *self = new SeededProvider();
    return 1;
  }
};

}  // namespace

SeededLibrary::SeededLibrary(Draws first) : draws(first), library_(OSSL_LIB_CTX_new()) {
  PICCOLO_ASSERT(library_ != nullptr, "OpenSSL has no further library context");
  algorithms_ = OSSL_PROVIDER_load(library_, "default");
  OSSL_PROVIDER_add_builtin(library_, "seeded", SeededProvider::start);
  generator_ = OSSL_PROVIDER_load(library_, "seeded");
  const bool is_seeded = algorithms_ != nullptr && generator_ != nullptr &&
                         RAND_set_DRBG_type(library_, "SEEDED", nullptr, nullptr, nullptr) == 1;
  PICCOLO_ASSERT(is_seeded, "OpenSSL refuses the seeded generator");
  static_cast<SeededProvider*>(OSSL_PROVIDER_get0_provider_ctx(generator_))->draws = &draws;
}

SeededLibrary::~SeededLibrary() {
  OSSL_PROVIDER_unload(generator_);
  OSSL_PROVIDER_unload(algorithms_);
  OSSL_LIB_CTX_free(library_);
}

}  // namespace piccolo::tls::detail
