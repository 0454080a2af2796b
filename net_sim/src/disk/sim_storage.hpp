#pragma once

// The files of one process, from its start to its end. Each operation takes effect at one moment,
// and what is pending at the same time in an order of the seed's choosing.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "piccolo/core/storage.hpp"

namespace piccolo {

struct ChangeStamp;
class DiskFile;
class Draws;
struct ProcessInstance;
class SimFile;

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

 private:
  friend class SimFile;
  class Work;

  StorageAnswer perform(const StorageRequest& request);
  StorageAnswer perform_on_names(const StorageRequest& request);
  StorageAnswer open(const StorageRequest& request);
  StorageAnswer perform_on(SimFile& file, const StorageRequest& request);
  void sync(DiskFile& file);

  // ---- faults ----
  bool hold_back(Work& work);
  std::error_code error_by_fault(const StorageRequest& request);
  bool misdirected(DiskFile& file, const StorageRequest& request);

  Duration time_of(const StorageRequest& request, Draws& draws) const;
  Draws next_draws() noexcept;
  ChangeStamp stamp();

  ProcessInstance& holder_;
  std::uint64_t draws_;
  std::uint64_t operations_ = 0;
  std::size_t open_files_ = 0;
  std::vector<Work*> stalled_;
};

}  // namespace piccolo
