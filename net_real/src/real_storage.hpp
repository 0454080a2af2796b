#pragma once

// The files of a world's folder, as one loop sees them. Reads of cached data are answered at once;
// everything else is done by the folder's threads, so the loop never waits for a disk.
//
// A canceled operation may still be running on a thread. So threads only work on copies: of paths,
// of the data to write, and of the data read. Changes of one file are ordered, and so are changes
// of names, but changes of different files run in parallel.

#include "boost_asio.hpp"
#include "data_folder.hpp"
#include "piccolo/core/storage.hpp"

namespace piccolo::real {

class RealStorage final : public Storage {
 public:
  // `folder` is null where the world has none.
  RealStorage(boost::asio::io_context& io, DataFolder* folder) noexcept
      : io_(io), folder_(folder) {}

  void start(StorageJob& job) override;
  void forget(StorageJob& job) noexcept override;

 private:
  boost::asio::io_context& io_;
  DataFolder* folder_;
};

}  // namespace piccolo::real
