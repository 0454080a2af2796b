// Reference count race: the count is decremented and then read again, so the last two owners can
// both see zero and both free the object.
#include <array>
#include <atomic>
#include <cassert>
#include <string_view>
#include <thread>

namespace {

constexpr int kOwners = 2;
bool fixed = false;

// From a pool, which counts how often each one is returned.
struct Buffer {
  std::atomic<int> references = kOwners;
  std::atomic<int> times_freed = 0;
};

void release(Buffer& buffer) {
  if (fixed) {
    if (--buffer.references == 0) ++buffer.times_freed;
  } else {
    --buffer.references;
    if (buffer.references == 0) ++buffer.times_freed;
  }
}

}  // namespace

int main(int argc, char** argv) {
  fixed = argc > 1 && std::string_view(argv[1]) == "fixed";
  std::array<Buffer, 500> pool;
  std::array<std::thread, kOwners> owners;
  for (std::thread& owner : owners) {
    owner = std::thread([&pool] {
      for (Buffer& buffer : pool) release(buffer);
    });
  }
  for (std::thread& owner : owners) owner.join();
  for (const Buffer& buffer : pool) assert(buffer.times_freed == 1);
}
