#pragma once

// Logs the file writes that contain a value, their syncs, and what removes the value again.

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/net_sim/disk_node.hpp"
#include "trace/follow/blind_spots.hpp"
#include "trace/follow/step_log.hpp"

namespace piccolo::sim {

// A text of `Observer::disk_lost` or `disk_damaged`, printable and without its number.
std::string disk_change_text(std::string_view what);

class FollowedFiles {
 public:
  FollowedFiles(StepLog& log, BlindSpots& blind_spots) noexcept
      : log_(log), blind_spots_(blind_spots) {}

  // As in `Observer`. `fault` has done it, and can be null.
  void used(ProcessId process, std::string_view path, const StorageRequest& request,
            const std::error_code& code);
  void disk_changed(ProcessId process, std::string_view what, const RunFault* fault);
  void process_started(ProcessId process);
  void process_ended(ProcessId process, const RunFault* fault);

 private:
  enum class Sync : std::uint8_t { none, failed, ignored, done };
  struct Place {
    std::uint64_t offset = 0;
    std::string bytes;
  };
  // The places of the value that one write has added to a file.
  struct Copy {
    ProcessId process = 0;
    std::string path;
    std::string shown_path;
    std::string first_path;        // as shown, before any rename
    std::weak_ptr<DiskNode> node;  // it must not outlive its last use by the run
    std::vector<Place> places;
    std::string_view encoding = {};
    LoggedStep* step = nullptr;
    Sync sync = Sync::none;
    bool awaits_sync = true;
    std::string earlier_path = {};  // before its last rename
    std::string renamed_name = {};  // the old name of what was renamed: the file, or a directory
  };
  // A copy that the disk has just lost. One of the changes that it reports next tells why.
  struct Loss {
    Copy copy;
    LoggedStep* step = nullptr;
    bool is_of_name = false;  // the path leads to no file, or to another one
  };

  void wrote(ProcessId process, std::string_view path, const StorageRequest& request);
  void add_stray_write(ProcessId process, std::string_view shown_path, bool has_name);
  void failed(ProcessId process, std::string_view path, const StorageRequest& request,
              const std::error_code& code);
  // Also sets its encoding.
  void find_new_places(Copy& copy, std::uint64_t begin, std::uint64_t end) const;
  void synced(ProcessId process, std::string_view path, const StorageRequest& request,
              const std::error_code& code, bool is_ignored);
  void renamed(ProcessId process, std::string_view from, std::string_view to);
  void show_fault(ProcessId process, FaultKind kind, StepRank rank);
  // Without a path: in any file.
  bool has_copy(HostId host, std::string_view path = {}) const;
  bool is_intact(const Copy& copy, std::string_view path) const;
  // Removes the copies of the host that are no longer intact, and returns one for each file.
  std::vector<Copy> take_missing(ProcessId process);
  // `how`: "removes the copy in".
  void drop_missing(ProcessId process, std::string_view how);
  void find_losses(ProcessId process, const RunFault* fault);
  void find_returns(ProcessId process, const RunFault& fault);
  static std::string reason_for(const Loss& loss, std::string_view what, const RunFault* fault);

  StepLog& log_;
  BlindSpots& blind_spots_;
  std::vector<Copy> copies_;
  std::vector<Copy> removed_;  // by their programs
  std::vector<Loss> losses_;
  std::pair<ProcessId, std::uint64_t> losses_of_;  // the process, and the count of trace events
  std::set<std::pair<HostId, std::string>> failed_files_;
  std::uint64_t ignored_syncs_ = 0;
};

}  // namespace piccolo::sim
