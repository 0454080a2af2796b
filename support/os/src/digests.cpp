#include "piccolo/os/digests.hpp"

#include <elf.h>
#include <fcntl.h>
#include <link.h>
#include <sys/auxv.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <map>
#include <memory>
#include <system_error>

#include "piccolo/core/checksum.hpp"
#include "piccolo/core/random.hpp"
#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::os {
namespace {

// The checksum of each block is the seed of the next.
constexpr std::size_t digest_block_bytes = std::size_t{1} << 20U;

std::optional<std::uint64_t> read_digest(int descriptor) try {
  using Block = std::array<char, digest_block_bytes>;
  const auto block = std::make_unique_for_overwrite<Block>();
  std::uint64_t sum = 0;
  for (std::uint64_t at = 0;; at += digest_block_bytes) {
    const std::size_t size = read_at(descriptor, at, *block);
    if (size > 0) sum = checksum(std::as_bytes(std::span(block->data(), size)), sum);
    if (size < digest_block_bytes) return sum;
  }
} catch (const std::system_error&) {
  return std::nullopt;
}

// The linker computes it from all of its output. Empty if the object has none.
std::span<const std::byte> build_id_of(const dl_phdr_info& object) noexcept {
  for (const ElfW(Phdr) & segment : std::span(object.dlpi_phdr, object.dlpi_phnum)) {
    if (segment.p_type != PT_NOTE) continue;
    const std::span notes(std::bit_cast<const std::byte*>(object.dlpi_addr + segment.p_vaddr),
                          segment.p_memsz);
    const std::size_t step = std::max<std::size_t>(segment.p_align, 4);
    const auto aligned = [step](std::size_t at) { return (at + step - 1) / step * step; };
    ElfW(Nhdr) note{};
    for (std::size_t at = 0; at + sizeof note <= notes.size();) {
      std::memcpy(&note, &notes[at], sizeof note);
      const std::size_t value = aligned(at + sizeof note + note.n_namesz);
      if (value + note.n_descsz > notes.size()) break;
      if (note.n_type == NT_GNU_BUILD_ID && note.n_namesz == sizeof ELF_NOTE_GNU &&
          std::memcmp(&notes[at + sizeof note], ELF_NOTE_GNU, sizeof ELF_NOTE_GNU) == 0)
        return notes.subspan(value, note.n_descsz);
      at = aligned(value + note.n_descsz);
    }
  }
  return {};
}

int add_to_build_digest(dl_phdr_info* object, std::size_t /*size*/, void* digest) {
  auto& sum = *static_cast<std::uint64_t*>(digest);
  if (object->dlpi_addr != 0 && object->dlpi_addr == ::getauxval(AT_SYSINFO_EHDR))
    return 0;  // a part of the kernel
  if (const std::span<const std::byte> id = build_id_of(*object); !id.empty()) {
    sum = checksum(id, sum);
    return 0;
  }
  const std::string file = object->dlpi_name[0] == '\0' ? "/proc/self/exe" : object->dlpi_name;
  // If the build is unknown, this process must not share its entries.
  std::uint64_t random = 0;
  std::memcpy(&random, std::bit_cast<const void*>(::getauxval(AT_RANDOM)), sizeof random);
  sum = mix(sum, digest_of_file(file).value_or(random));
  return 0;
}

}  // namespace

std::optional<std::uint64_t> digest_of_file(int descriptor) {
  constexpr off_t remembered_bytes_min = off_t{64} << 10U;
  struct stat file{};
  if (::fstat(descriptor, &file) != 0 || !S_ISREG(file.st_mode)) return std::nullopt;
  if (file.st_size < remembered_bytes_min || file.st_nlink == 0) return read_digest(descriptor);
  using Status = std::array<std::int64_t, 5>;
  thread_local std::map<Status, std::optional<std::uint64_t>> known;
  std::optional<std::uint64_t>& digest =
      known[{static_cast<std::int64_t>(file.st_dev), static_cast<std::int64_t>(file.st_ino),
             file.st_size, file.st_ctim.tv_sec, file.st_ctim.tv_nsec}];
  if (!digest) digest = read_digest(descriptor);
  return digest;
}

std::optional<std::uint64_t> digest_of_file(const std::string& path) {
  // Opening a device or a pipe can have an effect.
  if (struct stat file{}; ::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode))
    return std::nullopt;
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  return file.valid() ? digest_of_file(file.get()) : std::nullopt;
}

std::uint64_t digest_of_content(std::span<const std::byte> content) noexcept {
  std::uint64_t sum = 0;
  for (std::size_t at = 0; at < content.size(); at += digest_block_bytes)
    sum = checksum(content.subspan(at, std::min(digest_block_bytes, content.size() - at)), sum);
  return sum;
}

std::uint64_t build_digest() {
  static const std::uint64_t digest = [] {
    std::uint64_t sum = 0;
    ::dl_iterate_phdr(&add_to_build_digest, &sum);
    return sum;
  }();
  return digest;
}

}  // namespace piccolo::os
