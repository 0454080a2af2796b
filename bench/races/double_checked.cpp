// Double-checked locking: the pointer to a lazily built table is published before the table is
// filled, so the path without the lock can use an incomplete table.
#include <array>
#include <atomic>
#include <cassert>
#include <cstdint>
#include <mutex>
#include <string_view>
#include <thread>

namespace {

using Table = std::array<std::uint32_t, 256>;

bool fixed = false;
std::mutex mutex;
Table storage;
std::atomic<Table*> instance;

void fill(Table& table) {
  for (std::uint32_t byte = 0; byte < table.size(); ++byte) {
    std::uint32_t value = byte;
    for (int bit = 0; bit < 8; ++bit) value = (value >> 1) ^ ((value & 1) != 0 ? 0xedb88320 : 0);
    table[byte] = value;
  }
}

const Table& crc_table() {
  if (instance == nullptr) {
    const std::scoped_lock lock(mutex);
    if (instance == nullptr) {
      if (fixed) {
        fill(storage);
        instance = &storage;
      } else {
        instance = &storage;
        fill(*instance);
      }
    }
  }
  return *instance;
}

std::uint32_t crc32(std::string_view text) {
  const Table& table = crc_table();
  std::uint32_t crc = ~0U;
  for (const char byte : text) crc = table[static_cast<std::uint8_t>(crc ^ byte)] ^ (crc >> 8);
  return ~crc;
}

}  // namespace

int main(int argc, char** argv) {
  fixed = argc > 1 && std::string_view(argv[1]) == "fixed";
  std::array<std::thread, 4> threads;
  for (std::thread& thread : threads) {
    thread = std::thread([] { assert(crc32("123456789") == 0xcbf43926); });
  }
  for (std::thread& thread : threads) thread.join();
}
