#pragma once

// Logs the file writes that contain a value, their syncs, and what removes the value again.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/net_sim/disk_node.hpp"
#include "trace/follow/step_log.hpp"

namespace piccolo::sim {

class FollowedFiles {
 public:
  explicit FollowedFiles(StepLog& log);

  // As `Observer::storage_used`.
  void used(ProcessId process, std::string_view path, const StorageRequest& request,
            const std::error_code& code);
  // Call it when a fault may have changed the files of the process's host.
  void check_after_fault(ProcessId process);
  bool has_copy(HostId host) const;

 private:
  // The places of the value that one write has added to a file.
  struct Copy {
    ProcessId process = 0;
    std::string path;
    std::string shown_path;
    std::string first_path;        // as shown, before any rename
    std::weak_ptr<DiskNode> node;  // it must not outlive its last use by the run
    std::vector<std::uint64_t> offsets;
    LoggedStep* step = nullptr;
    bool awaits_sync = true;
  };

  void wrote(ProcessId process, std::string_view path, const StorageRequest& request,
             const std::error_code& code);
  std::vector<std::uint64_t> new_offsets(const DiskNodePtr& node, std::uint64_t begin,
                                         std::uint64_t end) const;
  void synced(ProcessId process, std::string_view path, const StorageRequest& request,
              const std::error_code& code, bool is_ignored);
  void renamed(ProcessId process, std::string_view from, std::string_view to);
  bool is_intact(const Copy& copy) const;
  // `how`: "loses it from".
  void drop_missing(ProcessId process, std::string_view how, bool is_by_fault);

  StepLog& log_;
  std::vector<std::string> forms_;  // of the value: its text, and the bytes of a UUID
  std::vector<Copy> copies_;
  std::uint64_t ignored_syncs_ = 0;
};

}  // namespace piccolo::sim
