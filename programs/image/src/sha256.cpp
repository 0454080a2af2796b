#include "sha256.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/evp.h>

#include <array>
#include <new>
#include <utility>

#include "piccolo/core/assert.hpp"

namespace piccolo::image {
namespace {

constexpr std::string_view algorithm = "sha256:";
constexpr std::size_t digest_bytes = 32;

}  // namespace

Sha256::Sha256() : context_(EVP_MD_CTX_new(), &EVP_MD_CTX_free) {
  if (context_ == nullptr || EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr) != 1)
    throw std::bad_alloc();
}

void Sha256::update(std::string_view bytes) {
  const int result = EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size());
  PICCOLO_ASSERT(result == 1, "SHA-256 has failed");
}

void Sha256::add(std::string_view bytes) {
  constexpr std::size_t batch_bytes = std::size_t{4} << 20U;
  filling_ += bytes;
  if (filling_.size() < batch_bytes) return;
  if (hashed_.valid()) hashed_.get();
  std::swap(filling_, hashing_);
  filling_.clear();
  hashed_ = std::async([this] { update(hashing_); });
}

std::string Sha256::finish() {
  if (hashed_.valid()) hashed_.get();
  update(filling_);
  std::array<unsigned char, digest_bytes> sum{};
  const int result = EVP_DigestFinal_ex(context_.get(), sum.data(), nullptr);
  PICCOLO_ASSERT(result == 1, "SHA-256 has failed");
  return fmt::format("{}{:02x}", algorithm, fmt::join(sum, ""));
}

std::string sha256_of(std::string_view bytes) {
  Sha256 sum;
  sum.add(bytes);
  return sum.finish();
}

bool is_digest(std::string_view text) noexcept {
  return text.starts_with(algorithm) && text.size() == algorithm.size() + 2 * digest_bytes &&
         text.find_first_not_of("0123456789abcdef", algorithm.size()) == std::string_view::npos;
}

std::string digits_of(std::string_view digest) {
  PICCOLO_ASSERT(is_digest(digest), "a digest was not validated");
  return std::string(digest.substr(algorithm.size()));
}

}  // namespace piccolo::image
