#include "calls/io/buffers.hpp"

#include <algorithm>
#include <cerrno>

namespace piccolo::posix {

std::span<std::byte> scratch_buffer(std::size_t size) {
  thread_local std::vector<std::byte> buffer;
  if (buffer.size() < size) buffer.resize(size);
  return std::span(buffer).first(size);
}

OrErrno<GuestBuffers> GuestBuffers::one(std::uint64_t address, std::uint64_t size) {
  if (!is_user_range(address, size)) return std::unexpected(-EFAULT);
  GuestBuffers buffers;
  buffers.size_ = std::min(size, most_transferred);
  buffers.single_ = {address, buffers.size_};
  return buffers;
}

OrErrno<GuestBuffers> GuestBuffers::from(const Call& call, GuestPtr<const iovec> vectors,
                                         std::uint64_t count) {
  static_assert(sizeof(Range) == sizeof(iovec));
  if (count > UIO_MAXIOV) return std::unexpected(-EINVAL);
  GuestBuffers buffers;
  buffers.is_vector_ = true;
  buffers.several_.resize(count);
  if (!call.process.read(std::as_writable_bytes(std::span(buffers.several_)), vectors.address))
    return std::unexpected(-EFAULT);
  const auto is_negative = [](const Range& each) { return each.size > INT64_MAX; };
  if (std::ranges::any_of(buffers.several_, is_negative)) return std::unexpected(-EINVAL);
  for (Range& each : buffers.several_) {
    if (!is_user_range(each.address, each.size)) return std::unexpected(-EFAULT);
    each.size = std::min(each.size, most_transferred - buffers.size_);
    buffers.size_ += each.size;
  }
  return buffers;
}

bool GuestBuffers::is_aligned(std::uint64_t alignment) const noexcept {
  return std::ranges::all_of(ranges(), [alignment](const Range& each) {
    return each.size == 0 || (each.address | each.size) % alignment == 0;
  });
}

std::size_t GuestBuffers::accessible(const Process& process, int protection,
                                     std::size_t most) const noexcept {
  std::size_t found = 0;
  for (const Range& each : ranges()) {
    const std::size_t wanted = std::min(each.size, most - found);
    if (wanted == 0) continue;
    const std::size_t bytes = process.memory->accessible_bytes(each.address, wanted, protection);
    found += bytes;
    if (bytes < wanted) break;
  }
  return found;
}

template <class Byte, class Copy>
std::size_t GuestBuffers::copy(std::size_t offset, std::span<Byte> bytes, Copy copy_range) const {
  std::size_t copied = 0;
  for (const Range& each : ranges()) {
    const std::size_t skipped = std::min(offset, each.size);
    offset -= skipped;
    std::uint64_t address = each.address + skipped;
    const std::size_t end = copied + std::min(each.size - skipped, bytes.size() - copied);
    if (copy_range(address, bytes.subspan(copied, end - copied))) copied = end;
    while (copied < end) {  // up to the page with the fault
      const std::size_t count = std::min(end - copied, page_bytes - address % page_bytes);
      if (!copy_range(address, bytes.subspan(copied, count))) return copied;
      address += count;
      copied += count;
    }
    if (copied == bytes.size()) break;
  }
  return copied;
}

std::size_t GuestBuffers::gather(Process& process, std::size_t offset,
                                 std::span<std::byte> into) const {
  return copy(offset, into, [&process](std::uint64_t address, std::span<std::byte> part) {
    return process.read(part, address);
  });
}

std::size_t GuestBuffers::scatter(Process& process, std::size_t offset,
                                  std::span<const std::byte> data) const {
  return copy(offset, data, [&process](std::uint64_t address, std::span<const std::byte> part) {
    return process.write(address, part);
  });
}

}  // namespace piccolo::posix
