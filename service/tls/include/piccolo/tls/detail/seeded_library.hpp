#pragma once

// An OpenSSL whose random numbers come from a seed. So the same seed gives the same bytes, with the
// same version of OpenSSL. Its keys are not secret.

#include "piccolo/core/random.hpp"

struct ossl_lib_ctx_st;  // OSSL_LIB_CTX
struct ossl_provider_st;

namespace piccolo::tls::detail {

class SeededLibrary {
 public:
  explicit SeededLibrary(Draws first);
  ~SeededLibrary();
  SeededLibrary(const SeededLibrary&) = delete;
  SeededLibrary& operator=(const SeededLibrary&) = delete;

  ossl_lib_ctx_st* get() const noexcept { return library_; }

  Draws draws;

 private:
  ossl_lib_ctx_st* library_;
  ossl_provider_st* algorithms_ = nullptr;
  ossl_provider_st* generator_ = nullptr;
};

}  // namespace piccolo::tls::detail
