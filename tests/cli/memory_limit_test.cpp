#include "settings/memory_limit.hpp"

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>

#include "catch.hpp"
#include "temporary_folder.hpp"

namespace piccolo::test {
namespace {

void put_file(const std::filesystem::path& path, const char* text) {
  std::filesystem::create_directories(path.parent_path());
  std::ofstream(path) << text;
}

}  // namespace

TEST_CASE("memory: the limit is the smallest of a cgroup and its parents") {
  const TemporaryFolder directory;
  const std::string& root = directory.path();
  CHECK_FALSE(os::cgroup_memory_limit(root));
  put_file(root + "/proc/self/cgroup", "nonsense\n0::/a/b:c\n");
  put_file(root + "/sys/fs/cgroup/a/b:c/memory.max", "max\n");
  CHECK_FALSE(os::cgroup_memory_limit(root));
  put_file(root + "/sys/fs/cgroup/a/memory.max", "5000\n");
  CHECK(os::cgroup_memory_limit(root) == 5000U);
  put_file(root + "/sys/fs/cgroup/a/b:c/memory.high", "4000\n");
  CHECK(os::cgroup_memory_limit(root) == 4000U);
  // A container of version 1 sees the path on the host, and its own cgroup as the root.
  put_file(root + "/proc/self/cgroup", "5:cpu:/x\n4:memory:/docker/1\n");
  put_file(root + "/sys/fs/cgroup/memory/memory.limit_in_bytes", "6000\n");
  CHECK(os::cgroup_memory_limit(root) == 6000U);
}

TEST_CASE("the CPU limit is the smallest quota of a cgroup and its parents, rounded up") {
  const TemporaryFolder directory;
  const std::string& root = directory.path();
  put_file(root + "/proc/self/cgroup", "0::/a/b\n3:cpu,cpuacct:/docker/1\n");
  put_file(root + "/sys/fs/cgroup/a/b/cpu.max", "max 100000\n");
  put_file(root + "/sys/fs/cgroup/cpu.max", "5 0\n");
  put_file(root + "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "-1\n");
  put_file(root + "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n");
  CHECK_FALSE(os::cgroup_cpu_limit(root));
  put_file(root + "/sys/fs/cgroup/a/cpu.max", "250000 100000\n");
  CHECK(os::cgroup_cpu_limit(root) == 3U);
  put_file(root + "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "200000\n");
  CHECK(os::cgroup_cpu_limit(root) == 2U);
}

TEST_CASE("memory: the derived sizes fit") {
  for (const std::uint64_t mebibytes : {96U, 200U, 1024U, 65536U}) {
    StoreConfig store;
    const cli::MemoryLimit limit{mebibytes << 20U, "the machine"};
    cli::fit_memory(store, limit);
    CHECK(store.quota_bytes >= limit.bytes / 11);
    CHECK(store.quota_bytes * 7 / 2 + 3 * store.log_bytes + store.client_buffer_bytes +
              20 * store.request_bytes <
          limit.bytes);
    CHECK(store.log_bytes <= StoreConfig().log_bytes);
    CHECK(store.request_bytes >= 1U << 20U);
  }
}

TEST_CASE("memory: a configured quota is kept if it can fit") {
  StoreConfig store;
  store.quota_bytes = 7;
  CHECK(cli::fit_memory(store, {96U << 20U, "the cgroup"}) ==
        "quota_bytes is 7, with 96 MiB of memory, limited by the cgroup; a request has at most 1 "
        "MiB");
  CHECK(store.log_bytes == StoreConfig().log_bytes);
  store.quota_bytes = 96U << 20U;
  CHECK_THROWS_WITH(cli::fit_memory(store, {96U << 20U, "the cgroup"}),
                    contains_text("raise the limit, or remove the key"));
  CHECK_NOTHROW(cli::fit_memory(store, {96U << 20U, "the machine"}));
}

}  // namespace piccolo::test
