#include "files/reopen.hpp"

#include <memory>

#include "files/pipe.hpp"

namespace piccolo::posix {

std::expected<FilePtr, std::int64_t> reopen(const FilePtr& file, int flags) {
  const auto* const end = dynamic_cast<const PipeEnd*>(file.get());
  if (end == nullptr) return std::unexpected(-ENXIO);
  if ((flags & O_ACCMODE) == O_ACCMODE || (flags & O_DIRECT) != 0) return std::unexpected(-EINVAL);
  return std::make_shared<PipeEnd>(end->pipe(), flags, false);
}

}  // namespace piccolo::posix
