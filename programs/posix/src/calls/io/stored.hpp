#pragma once

// Transfers between a program and a regular file (`File::is_stored`), which can take time.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "calls/io/buffers.hpp"

namespace piccolo::posix {

// Without an offset, at the position of the file. `flags` are those of pwritev2(2).
Task<SysResult> read_stored(Call call, File* file, GuestBuffers into,
                            std::optional<std::uint64_t> offset);
Task<SysResult> write_stored(Call call, File* file, GuestBuffers from,
                             std::optional<std::uint64_t> offset, int flags);
// The same for bytes of the kernel. Beyond RLIMIT_FSIZE, the caller gets SIGXFSZ.
Task<SysResult> store_bytes(Call call, File* file, std::span<const std::byte> data,
                            std::optional<std::uint64_t> offset, int flags);

// O_DIRECT needs buffers that are aligned to sectors.
bool suits_direct_io(const File& file, const GuestBuffers& buffers) noexcept;
std::uint64_t file_size_limit(const Process& process) noexcept;

}  // namespace piccolo::posix
