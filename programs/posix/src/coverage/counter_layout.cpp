#include "coverage/counter_layout.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "coverage/linked_file.hpp"
#include "coverage/traced_calls.hpp"
#include "machine/coverage_marks.hpp"
#include "memory/file_version.hpp"
#include "piccolo/os/coverage.hpp"
#include "piccolo/os/libgcov.hpp"

namespace piccolo::posix {
namespace {

class UnitFinder {
 public:
  UnitFinder(const LinkedFile& file, const CoverageMarks& marks)
      : file_(file), missing_(marks.name_ends.begin(), marks.name_ends.end()) {}

  std::vector<CoveredUnit> find() {
    for (const Extent data : file_.data()) {
      constexpr std::uint64_t step = alignof(os::GccUnit);
      for (std::uint64_t at = (data.begin + step - 1) / step * step; at < data.end; at += step)
        try_gcc_unit(at);
    }
    if (has_missed_units()) {
      for (const std::uint64_t each : file_.constructors()) try_clang_constructor(each);
    }
    return std::move(units_);
  }

  bool has_missed_units() const noexcept { return !missing_.empty(); }

 private:
  bool is_gcda_name(std::uint64_t address) const noexcept {
    return file_.text(address).ends_with(gcda_suffix);
  }

  void add(CoveredUnit unit, std::uint64_t name) {
    for (const CoveredFunction& function : unit.functions) {
      for (const CounterArray& each : function.arrays) {
        if (each.size != 0 && !file_.is_writable(each.address, each.size * sizeof(std::uint64_t)))
          return;
        unit.counter_count += each.size;
      }
    }
    unit.path = file_.text(name);
    missing_.erase(name + unit.path.size());
    if (!unit.functions.empty()) units_.push_back(std::move(unit));
  }

  void try_gcc_unit(std::uint64_t address) {
    const auto head = file_.value<os::GccUnit>(address);
    CoveredUnit unit{{}, head.version, head.stamp, head.checksum};
    const std::uint32_t kind_count = os::counter_kinds_of_gcc(unit.format());
    if (kind_count == 0 || head.next != 0 || !is_gcda_name(head.path)) return;
    std::uint64_t at = address + sizeof head;
    std::vector<std::uint32_t> kinds;
    for (std::uint32_t kind = 0; kind < kind_count; ++kind, at += sizeof at) {
      if (file_.value<std::uint64_t>(at) == 0) continue;
      // The value profiles of -fprofile-generate have lists on the heap.
      if (kind != CounterArray::arcs && kind < CounterArray::first_set) return;
      kinds.push_back(kind);
    }
    const auto count = file_.value<std::uint32_t>(at);
    const auto list = file_.value<std::uint64_t>(at + sizeof at);
    for (std::uint32_t index = 0; index < count; ++index) {
      at = file_.value<std::uint64_t>(list + index * sizeof at);
      const auto found = file_.value<os::GccFunction>(at);
      if (found.unit != address) return;
      unit.functions.push_back({found.id, found.line_checksum, found.graph_checksum});
      at += sizeof found;
      for (const std::uint32_t kind : kinds) {
        const auto array = file_.value<os::GccArray>(std::exchange(at, at + sizeof(os::GccArray)));
        unit.functions.back().arrays.push_back({kind, array.size, array.address});
      }
    }
    add(std::move(unit), head.path);
  }

  // Clang has no tables that survive optimisation. A constructor of each unit registers two
  // functions, of which the first passes the counters to the runtime.
  void try_clang_constructor(std::uint64_t constructor) {
    constexpr std::uint64_t steps_to_register = 64;
    constexpr std::uint64_t steps_to_write = 50'000'000;
    for (const TracedCall& call : trace_calls(file_, constructor, steps_to_register).all) {
      if (call.first == 0 || call.second == 0) continue;
      if (!file_.is_code(call.first) || !file_.is_code(call.second)) continue;
      if (!has_gcda_name(trace_calls(file_, call.first, steps_to_register))) continue;
      const TracedCalls writing = trace_calls(file_, call.first, steps_to_write);
      if (writing.is_complete) add_clang_units(writing.all);
    }
  }

  bool has_gcda_name(const TracedCalls& calls) const noexcept {
    return std::ranges::any_of(calls.all,
                               [this](const TracedCall& each) { return is_gcda_name(each.first); });
  }

  // A file begins with `llvm_gcda_start_file(name, version, stamp)`. Each function then has a call
  // with its id and checksums, and one with the number and address of its counters.
  void add_clang_units(std::span<const TracedCall> calls) {
    const auto word = [](std::uint64_t value) { return static_cast<std::uint32_t>(value); };
    for (std::size_t at = 0; at < calls.size();) {
      const TracedCall& start = calls[at++];
      if (!is_gcda_name(start.first)) continue;
      CoveredUnit unit{{}, word(start.second), word(start.third)};
      unit.is_of_clang = true;
      for (; at + 1 < calls.size() && calls[at + 1].second != 0; at += 2) {
        const auto [id, line_checksum, graph_checksum] = calls[at];
        const CounterArray arcs{CounterArray::arcs, word(calls[at + 1].first),
                                calls[at + 1].second};
        unit.functions.push_back({word(id), word(line_checksum), word(graph_checksum), {arcs}});
      }
      add(std::move(unit), start.first);
    }
  }

  const LinkedFile& file_;
  std::set<std::uint64_t> missing_;  // of `CoverageMarks::name_ends`
  std::vector<CoveredUnit> units_;
};

void warn_of_file(const MappedObject& file, std::string_view why) {
  os::warn_of_lost_coverage(fmt::format("`{}` {}", file.name.path, why));
}

CounterLayout read_counter_layout(const MappedObject& object, int descriptor) {
  const CoverageMarks marks = coverage_marks_of(descriptor);
  if (marks.has_llvm_profile)
    warn_of_file(object, "was built with -fprofile-instr-generate; build it with --coverage");
  const LinkedFile file(descriptor);
  UnitFinder finder(file, marks);
  CounterLayout layout{finder.find(), file.code_shift()};
  if (finder.has_missed_units()) {
    warn_of_file(object,
                 "has counters of an unknown kind; build it with --coverage and without "
                 "-fprofile-generate, with gcc 10 to 16 or with clang");
  }
  return layout;
}

}  // namespace

int CoveredUnit::format() const noexcept { return os::gcc_of_version(version); }

std::shared_ptr<const CounterLayout> counter_layout_of(const MappedObject& file) {
  // Its .gcno files would be on the simulated disk too, so no real tool could use the counts.
  if (file.can_change()) {
    warn_of_file(file, "was written during the simulation; build or copy it before");
    return std::make_shared<const CounterLayout>();
  }
  const os::FileDescriptor descriptor(file.open());
  struct stat status{};
  if (::fstat(descriptor.get(), &status) != 0) {
    warn_of_file(file, "cannot be opened again; raise `ulimit -n`");
    return std::make_shared<const CounterLayout>();
  }
  thread_local std::map<FileVersion, std::shared_ptr<const CounterLayout>> known;
  std::shared_ptr<const CounterLayout>& layout = known[version_of(status)];
  if (layout == nullptr)
    layout = std::make_shared<const CounterLayout>(read_counter_layout(file, descriptor.get()));
  return layout;
}

}  // namespace piccolo::posix
