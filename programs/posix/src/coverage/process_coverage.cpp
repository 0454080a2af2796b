#include "coverage/process_coverage.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <exception>
#include <ranges>
#include <span>
#include <utility>

#include "coverage/gcda_file.hpp"
#include "machine/coverage_marks.hpp"
#include "memory/memory_use.hpp"
#include "piccolo/os/coverage.hpp"

namespace piccolo::posix {
namespace {

std::string_view last_name_of(std::string_view path) noexcept {
  path.remove_prefix(path.rfind('/') + 1);
  return path;
}

}  // namespace

// What the processes of this thread have counted. A run can start thousands of them, so the files
// are written only when none is left, which is at the end of the run at the latest.
class ProcessCoverage::Sums {
 public:
  struct Sum {
    Counts counts;
    std::uint32_t runs = 0;
  };

  static std::shared_ptr<Sums> of_thread() {
    thread_local std::weak_ptr<Sums> current;
    std::shared_ptr<Sums> sums = current.lock();
    if (sums == nullptr) current = sums = std::make_shared<Sums>();
    return sums;
  }

  Sums() = default;
  Sums(const Sums&) = delete;
  Sums& operator=(const Sums&) = delete;
  ~Sums() {
    try {
      for (const auto& [unit, sum] : all_) add_to_gcda_file(*unit, sum.counts, sum.runs);
    } catch (const std::exception& error) {
      os::warn_of_lost_coverage(error.what());
    }
  }

  Sum& of(const std::shared_ptr<const CoveredUnit>& unit) {
    Sum& sum = all_[unit];
    sum.counts.resize(unit->counter_count);
    return sum;
  }

 private:
  std::map<std::shared_ptr<const CoveredUnit>, Sum> all_;
};

ProcessCoverage::ProcessCoverage(const AddressSpace& memory)
    : memory_(memory), sums_(Sums::of_thread()) {
  ++os::covered_starts;
}

ProcessCoverage::ProcessCoverage(const AddressSpace& memory, const ProcessCoverage& parent)
    : memory_(memory), sums_(parent.sums_) {
  for (const auto& [code, units] : parent.files_) {
    for (const Unit& each : units)
      files_[code].push_back({each.layout, each.base, parent.read(each)});
  }
}

ProcessCoverage::~ProcessCoverage() {
  try {
    before_unmap({0, layout::highest});
  } catch (const std::exception& error) {
    os::warn_of_lost_coverage(error.what());
  }
}

void ProcessCoverage::add_loaded_files() {
  for (const auto& [begin, area] : memory_.areas().map()) {
    if (area.object == nullptr || !area.object->has_coverage || (area.protection & PROT_EXEC) == 0)
      continue;
    const std::shared_ptr<const CounterLayout> layout = counter_layout_of(*area.object);
    const std::uint64_t base = begin - area.offset - layout->code_shift;
    const auto is_this_file = [base](const auto& each) { return each.second.front().base == base; };
    if (std::ranges::any_of(files_, is_this_file)) continue;
    for (const CoveredUnit& each : layout->units) files_[begin].push_back({{layout, &each}, base});
  }
}

void ProcessCoverage::before_unmap(Extent addresses) {
  const auto first = files_.lower_bound(addresses.begin);
  const auto last = files_.lower_bound(addresses.end);
  if (first == last) return;
  notice_reset();
  for (auto& [code, units] : std::ranges::subrange(first, last)) {
    for (Unit& each : units) {
      collect(each);
      ++sums_->of(each.layout).runs;
    }
  }
  files_.erase(first, last);
}

// The directory depends on the program's GCOV_PREFIX. Treating another unit of the same name alike
// only loses what other threads count meanwhile.
void ProcessCoverage::after_open(std::string_view path, int descriptor) {
  if (!path.ends_with(gcda_suffix)) return;
  for (auto& [code, units] : files_) {
    for (Unit& each : units) {
      if (last_name_of(each.layout->path) != last_name_of(path)) continue;
      if (!each.is_checked) notice_reset();
      collect(each);
      each.is_checked = false;
      each.merged_from = descriptor;
    }
  }
}

void ProcessCoverage::after_close(int descriptor) {
  if (descriptor == loading_) {
    loading_ = -1;
    add_loaded_files();
  }
  for (auto& [code, units] : files_) {
    for (Unit& each : units) {
      if (each.merged_from != descriptor) continue;
      each.merged_from = -1;
      each.baseline = read(each);
    }
  }
}

Counts ProcessCoverage::read(const Unit& unit) const {
  Counts counts(unit.layout->counter_count);
  std::span<std::uint64_t> rest(counts);
  for (const CoveredFunction& function : unit.layout->functions) {
    for (const CounterArray& each : function.arrays) {
      peek_data(memory_, unit.base + each.address, std::as_writable_bytes(rest.first(each.size)));
      rest = rest.subspan(each.size);
    }
  }
  return counts;
}

// Counters only rise, unless the runtime resets them. One that has fallen is the proof: no process
// repeats all that it has done before, including its start. Clang's runtime resets the file that
// has called it, and gcc's resets all files.
void ProcessCoverage::notice_reset() {
  const auto has_fallen = [this](const Unit& unit) {
    return !unit.baseline.empty() &&
           !std::ranges::equal(read(unit), unit.baseline, std::ranges::greater_equal{});
  };
  bool has_gcc_reset = false;
  for (auto& [code, units] : files_) {
    if (std::ranges::none_of(units, has_fallen)) continue;
    has_gcc_reset = has_gcc_reset || !units.front().layout->is_of_clang;
    for (Unit& each : units) each.baseline.clear();
  }
  for (auto& [code, units] : files_) {
    for (Unit& each : units) {
      each.is_checked = true;
      if (has_gcc_reset && !each.layout->is_of_clang) each.baseline.clear();
    }
  }
}

void ProcessCoverage::collect(Unit& unit) {
  if (unit.merged_from >= 0) return;
  Counts now = read(unit);
  unit.baseline.resize(now.size());
  Counts& sums = sums_->of(unit.layout).counts;
  std::size_t at = 0;
  for (const CoveredFunction& function : unit.layout->functions) {
    for (const CounterArray& array : function.arrays) {
      for (const std::size_t end = at + array.size; at < end; ++at) {
        const bool subtracts = array.kind == CounterArray::arcs && now[at] >= unit.baseline[at];
        sums[at] = array.combine(sums[at], now[at] - (subtracts ? unit.baseline[at] : 0));
      }
    }
  }
  unit.baseline = std::move(now);
}

}  // namespace piccolo::posix
