#pragma once

// Collects the coverage counters of one address space, however its processes end. It only reads
// their memory, so no run can tell that it is there.
//
// The program's own runtime still works on the simulated disk, and changes the counters in two
// ways. When it writes a .gcda file, it first adds the file's counts to those in memory. And it
// resets the counters after `fork` and after a failed `exec`. So this class keeps a baseline of the
// values that it must not count (again), and collects the difference.

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "coverage/counter_layout.hpp"
#include "memory/address_space.hpp"

namespace piccolo::posix {

class ProcessCoverage {
 public:
  // The memory must outlive this object.
  explicit ProcessCoverage(const AddressSpace& memory);
  // For the memory of a fork. What it has inherited belongs to the parent.
  ProcessCoverage(const AddressSpace& memory, const ProcessCoverage& parent);
  // Collects the rest. The last of these objects on a thread writes the real .gcda files.
  ~ProcessCoverage();
  ProcessCoverage(const ProcessCoverage&) = delete;
  ProcessCoverage& operator=(const ProcessCoverage&) = delete;

  // Adds the mapped files that are new. They must be completely loaded.
  void add_loaded_files();
  // The program has mapped code from this descriptor. The rest of the file follows before `close`.
  void note_loading(int descriptor) noexcept { loading_ = descriptor; }
  void before_unmap(Extent addresses);
  void after_open(std::string_view path, int descriptor);
  void after_close(int descriptor);

 private:
  class Sums;

  struct Unit {
    std::shared_ptr<const CoveredUnit> layout;
    std::uint64_t base = 0;   // of its executable or library
    Counts baseline = {};     // empty: zeros
    int merged_from = -1;     // the descriptor of its .gcda file, while the runtime has that open
    bool is_checked = false;  // for a reset, since the runtime last opened the file
  };

  Counts read(const Unit& unit) const;
  void notice_reset();
  void collect(Unit& unit);

  const AddressSpace& memory_;
  std::shared_ptr<Sums> sums_;
  std::map<std::uint64_t, std::vector<Unit>> files_;  // by an address of their code
  int loading_ = -1;
};

}  // namespace piccolo::posix
