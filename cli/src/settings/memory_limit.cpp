#include "settings/memory_limit.hpp"

#include <fmt/format.h>
#include <malloc.h>
#include <sys/resource.h>

#include <algorithm>

namespace piccolo::cli {
namespace {

constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20U;

}  // namespace

void save_address_space() {
  rlimit addresses{};
  if (::getrlimit(RLIMIT_AS, &addresses) == 0 && addresses.rlim_cur != RLIM_INFINITY) {
    ::mallopt(M_ARENA_MAX, 1);  // NOLINT(concurrency-mt-unsafe): no other thread runs yet
  }
}

MemoryLimit memory_limit() {
  MemoryLimit limit = os::shared_memory_limit();
  const auto lower = [&limit](std::uint64_t bytes, std::string_view source) {
    if (bytes < limit.bytes) limit = {bytes, source};
  };
  rlimit own{};
  if (::getrlimit(RLIMIT_DATA, &own) == 0) lower(own.rlim_cur, "ulimit -d");
  // Libraries, and the stacks of threads, take addresses that they never use.
  if (::getrlimit(RLIMIT_AS, &own) == 0 && own.rlim_cur != RLIM_INFINITY) {
    lower(own.rlim_cur - std::min<std::uint64_t>(own.rlim_cur / 2, 1024 * mebibyte), "ulimit -v");
  }
  return limit;
}

// At worst, a member has its data, the old values for a snapshot that it is writing, a log of half
// the data and three times `log_bytes`, and as much log as data for a member that catches up.
std::string fit_memory(StoreConfig& store, const MemoryLimit& limit) {
  const std::string memory =
      fmt::format("{} MiB of memory, limited by {}", limit.bytes / mebibyte, limit.source);
  if (store.quota_bytes != 0)
    return fmt::format("quota_bytes is {}, with {}", store.quota_bytes, memory);
  constexpr std::uint64_t program_bytes = 32 * mebibyte;
  const std::uint64_t usable = std::max(limit.bytes, 2 * program_bytes) - program_bytes;
  store.quota_bytes = usable / 5;
  store.log_bytes = std::min(store.log_bytes, usable / 32);
  store.client_buffer_bytes = std::min(store.client_buffer_bytes, usable / 8);
  return fmt::format("quota_bytes is {}, log_bytes {} and client_buffer_bytes {}, for {}",
                     store.quota_bytes, store.log_bytes, store.client_buffer_bytes, memory);
}

}  // namespace piccolo::cli
