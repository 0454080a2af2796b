// The memory of a world, and whether it grows with the seeds of a campaign or the data of a stream.
// The exit code is 1 if it does.

#include <fmt/format.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "heap.hpp"
#include "work/bulk.hpp"
#include "work/chatter.hpp"

namespace {

using namespace piccolo::bench;

constexpr double kib = 1024;
constexpr std::uint64_t warm_up =
    1000;  // seeds until the pools are large enough for the busiest world

struct Row {
  std::string_view name;
  double ours;
  double limit;  // 0: none
  std::string_view unit;
};

bool tell(const Row& row, nlohmann::ordered_json& rows) {
  const bool bad = row.limit > 0 && row.ours > row.limit;
  fmt::print("{:<28} {:>12.1f} {}{}{}\n", row.name, row.ours, row.unit,
             row.limit > 0 ? fmt::format(", at most {:.1f}", row.limit) : "",
             bad ? ": FAILED" : "");
  rows.push_back({{"name", fmt::format("memory/{}", row.name)}, {std::string(row.unit), row.ours}});
  return !bad;
}

double difference(std::size_t after, std::size_t before) noexcept {
  return (static_cast<double>(after) - static_cast<double>(before)) / kib;
}

// The maximum heap memory while a stream transfers this amount of data, in KiB.
double bulk_peak(std::uint64_t bytes) {
  const std::size_t before = heap_now();
  reset_heap_peak();
  if (simulated_bulk(bytes) != bytes) std::abort();
  return difference(heap_peak(), before);
}

int measure(std::uint64_t seeds, std::FILE* json) {
  ChatterOptions options;
  const std::size_t empty_heap = heap_now();
  const std::size_t empty_resident = resident_bytes();
  reset_heap_peak();
  chatter(1, options);
  const double world_heap = difference(heap_peak(), empty_heap);
  const double world_resident = difference(resident_bytes(), empty_resident);

  options.faults = piccolo::FaultSet::all();
  chatter(warm_up, options);
  const std::size_t warm_heap = heap_now();
  const std::size_t warm_resident = resident_bytes();
  options.first_seed += warm_up;
  chatter(seeds, options);
  const double heap_growth = difference(heap_now(), warm_heap);
  const double resident_growth = difference(resident_bytes(), warm_resident);

  const double short_bulk = bulk_peak(std::uint64_t{16} << 20U);
  const double long_bulk = bulk_peak(std::uint64_t{1} << 30U);

  bool good = true;
  nlohmann::ordered_json rows;
  good &= tell({"world_of_3_nodes_heap", world_heap, 0, "KiB"}, rows);
  good &= tell({"world_of_3_nodes_resident", world_resident, 0, "KiB"}, rows);
  good &= tell({"growth_heap", heap_growth, 64, "KiB"}, rows);
  good &= tell({"growth_resident", resident_growth, 1024, "KiB"}, rows);
  good &= tell({"bulk_16_MiB_peak", short_bulk, 0, "KiB"}, rows);
  good &= tell({"bulk_1_GiB_peak", long_bulk, 1.1 * short_bulk, "KiB"}, rows);
  if (json != nullptr)
    fmt::print(json, "{}\n", nlohmann::ordered_json{{"benchmarks", rows}}.dump(2));
  if (!good) fmt::print("memory: FAILED: what grows is kept somewhere; {} seeds\n", seeds);
  return good ? 0 : 1;
}

}  // namespace

int main(int argc, char** argv) {
  std::uint64_t seeds = 3000;
  const char* file = nullptr;
  for (int index = 1; index < argc; index += 2) {
    const std::string_view flag = argv[index];
    const char* value = index + 1 < argc ? argv[index + 1] : nullptr;
    if (flag == "--json" && value != nullptr) {
      file = value;
    } else if (flag == "--seeds" && value != nullptr && std::strtoull(value, nullptr, 10) > 0) {
      seeds = std::strtoull(value, nullptr, 10);
    } else {
      fmt::print(stderr, "memory [--seeds COUNT] [--json FILE]: '{}' is not understood\n", flag);
      return 2;
    }
  }
  std::FILE* json = file == nullptr ? nullptr : std::fopen(file, "w");
  if (file != nullptr && json == nullptr) {
    fmt::print(stderr, "memory: cannot write {}\n", file);
    return 2;
  }
  const int status = measure(seeds, json);
  if (json != nullptr && std::fclose(json) != 0) return 2;
  return status;
}
