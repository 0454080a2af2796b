#pragma once

// The scheduler's state for a world: its policy, and the points in code that have breakpoints.
//
// Passes are counted in windows of virtual time. A point keeps its breakpoint from the beginning of
// a window until it has used up its passes, so a count is always exact, and a fault list can name
// it. Which breakpoints are physically in place never affects a run.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "machine/code_points.hpp"
#include "memory/address_space.hpp"
#include "memory/file_version.hpp"
#include "piccolo/net_sim/detail/preemptions.hpp"
#include "scheduler/listed_preemptions.hpp"
#include "scheduler/policy.hpp"

namespace piccolo::posix {

class Scheduler {
 public:
  static constexpr Duration window_length = std::chrono::seconds(1);

  static Scheduler& of(Env& env);
  explicit Scheduler(Env& env);

  // Call it whenever time may have passed. False during the set-up, which has no preemptions.
  bool advance(Env& env);
  Duration now() const noexcept { return now_; }
  Duration window() const noexcept { return window_; }  // its beginning
  bool has_random_left() const noexcept { return random_made < plan.random_max; }
  void count_call() noexcept { credit_ = std::min(credit_ + 1, most_credit_); }

  // ---- points in code ----
  // Without `samples`, it gets only those of listed preemptions. The code at `running` gets
  // them at once, and other code can defer them.
  void set_breakpoints(AddressSpace& memory, bool samples, std::uint64_t running);
  bool has_breakpoints(const AddressSpace& memory, bool samples) const noexcept {
    return version_ != 0 && memory.has_breakpoints(version_for(samples));
  }
  const CodePoints& code_of(const std::shared_ptr<const MappedObject>& file) {
    return *file_of(file).code;
  }
  // As in fault lists.
  const std::string& name_of(const std::shared_ptr<const MappedObject>& file) {
    return file_of(file).name;
  }
  // Whether random preemptions still look at this point.
  bool is_sampled(const std::shared_ptr<const MappedObject>& file, const CodePoint& point);
  // Pays for a pass of a sampled point, which is a thread's `count`th in this window.
  void charge(PointId point, std::uint64_t count);
  // The point has accessed memory that no other thread can write, so it is no longer sampled.
  void drop(PointId point) { dropped_.insert(point); }
  // A program can copy its code while that has breakpoints, as .NET does with its stubs. If the
  // byte at this address is such a copy of a breakpoint, restores it and returns true.
  bool repair_copy(AddressSpace& memory, std::uint64_t address);

  piccolo::detail::Preemptions& plan;
  const SchedulingPolicy policy;
  ListedPreemptions listed;
  std::uint64_t random_made = 0;

 private:
  struct File {
    std::string name;
    std::string path;
    std::shared_ptr<CodePoints> code;
    std::optional<std::vector<CodePoint>> sample = {};
    std::vector<CodePoint> listed = {};  // so far
    std::vector<CodePoint> wanted = {};
    std::uint64_t version = 0;  // of `wanted`
  };

  std::uint64_t version_for(bool samples) const noexcept { return version_ + (samples ? 0 : 1); }
  void begin_window();
  void change_version() noexcept;
  File& file_of(const std::shared_ptr<const MappedObject>& object);
  const std::vector<CodePoint>& sample_of(File& file) const;
  bool is_in_window(const CodePoint& point) const noexcept;
  const std::vector<CodePoint>& points_of(File& file, bool samples);

  const std::uint64_t seed_;
  Duration now_{-1};
  Duration window_{-1};
  bool samples_ = false;  // in the rest of this window
  std::uint64_t version_ =
      0;  // of the wanted points, and 1 more without the samples; 0: there are none
  const std::int64_t most_credit_;
  std::int64_t credit_;                      // in system calls
  std::map<PointId, std::uint64_t> passes_;  // in this window
  std::set<PointId> dropped_;
  std::map<std::weak_ptr<const MappedObject>, std::shared_ptr<File>, std::owner_less<>> files_;
  std::map<std::pair<FileVersion, std::string>, std::shared_ptr<File>> real_files_;
};

}  // namespace piccolo::posix
