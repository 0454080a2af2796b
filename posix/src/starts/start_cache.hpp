#pragma once

// The saved starts of this thread. Which ones it has never affects a run.

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "starts/saved_start.hpp"

namespace piccolo::posix {

// Everything that a start depends on, apart from the results of its recorded calls.
struct StartKey {
  // For a process that is a fresh copy of this program.
  StartKey(const Process& process, const PreparedProgram& program, const StartWorld& in_world);
  bool operator==(const StartKey&) const = default;

  StartWorld world;
  int place;
  int process_id;
  int last_id;
  SignalSet blocked_signals;
  std::uint64_t host_memory;
  std::string thread_name;
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  LinkInputs link_inputs;
  LinkedFiles linked_files;
};

class StartCache {
 public:
  static StartCache& of_thread();

  // Null if there is none.
  std::shared_ptr<const SavedStart> find(const StartKey& key);
  // Replaces that with the same key, and drops those that were not used for longest.
  void keep(StartKey key, std::shared_ptr<const SavedStart> start);
  // Where the latest start with these arguments was cut, or 0.
  std::size_t likely_modules(const StartInfo& program) const;

 private:
  struct Entry {
    StartKey key;
    std::shared_ptr<const SavedStart> start;
    std::uint64_t bytes;
  };

  std::list<Entry> entries_;  // the last used one first
};

}  // namespace piccolo::posix
