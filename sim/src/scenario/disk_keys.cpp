#include "scenario/disk_keys.hpp"

#include <array>

#include "scenario/link_keys.hpp"

namespace piccolo::sim {
namespace {

template <Duration DiskOptions::* time>
void read_disk_time(const ConfigValue& value, DiskOptions& disk) {
  value.duration(disk.*time, Duration(1), std::chrono::minutes(1), "more than 0s, up to 1m");
}

void read_disk_bandwidth(const ConfigValue& value, DiskOptions& disk) {
  read_bandwidth(value, disk.bytes_per_second);
  if (disk.bytes_per_second > 0) return;
  value.report(
      fmt::format("disk bandwidth cannot be unlimited; give a rate, {}", value.for_example()));
}

using DiskKey = Key<DiskOptions>;

constexpr std::array of_disk{
    DiskKey{"disk", "sync", R"("2ms")", read_disk_time<&DiskOptions::sync>, "a time up to 1m",
            "500us", "typical duration of a sync; without `[disk]`, each seed chooses the disks"},
    DiskKey{"disk", "bandwidth", R"("100MB/s")", read_disk_bandwidth, "a size and `/s`", "500MB/s",
            "speed at which a sync writes"},
    DiskKey{"disk", "latency", R"("10us")", read_disk_time<&DiskOptions::call>, "a time up to 1m",
            "10us", "latency of an operation served from the page cache"},
};

}  // namespace

std::span<const Key<DiskOptions>> disk_keys() { return of_disk; }

void read_disk(const TomlValue& section, Scenario& scenario, Reading& reading) {
  if (!require_section(section, reading.problems)) return;
  DiskOptions& disk = scenario.disk.emplace();
  for (const TomlValue& entry : section.items) {
    if (!read_key(entry, disk_keys(), disk, reading.problems))
      report_stray(entry, "disk", names_of(disk_keys()), reading);
  }
}

}  // namespace piccolo::sim
