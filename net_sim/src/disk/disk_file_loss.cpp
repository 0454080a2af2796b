// What a power loss leaves of a file.

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <ranges>

#include "disk/disk_file.hpp"

namespace piccolo {

struct DiskFile::PageLoss {
  std::uint64_t changes = 0;
  Undoing::Cell cell;
  // Truncations that freed the page decide on its changes up to the order `kept`, and from `lost`
  // on. The data of later writes goes to other blocks, so old and new content never mix.
  std::uint64_t kept = 0;
  std::uint64_t lost = UINT64_MAX;
  Undoing::Limits limits;
  std::uint64_t recent = 0;  // changes that are not written back
  std::size_t torn_at = page_bytes;
  std::uint64_t seen = 0;
  bool can_differ = false;  // a change has replaced other bytes than it has now
};

void DiskFile::lose_power(std::string_view name, Undoing& undoing) {
  if (is_synced()) return;
  note_change();
  PageLosses pages;
  for (const PageChange& each : changes_) {
    PageLoss& page = pages[each.page];
    ++page.changes;
    page.can_differ =
        page.can_differ || std::memcmp(before_.data() + each.position,
                                       pages_[each.page]->data() + each.at, each.bytes) != 0;
  }
  for (auto& [number, page] : pages) page.cell = undoing.next_cell(page.changes);
  Undoing::Cell size_cell = undoing.next_cell_of_size(sizes_.size());
  const std::uint64_t newest = size_;
  const std::uint64_t left = size_left(name, size_cell, undoing);
  find_limits(pages, sizes_.size() - size_cell.undone, undoing);
  size_ = left;
  choose_pages(name, pages, undoing);
  undo_pages(pages, undoing);
  find_holes(pages);
  if (size_ != newest) {
    undoing.lost(size_cell, fmt::format("`{}` has {} bytes instead of {}", name, size_, newest));
    free_reserved_from(size_);
  }
  clear_from(size_);
  given_up_.clear();
  sync();
}

// ---- the size ----

std::uint64_t DiskFile::size_after(std::size_t change) const noexcept {
  return change + 1 < sizes_.size() ? sizes_[change + 1].before : size_;
}

// A write changes the size on the disk only when its data is written back, so the journal can have
// later changes without it.
Undoing::Limits DiskFile::size_limits(const Undoing& undoing) const noexcept {
  Undoing::Limits limits;
  for (const SizeChange& each : sizes_ | std::views::reverse) {
    if (undoing.is_written_back(each.stamp)) break;
    if (!each.is_by_write && each.stamp.order <= undoing.journal_kept) break;
    ++limits.most;
    if (each.stamp.order >= undoing.journal_lost) ++limits.least;
  }
  return limits;
}

// One of the sizes since the last sync, or the end of a page between two of them, when the file
// grew.
std::uint64_t DiskFile::size_left(std::string_view name, Undoing::Cell& cell,
                                  Undoing& undoing) const {
  const Undoing::Limits limits = size_limits(undoing);
  undoing.limit(cell, limits);
  const std::size_t kept = sizes_.size() - cell.undone;
  std::uint64_t size = size_;
  std::uint64_t last_kept = kept > 0 ? sizes_[kept - 1].stamp.order : 0;
  bool is_possible = cell.undone >= limits.least;
  if (cell.undone > 0) {
    const SizeChange& next = sizes_[kept];
    size = next.before;
    const std::uint64_t first = size / page_bytes + 1;
    const std::uint64_t last = (std::max<std::uint64_t>(size_after(kept), 1) - 1) / page_bytes;
    const bool can_stop = next.is_by_write && next.stamp.order < undoing.journal_lost;
    const bool has_ends = first <= last && (can_stop || undoing.is_posix());
    if (const std::uint64_t pages = has_ends ? undoing.pages_written(cell, first, last) : 0) {
      size = pages * page_bytes;
      last_kept = next.stamp.order;
      is_possible = is_possible && can_stop;
    }
  }
  if (cell.undone > limits.most) {
    const bool is_old = undoing.is_written_back(sizes_[sizes_.size() - 1 - limits.most].stamp);
    undoing.posix_only.push_back(
        is_old ? fmt::format("`{}` lost a size that it had for {} s", name, write_back_time.count())
               : fmt::format("`{}` lost a truncation although a later change was kept", name));
  } else if (!is_possible) {
    undoing.posix_only.push_back(
        fmt::format("`{}` has {} bytes although an earlier change was lost", name, size));
  }
  undoing.journal_kept = std::max(undoing.journal_kept, last_kept);
  for (const SizeChange& each : sizes_ | std::views::drop(kept)) {
    undoing.lost_changes.push_back(each.stamp.order);
    if (!each.is_by_write) undoing.journal_lost = std::min(undoing.journal_lost, each.stamp.order);
  }
  return size;
}

// Bytes behind the end are zeros, as the file may grow again.
void DiskFile::clear_from(std::uint64_t size) {
  if (pages_.contains(size / page_bytes))
    std::ranges::fill(std::span(own_page(size / page_bytes)).subspan(size % page_bytes),
                      std::byte{0});
  pages_.erase(pages_.upper_bound(size / page_bytes), pages_.end());
  freed_.erase(freed_.upper_bound(size / page_bytes), freed_.end());
}

// ---- the pages ----

void DiskFile::find_limits(PageLosses& pages, std::size_t kept_sizes,
                           const Undoing& undoing) const {
  for (std::size_t i = 0; i < sizes_.size(); ++i) {
    if (size_after(i) >= sizes_[i].before) continue;
    const std::uint64_t order = sizes_[i].stamp.order;
    const std::uint64_t first_freed = (size_after(i) + page_bytes - 1) / page_bytes;
    for (auto each = pages.lower_bound(first_freed); each != pages.end(); ++each) {
      PageLoss& page = each->second;
      if (i < kept_sizes) page.kept = order;
      if (i >= kept_sizes) page.lost = std::min(page.lost, order);
    }
  }
  for (const PageChange& each : changes_) {
    if (undoing.is_written_back(each.stamp)) continue;
    PageLoss& page = pages[each.page];
    ++page.recent;
    if (each.stamp.order > page.kept) ++page.limits.most;
    if (each.stamp.order >= page.lost) ++page.limits.least;
  }
}

void DiskFile::choose_pages(std::string_view name, PageLosses& pages, Undoing& undoing) const {
  bool lost_old_write = false;
  bool mixes = false;
  for (auto& [number, page] : pages) {
    Undoing::Cell& cell = page.cell;
    const bool is_in_file = number * page_bytes < size_;
    if (undoing.is_chosen() && !(is_in_file && page.can_differ)) continue;
    undoing.limit(cell, page.limits);
    const bool can_tear = cell.undone < (undoing.is_posix() ? page.changes : page.limits.most);
    if (can_tear && undoing.chooses_tears()) {
      std::uint64_t later = 0;
      const auto is_last_kept = [&, wanted = number](const PageChange& each) {
        return each.page == wanted && later++ == cell.undone;
      };
      const PageChange& torn = *std::find_if(changes_.rbegin(), changes_.rend(), is_last_kept);
      page.torn_at = undoing.chosen_tear(torn.at, torn.at + torn.bytes, page_bytes);
      if (page.torn_at < page_bytes) undoing.lost_changes.push_back(torn.stamp.order);
    } else if (can_tear) {
      page.torn_at = undoing.torn_at(cell, page_bytes);
    }
    const std::uint64_t damaged = cell.undone + (page.torn_at < page_bytes ? 1 : 0);
    if (is_in_file) {
      const bool is_impossible = damaged > page.limits.most || cell.undone < page.limits.least;
      if (is_impossible) (damaged > page.recent ? lost_old_write : mixes) = true;
    }
    if (is_in_file && page.torn_at < page_bytes)
      undoing.lost(cell,
                   fmt::format("page {} of `{}` is torn at byte {}", number, name, page.torn_at));
    if (cell.undone == 0) continue;
    undoing.lost(cell, cell.undone == page.changes
                           ? fmt::format("page {} of `{}` kept its old content", number, name)
                           : fmt::format("page {} of `{}` lost its last {} of {} changes", number,
                                         name, cell.undone, page.changes));
  }
  if (lost_old_write) {
    undoing.posix_only.push_back(fmt::format("`{}` lost a write that was more than {} s old", name,
                                             write_back_time.count()));
  }
  if (mixes) undoing.posix_only.push_back(fmt::format("`{}` lost a part of a truncation", name));
}

void DiskFile::undo_pages(PageLosses& pages, Undoing& undoing) {
  for (const PageChange& each : changes_ | std::views::reverse) {
    PageLoss& page = pages[each.page];
    if (page.seen++ < page.cell.undone) {
      undo(each, 0);
      undoing.lost_changes.push_back(each.stamp.order);
    } else if (page.seen == page.cell.undone + 1) {
      undo(each, page.torn_at);
    }
  }
}

void DiskFile::find_holes(const PageLosses& pages) {
  for (const auto& [number, page] : pages) {
    if (*pages_[number] != Page{}) {
      note_data(number);
    } else if (page.cell.undone > 0) {
      freed_.insert(number);
    }
  }
}

void DiskFile::undo(const PageChange& change, std::size_t from) {
  const std::size_t skipped = from > change.at ? from - change.at : 0;
  if (skipped >= change.bytes) return;
  std::memcpy(own_page(change.page).data() + change.at + skipped,
              before_.data() + change.position + skipped, change.bytes - skipped);
}

}  // namespace piccolo
