#include "piccolo/core/block_pool.hpp"

#include <malloc.h>

#include <algorithm>
#include <cstring>
#include <list>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "piccolo/core/byte_buffer.hpp"
#include "sanitized.hpp"

using namespace piccolo;

TEST_CASE("block pool: a freed block is reused for the next allocation of its size") {
  for (const std::size_t bytes : {1U, 64U, 65U, 4096U, 16'384U}) {
    void* const first = block_pool::allocate(bytes);
    void* const second = block_pool::allocate(bytes);
    CHECK(first != second);
    block_pool::deallocate(first, bytes);
    if (block_pool::recycling) {
      void* const third = block_pool::allocate(bytes);
      CHECK(third == first);
      block_pool::deallocate(third, bytes);
    }
    block_pool::deallocate(second, bytes);
  }
}

TEST_CASE("block pool: a block is as large as the largest size of its class") {
  constexpr std::size_t smallest = 15'041;  // a size class that hardly anything else uses
  constexpr std::size_t largest = 15'104;
  if (!block_pool::recycling) return test::skip("this build has no size classes");
  void* const block = block_pool::allocate(smallest);
  CHECK(::malloc_usable_size(block) >= largest);
  block_pool::deallocate(block, smallest);
  void* const next = block_pool::allocate(largest);
  CHECK(next == block);
  block_pool::deallocate(next, largest);
}

TEST_CASE("block pool: blocks above the largest class come from the system") {
  constexpr std::size_t bytes = 1'000'000;
  const auto taken = [] { return ::mallinfo2().uordblks + ::mallinfo2().hblkhd; };
  const std::size_t before = taken();
  void* const block = block_pool::allocate(bytes);
  std::memset(block, 1, bytes);
  const std::size_t meanwhile = taken();
  block_pool::deallocate(block, bytes);
  const std::size_t after = taken();
  if (test::sanitized) return test::skip("mallinfo2 does not count a sanitizer's allocations");
  CHECK(meanwhile >= before + bytes);
  CHECK(after < before + bytes / 2);  // the heap may keep a little
}

TEST_CASE("block pool: standard containers can use it as an allocator") {
  std::vector<int, block_pool::Allocator<int>> numbers;
  for (int number = 0; number < 10'000; ++number) numbers.push_back(number);
  std::list<int, block_pool::Allocator<int>> list(numbers.begin(), numbers.end());
  CHECK(std::equal(numbers.begin(), numbers.end(), list.begin(), list.end()));
  const auto copy = numbers;
  CHECK(copy.size() == 10'000);
  CHECK(block_pool::Allocator<int>() == block_pool::Allocator<char>());
}

TEST_CASE("byte buffer: a moved-from buffer is empty") {
  ByteBuffer first(100);
  CHECK(first.size() == 100);
  CHECK(first.bytes().size() == 100);
  std::ranges::fill(first.bytes(), std::byte{7});
  const std::byte* const where = first.data();
  ByteBuffer second(std::move(first));
  CHECK(second.data() == where);
  CHECK(second.bytes()[99] == std::byte{7});
  ByteBuffer third;
  CHECK(third.size() == 0);
  CHECK(third.data() == nullptr);
  third = std::move(second);
  CHECK(third.data() == where);
  CHECK(ByteBuffer(0).data() == nullptr);
}
