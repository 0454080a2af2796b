#pragma once

#include <memory>

#include "files/file_pages.hpp"
#include "fs/dentry.hpp"
#include "fs/sync.hpp"

namespace piccolo::posix {

// The pages of a stored regular file. `may_store`: whether `FilePages::allow_stores` succeeds.
OrErrno<std::shared_ptr<FilePages>> map_stored_file(const DentryPtr& file, KnownFailures known,
                                                    bool may_store);

}  // namespace piccolo::posix
