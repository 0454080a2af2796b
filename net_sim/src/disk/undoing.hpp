#pragma once

// What a power loss takes back. A disk consists of cells: each page of a file, the size of a file,
// and the names. A cell loses some of its latest changes.
//
// POSIX lets each cell lose any number of them, and that number is drawn for both file systems.
// ext4 and XFS allow fewer outcomes: they write everything back after some time, and their journal
// keeps names and sizes in order. So the two give the same run until POSIX draws an outcome that
// the others cannot leave. A systematic test chooses among the same outcomes instead.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/random.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/net_sim/crash_states.hpp"
#include "piccolo/net_sim/options.hpp"

namespace piccolo {

// vm.dirty_expire_centisecs plus vm.dirty_writeback_centisecs.
inline constexpr std::chrono::seconds write_back_time{35};

// When a change was made.
struct ChangeStamp {
  std::uint64_t order = 0;  // among all changes of the disk, from 1
  TimePoint written_back;   // by then at the latest, on ext4 and XFS
};

class Undoing {
 public:
  struct Cell {
    std::uint64_t number = 0;  // see `PowerLoss::may_undo`
    std::uint64_t undone = 0;  // how many of its latest changes
    Draws draws{0};
    std::uint64_t changes = 0;
  };
  // How many of the latest changes of a cell ext4 and XFS can undo.
  struct Limits {
    std::uint64_t least = 0;
    std::uint64_t most = 0;
  };

  // `tears`: a page can be left between two of its changes. `may_undo`: see `PowerLoss`. The disk
  // has worked until `worked_until`.
  Undoing(const Random& random, bool tears, std::uint64_t may_undo, FileSystem file_system,
          TimePoint worked_until)
      : random_(random),
        choice_(static_cast<Choice>(random.stream("all").below(4))),
        tears_(tears),
        may_undo_(may_undo),
        file_system_(file_system),
        worked_until_(worked_until) {}

  // `choose` must outlive it.
  Undoing(const ChooseLoss& choose, bool tears, FileSystem file_system, TimePoint worked_until)
      : Undoing(Random(0), tears, 0, file_system, worked_until) {
    choose_ = &choose;
  }

  bool is_chosen() const noexcept { return choose_ != nullptr; }
  void choose_all(bool keeps_names, bool keeps_sizes) noexcept {
    choice_ = Choice::all;
    keeps_names_ = keeps_names;
    keeps_sizes_ = keeps_sizes;
    loses_whole_growth_ = true;
  }
  // Whether the following cells only lose what the file system's order of changes requires.
  void spare(bool is_spared) noexcept { is_spared_ = is_spared; }
  // The next cell, with the loss that POSIX allows.
  Cell next_cell(std::uint64_t changes) noexcept {
    const std::uint64_t number = cells_++ % 64;
    Cell cell{number, 0, random_.stream("cell", cells_), changes};
    const std::uint64_t drawn = cell.draws.below(changes + 1);
    if (choice_ != Choice::none && may_change(cell))
      cell.undone = choice_ == Choice::all ? changes : drawn;
    return cell;
  }
  Cell next_cell_of_names(std::uint64_t changes) noexcept {
    return next_unless(keeps_names_, changes);
  }
  Cell next_cell_of_size(std::uint64_t changes) noexcept {
    return next_unless(keeps_sizes_, changes);
  }
  bool is_posix() const noexcept { return file_system_ == FileSystem::posix; }
  // Brings the loss within the limits, unless the file system is POSIX.
  void limit(Cell& cell, const Limits& limits) const {
    if (is_chosen()) {
      const Limits all = is_posix() ? Limits{0, cell.changes} : limits;
      cell.undone = all.least + (all.most > all.least ? (*choose_)(all.most - all.least + 1) : 0);
      return;
    }
    if (is_posix()) return;
    cell.undone = std::max(cell.undone, limits.least);
    if (cell.undone <= limits.most) return;
    cell.undone = choice_ == Choice::all
                      ? limits.most
                      : limits.least + cell.undone % (limits.most - limits.least + 1);
  }
  // How many pages a file has whose last growth was written in part; 0 if nothing of it was.
  std::uint64_t pages_written(Cell& cell, std::uint64_t first, std::uint64_t last) const {
    if (loses_whole_growth_) return 0;
    if (!is_chosen()) return cell.draws.chance(1, 2) ? 0 : cell.draws.between(first, last);
    const std::uint64_t chosen = (*choose_)(last - first + 2);
    return chosen == 0 ? 0 : first + chosen - 1;
  }
  bool is_written_back(const ChangeStamp& change) const noexcept {
    return change.written_back <= worked_until_;
  }
  // The byte of a page from which on a further change is undone, too; `page_bytes` if none is.
  std::size_t torn_at(Cell& cell, std::size_t page_bytes) noexcept {
    if (!tears_ || !may_change(cell)) return page_bytes;
    ++torn;
    return sector * cell.draws.between(1, page_bytes / sector - 1);
  }
  // Likewise, as a choice among the ends of sectors within the change from `begin` to `end`.
  bool chooses_tears() const noexcept { return tears_ && is_chosen(); }
  std::size_t chosen_tear(std::size_t begin, std::size_t end, std::size_t page_bytes) const {
    const std::size_t ends = (end - 1) / sector - begin / sector;
    const std::uint64_t chosen = ends > 0 ? (*choose_)(ends + 1) : 0;
    return chosen == 0 ? page_bytes : (begin / sector + chosen) * sector;
  }

  void lost(const Cell& cell, std::string_view what) {
    losses.push_back(is_chosen() ? std::string(what) : fmt::format("{} (#{})", what, cell.number));
  }

  // The journal has the changes of names and the truncations up to the order `journal_kept`, and no
  // change of a name or a size from `journal_lost` on. Each cell narrows the gap between the two.
  std::uint64_t journal_kept = 0;
  std::uint64_t journal_lost = UINT64_MAX;

  std::vector<std::string> losses;      // one line each, for people
  std::vector<std::string> posix_only;  // likewise: see `World::posix_only_losses`
  std::uint64_t torn = 0;
  std::vector<std::uint64_t> lost_changes;  // their orders

 private:
  static constexpr std::size_t sector = 512;  // disks write them one by one

  // Often all or nothing: a program that had just synced, or one that never does.
  enum class Choice : std::uint8_t { none, all, some, also_some };

  Cell next_unless(bool is_kept, std::uint64_t changes) noexcept {
    Cell cell = next_cell(changes);
    if (is_kept) cell.undone = 0;
    return cell;
  }
  bool may_change(const Cell& cell) const noexcept {
    return !is_spared_ && (may_undo_ >> cell.number & 1U) != 0;
  }

  const Random random_;
  Choice choice_;
  bool tears_;
  bool is_spared_ = false;
  bool keeps_names_ = false;
  bool keeps_sizes_ = false;
  bool loses_whole_growth_ = false;
  std::uint64_t may_undo_;
  FileSystem file_system_;
  TimePoint worked_until_;
  std::uint64_t cells_ = 0;
  const ChooseLoss* choose_ = nullptr;
};

}  // namespace piccolo
