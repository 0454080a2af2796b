#include "scheduler/scheduler.hpp"

#include <sys/mman.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>

#include "machine/debug_hooks.hpp"
#include "machine/guard.hpp"
#include "machine/shortcuts.hpp"
#include "memory/machine_limits.hpp"
#include "piccolo/os/disk_cache.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "scheduler/chosen_points.hpp"

namespace piccolo::posix {
namespace {

using piccolo::detail::Preemptions;

// One word of a fault's line.
std::string name_in_faults(std::string_view path) {
  std::string name(path.substr(path.rfind('/') + 1));
  std::ranges::replace_if(
      name, [](char each) { return each <= ' ' || each == '"' || each > '~'; }, '_');
  return name;
}

std::shared_ptr<CodePoints> code_of_real_file(int descriptor, const FileVersion& version) {
  thread_local std::map<FileVersion, std::shared_ptr<CodePoints>> known;
  std::shared_ptr<CodePoints>& code = known[version];
  if (code == nullptr || !os::are_caches_on()) {
    code = std::make_shared<CodePoints>(descriptor);
  } else {
    ++shortcuts.known_code_points;
  }
  return code;
}

}  // namespace

Scheduler& Scheduler::of(Env& env) {
  std::shared_ptr<void>& state = Preemptions::of(env).scheduler;
  if (state == nullptr) state = std::make_shared<Scheduler>(env);
  return *static_cast<Scheduler*>(state.get());
}

Scheduler::Scheduler(Env& env)
    : plan(Preemptions::of(env)),
      policy(Preemptions::seed_of(env), plan),
      listed(plan.listed),
      seed_(Preemptions::seed_of(env)),
      most_credit_(policy.passes * policy.calls_per_pass),
      credit_(most_credit_) {}

bool Scheduler::advance(Env& env) {
  const std::optional<Duration> now = Preemptions::now(env);
  if (!now || std::exchange(now_, *now) == *now) return now.has_value();
  if (listed.advance(now_)) change_version();
  if (window_.count() < 0 || now_ - window_ >= window_length) begin_window();
  return true;
}

// Setting the breakpoints is only worth it with credit for many passes.
void Scheduler::begin_window() {
  constexpr std::int64_t least_passes = 512;
  window_ = now_ - now_ % window_length;
  const bool has_points = policy.at_atomics || policy.at_accesses;
  const bool samples =
      has_points && has_random_left() && credit_ >= least_passes * policy.calls_per_pass;
  if (std::exchange(samples_, samples) != samples || !passes_.empty() ||
      (samples && policy.at_accesses))
    change_version();
  passes_.clear();
}

// Versions are unique in this thread, because code outlives a world.
void Scheduler::change_version() noexcept {
  thread_local std::uint64_t last = 0;
  version_ = samples_ || listed.has_code_points() ? (last += 2) : 0;
}

void Scheduler::set_breakpoints(AddressSpace& memory, bool samples, std::uint64_t running) {
  if (version_ == 0) return memory.clear_breakpoints();
  const auto wanted = [&](const auto& object) -> const std::vector<CodePoint>& {
    return points_of(file_of(object), samples);
  };
  // An explanation or a debugger would see the fault at deferred code.
  const bool defers = plan.listed.empty() && debug_hooks == nullptr;
  memory.set_breakpoints(version_for(samples), wanted,
                         defers ? Extent{running, running + 1} : Extent{0, layout::highest});
}

Scheduler::File& Scheduler::file_of(const std::shared_ptr<const MappedObject>& object) {
  if (const auto found = files_.find(object); found != files_.end()) return *found->second;
  std::erase_if(files_, [](const auto& each) { return each.first.expired(); });
  const os::FileDescriptor descriptor(object->open());
  if (!descriptor.valid()) note_if_out_of_descriptors();
  const std::string name = name_in_faults(object->name.path);
  struct stat status{};
  if (object->can_change() || ::fstat(descriptor.get(), &status) != 0)
    return *(files_[object] = std::make_shared<File>(
                 File{name, object->name.path, std::make_shared<CodePoints>(descriptor.get())}));
  std::shared_ptr<File>& file = real_files_[{version_of(status), object->name.path}];
  if (file == nullptr)
    file = std::make_shared<File>(
        File{name, object->name.path, code_of_real_file(descriptor.get(), version_of(status))});
  return *(files_[object] = file);
}

const std::vector<CodePoint>& Scheduler::sample_of(File& file) const {
  if (!file.sample) file.sample = choose_points(*file.code, file.path, policy, seed_);
  return *file.sample;
}

// A pass costs a signal, so it is cheaper to preempt often at few points than rarely at all.
bool Scheduler::is_in_window(const CodePoint& point) const noexcept {
  if (point.synchronises && policy.at_atomics) return true;
  const auto window = static_cast<std::uint64_t>(window_.count());
  return scale_to(mix(seed_ + window, point.key), policy.point_rarity) == 0;
}

const std::vector<CodePoint>& Scheduler::points_of(File& file, bool samples) {
  const std::uint64_t version = version_for(samples);
  if (std::exchange(file.version, version) == version) return file.wanted;
  file.wanted.clear();
  if (samples && samples_) {
    const PointId first = PointId::in_file(file.name, 0);
    auto dropped = dropped_.lower_bound(first);
    for (const CodePoint& each : sample_of(file)) {
      if (!is_in_window(each)) continue;
      const PointId point{first.name, each.offset};
      while (dropped != dropped_.end() && *dropped < point) ++dropped;
      if (dropped == dropped_.end() || *dropped != point) file.wanted.push_back(each);
    }
  }
  const std::vector<std::uint64_t> offsets = listed.offsets_in(file.name);
  if (offsets.empty()) return file.wanted;
  for (const std::uint64_t offset : offsets) {
    const std::optional<CodePoint> point = file.code->at(offset);
    if (!point) continue;
    file.wanted.push_back(*point);
    file.listed.push_back(*point);
  }
  sort_points(file.listed);
  sort_points(file.wanted);
  return file.wanted;
}

bool Scheduler::is_sampled(const std::shared_ptr<const MappedObject>& object,
                           const CodePoint& point) {
  if (!samples_ || !is_in_window(point)) return false;
  File& file = file_of(object);
  const PointId id = PointId::in_file(file.name, point.offset);
  const auto passes = passes_.find(id);
  if (dropped_.contains(id) || (passes != passes_.end() && passes->second == UINT64_MAX))
    return false;
  return std::ranges::binary_search(sample_of(file), point.offset, {}, &CodePoint::offset);
}

bool Scheduler::repair_copy(AddressSpace& memory, std::uint64_t address) {
  constexpr std::size_t reach = 32;
  std::array<std::byte, 2 * reach + 1> copy{};
  for (std::size_t i = 0; i < copy.size(); ++i) {
    if (memory.accessible_bytes(address - reach + i, 1, PROT_READ) == 1)
      static_cast<void>(copy_from_program(std::span(copy).subspan(i, 1), address - reach + i));
  }
  if (copy[reach] != breakpoint_opcode) return false;
  std::pair<std::size_t, std::byte> best{};
  for (const auto& [object, file] : files_) {
    const auto compare = [&best, &copy, &code = *file->code](const std::vector<CodePoint>& points) {
      for (const CodePoint& each : points)
        best = std::max(best, {code.common_bytes(each, copy), each.first_byte});
    };
    if (file->sample) compare(*file->sample);
    compare(file->listed);
  }
  constexpr std::size_t least_common_bytes = 6;
  return best.first >= least_common_bytes && memory.overwrite_code(address, best.second);
}

void Scheduler::charge(PointId point, std::uint64_t count) {
  constexpr std::uint64_t threads_per_point = 4;
  std::uint64_t& passes = passes_[point];
  if (++passes >= threads_per_point * policy.passes_per_point || count >= policy.passes_per_point)
    passes = UINT64_MAX;
  credit_ -= policy.calls_per_pass;
  if (credit_ > 0) return;
  samples_ = false;
  change_version();
}

}  // namespace piccolo::posix
