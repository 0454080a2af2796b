#pragma once

// The files of one process, from its start to its end. Each operation takes effect at one moment,
// and what is pending at the same time in an order of the seed's choosing.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <system_error>
#include <vector>

#include "piccolo/core/storage.hpp"

namespace piccolo {

struct ChangeStamp;
class DiskFile;
class Draws;
struct ProcessInstance;
class SimFile;
class Timer;

class SimStorage final : public Storage {
 public:
  // `draws` is the key of all that is drawn for its operations.
  SimStorage(ProcessInstance& holder, std::uint64_t draws) noexcept
      : holder_(holder), draws_(draws) {}
  SimStorage(const SimStorage&) = delete;
  SimStorage& operator=(const SimStorage&) = delete;

  void reseed(std::uint64_t draws) noexcept { draws_ = draws; }
  std::size_t open_files() const noexcept { return open_files_; }

  // The disk has stalled, and works again.
  void resume();

  void start(StorageJob& job) override;
  void forget(StorageJob& job) noexcept override;

  // ---- the life of an operation, also for `HostDisk` ----
  // `work` fires when its time is over.
  void begin(Timer& work, const StorageRequest& request, std::uint64_t unsynced_bytes);
  // True if the disk is stalled; then `work` fires again later.
  bool hold_back(Timer& work, std::string_view path);
  // The operation was canceled, or the process is ending. Returns whether it takes effect all the
  // same, and then leaves in the request the part of the data that is written.
  bool interrupt(Timer& work, StorageRequest& request) noexcept;
  // Tells the trace and the observers. `is_by_name`: it is not on an open file.
  void record(const StorageRequest& request, std::string_view path, bool is_by_name,
              const std::error_code& error, std::uint64_t bytes_read);
  // True if a fault has written the data to another place.
  bool misdirected(DiskFile& file, std::uint64_t offset, std::span<const std::byte> data);

 private:
  friend class SimFile;
  class Work;

  void let_overtake(Work& earlier, const StorageRequest& later);
  StorageAnswer perform(const StorageRequest& request);
  StorageAnswer perform_on_names(const StorageRequest& request);
  StorageAnswer open(const StorageRequest& request);
  StorageAnswer perform_on(SimFile& file, const StorageRequest& request);
  void sync(DiskFile& file);

  std::error_code error_by_fault(const StorageRequest& request);
  Draws next_draws() noexcept;
  ChangeStamp stamp();

  ProcessInstance& holder_;
  std::uint64_t draws_;
  std::uint64_t operations_ = 0;
  std::size_t open_files_ = 0;
  std::vector<Timer*> stalled_;
  Work* last_change_ = nullptr;  // the latest change of a file or name, while it is pending
};

}  // namespace piccolo
