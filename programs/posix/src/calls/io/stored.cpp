#include "calls/io/stored.hpp"

#include <sys/mman.h>
#include <sys/resource.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <memory>

#include "calls/io/certificates.hpp"
#include "calls/io/open_files.hpp"

namespace piccolo::posix {

bool suits_direct_io(const File& file, const GuestBuffers& buffers) noexcept {
  constexpr std::uint64_t sector = 512;
  return (file.flags & O_DIRECT) == 0 || buffers.is_aligned(sector);
}

std::uint64_t file_size_limit(const Process& process) noexcept {
  return process.identity.limit(RLIMIT_FSIZE);
}

Task<SysResult> read_stored(Call call, File* file, GuestBuffers into,
                            std::optional<std::uint64_t> offset) {
  if (!suits_direct_io(*file, into)) co_return -EINVAL;
  std::size_t size = into.accessible(call.process, PROT_WRITE, into.size());
  if (size == 0 || size > transfer_step) {
    const off_t at = offset ? static_cast<off_t>(*offset) : file->seek(0, SEEK_CUR);
    const auto rest = static_cast<std::size_t>(std::max<off_t>(file_status(*file).st_size - at, 0));
    if (size == 0) co_return rest == 0 ? 0 : -EFAULT;
    size = std::min(size, (rest / page_bytes + 1) * page_bytes);
  }
  const auto buffer = std::make_unique_for_overwrite<std::byte[]>(size);
  const std::span<std::byte> space(buffer.get(), size);
  const SysResult got = co_await file->load(call.process.env, space, offset);
  if (got <= 0) co_return got;
  const std::span<std::byte> data = space.first(static_cast<std::size_t>(got));
  note_read_certificates(call.process.env, *file, data);
  const std::size_t copied = into.scatter(call.process, 0, data);
  co_return copied == 0 ? -EFAULT : static_cast<SysResult>(copied);
}

Task<SysResult> write_stored(Call call, File* file, GuestBuffers from,
                             std::optional<std::uint64_t> offset, int flags) {
  if (!suits_direct_io(*file, from)) co_return -EINVAL;
  const std::size_t size = from.size() <= transfer_step
                               ? from.size()
                               : from.accessible(call.process, PROT_READ, from.size());
  const auto buffer = std::make_unique_for_overwrite<std::byte[]>(size);
  const std::size_t copied = from.gather(call.process, 0, {buffer.get(), size});
  if (copied == 0) co_return -EFAULT;
  const std::span<const std::byte> data(buffer.get(), copied);
  co_return co_await store_bytes(call, file, data, offset, flags);
}

Task<SysResult> store_bytes(Call call, File* file, std::span<const std::byte> data,
                            std::optional<std::uint64_t> offset, int flags) {
  const StoreOptions options{offset, flags & (RWF_APPEND | RWF_DSYNC | RWF_SYNC),
                             file_size_limit(call.process)};
  const SysResult written = co_await file->store(call.process.env, data, options);
  if (written == -EFBIG && options.size_limit != RLIM_INFINITY)
    call.process.send_signal(SIGXFSZ, call.thread.id);
  co_return written;
}

}  // namespace piccolo::posix
