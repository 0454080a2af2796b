#pragma once

// The memory that all connections of a port hold.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

namespace piccolo::store {

class BufferTotal {
 public:
  // A connection with no more than this is never ended, so small requests work at the limit.
  static constexpr std::size_t small_share = 256 << 10;

  // `total` is kept up to date.
  BufferTotal(std::size_t limit, std::uint64_t& total) noexcept : limit_(limit), total_(total) {}

  class Share {
   public:
    // `evict` is called when the total exceeds the limit and this share is the largest. The share
    // is then 0, and its owner must free the memory without waiting for its client.
    Share(BufferTotal& all, std::uint64_t id, std::function<void()> evict)
        : all_(all), id_(id), evict_(std::move(evict)) {}
    ~Share() { shrink(0); }
    Share(const Share&) = delete;
    Share& operator=(const Share&) = delete;

    void set(std::size_t bytes) {
      if (bytes > bytes_) {
        grow(bytes);
      } else if (bytes < bytes_) {
        shrink(bytes);
      }
    }

   private:
    void grow(std::size_t bytes);
    void shrink(std::size_t bytes) noexcept;

    BufferTotal& all_;
    std::uint64_t id_;
    std::function<void()> evict_;
    std::size_t bytes_ = 0;
  };

 private:
  std::size_t limit_;
  std::uint64_t& total_;
  std::map<std::uint64_t, Share*> large_;  // by id
};

}  // namespace piccolo::store
