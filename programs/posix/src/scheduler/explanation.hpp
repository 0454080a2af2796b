#pragma once

// Finds out what a preemption has done: where its thread was, which threads ran meanwhile, and
// which of their memory accesses conflicts with one that the thread then makes. For that, the
// threads are single-stepped for a while. This does not change the run.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "machine/next_instruction.hpp"
#include "process/process.hpp"

namespace piccolo::posix {

class Explanation {
 public:
  // `publish` gets all lines, whenever they change: the run can fail at any moment.
  Explanation(Process& process, const Thread& thread, bool is_in_go,
              std::function<void(std::vector<std::string>)> publish);

  // Call it before any thread of the host continues its code.
  void thread_runs(const Process& process, const Thread& thread);
  // Call it when the preempted thread continues.
  void resume(Process& process);
  bool watches(const Thread& thread) const noexcept;
  // Call it before each instruction of a thread that it watches.
  void note_instruction(Process& process, const Thread& thread,
                        const std::vector<MemoryAccess>& accesses);

 private:
  struct Access {
    int thread = 0;
    std::optional<std::uint64_t> goroutine;
    bool writes = false;
    std::shared_ptr<const MappedObject> file;  // of the instruction; null for generated code
    std::uint64_t offset = 0;                  // in that file, or else the address
  };
  using Word = std::pair<const void*, std::uint64_t>;  // as in `AddressSpace::Place`

  std::optional<std::uint64_t> goroutine_of(const Process& process, const Thread& thread) const;
  void note_conflict(Process& process, const Thread& thread, const MemoryAccess& own,
                     const Access& other);
  void publish() const;

  const int process_;
  const int thread_;
  const std::optional<std::uint64_t> offset_of_goroutine_id_;
  const std::function<void(std::vector<std::string>)> publish_;
  std::string stopped_;
  std::map<int, std::string> others_;  // by thread
  std::vector<std::string> conflict_;
  bool has_resumed_ = false;
  std::uint64_t steps_left_;
  std::map<Word, Access> accesses_;
  std::set<std::uint64_t> conflicts_seen_;  // by the instruction of the preempted thread
};

}  // namespace piccolo::posix
