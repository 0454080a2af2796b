#pragma once

// Digests as images write them: "sha256:" and 64 hexadecimal digits.

#include <future>
#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace piccolo::image {

// Hashes long input in another thread, while the caller produces more.
class Sha256 {
 public:
  Sha256();
  Sha256(const Sha256&) = delete;
  Sha256& operator=(const Sha256&) = delete;
  ~Sha256() = default;

  void add(std::string_view bytes);
  std::string finish();

 private:
  void update(std::string_view bytes);

  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
  std::string filling_;
  std::string hashing_;
  std::future<void> hashed_;  // last, because its destructor waits for the thread
};

std::string sha256_of(std::string_view bytes);
bool is_digest(std::string_view text) noexcept;
// Of a valid digest. It is safe as the name of a file.
std::string digits_of(std::string_view digest);

}  // namespace piccolo::image
