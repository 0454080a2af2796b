#include "settings/memory_limit.hpp"

#include <fmt/format.h>
#include <malloc.h>
#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20U;

std::uint64_t resident_bytes() {
  std::uint64_t all_pages = 0;
  std::uint64_t resident_pages = 0;
  std::ifstream("/proc/self/statm") >> all_pages >> resident_pages;
  return resident_pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

bool is_limited(decltype(RLIMIT_AS) resource) {
  rlimit limit{};
  return ::getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
}

}  // namespace

void save_address_space() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread runs yet
  if (is_limited(RLIMIT_AS)) ::mallopt(M_ARENA_MAX, 1);
  pthread_attr_t threads{};
  if ((is_limited(RLIMIT_AS) || is_limited(RLIMIT_DATA)) && ::pthread_attr_init(&threads) == 0) {
    ::pthread_attr_setstacksize(&threads, mebibyte);
    ::pthread_setattr_default_np(&threads);
    ::pthread_attr_destroy(&threads);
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
// the data and three times `log_bytes`, and as much log as data for a member that catches up. The
// largest request is copied on its way to the log, the disk and the other members, and a script
// has four times its size.
std::string fit_memory(StoreConfig& store, const MemoryLimit& limit) {
  constexpr std::uint64_t program_bytes = 32 * mebibyte;
  constexpr std::uint64_t memory_per_request_byte = 64;
  constexpr std::uint64_t copies_of_requests = 20;
  constexpr std::uint64_t least = program_bytes + memory_per_request_byte * mebibyte;
  const std::string memory =
      fmt::format("{} MiB of memory, limited by {}", limit.bytes / mebibyte, limit.source);
  if (limit.bytes < least) {
    throw sim::UsageError(
        fmt::format("this node has {}, but a member of the store needs {} MiB; raise the limit",
                    memory, least / mebibyte));
  }
  const std::uint64_t usable = limit.bytes - program_bytes;
  store.request_bytes =
      std::min(store.request_bytes, usable / memory_per_request_byte / mebibyte * mebibyte);
  store.memory_limit_bytes = limit.bytes;
  store.resident_bytes = resident_bytes;
  const std::uint64_t for_data = usable - copies_of_requests * store.request_bytes;
  // The machine may have swap space.
  if (store.quota_bytes > for_data && limit.source != "the machine") {
    throw sim::UsageError(
        fmt::format("`quota_bytes` is {}, but this node has {}; raise the limit, or remove the key",
                    store.quota_bytes, memory));
  }
  const std::string requests =
      store.request_bytes < StoreConfig().request_bytes
          ? fmt::format("; a request has at most {} MiB", store.request_bytes / mebibyte)
          : "";
  if (store.quota_bytes != 0)
    return fmt::format("quota_bytes is {}, with {}{}", store.quota_bytes, memory, requests);
  store.quota_bytes = for_data / 5;
  store.log_bytes = std::min(store.log_bytes, for_data / 32);
  store.client_buffer_bytes = std::min(store.client_buffer_bytes, for_data / 8);
  return fmt::format("quota_bytes is {}, log_bytes {} and client_buffer_bytes {}, for {}{}",
                     store.quota_bytes, store.log_bytes, store.client_buffer_bytes, memory,
                     requests);
}

}  // namespace piccolo::cli
