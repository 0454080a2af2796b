#include "image/elf_image.hpp"

#include <elf.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <climits>
#include <cstring>
#include <span>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "image/first_stack.hpp"
#include "machine/guard.hpp"

namespace piccolo::posix {
namespace {

struct ElfHeaders {
  Elf64_Ehdr file{};
  std::vector<Elf64_Phdr> segments;
  std::string interpreter;
  Extent addresses{UINT64_MAX, 0};  // whole pages, as the linker chose them
  std::uint64_t alignment = page_bytes;
  bool has_executable_stack = false;
};

template <class T>
bool read_exactly(int descriptor, std::span<T> into, std::uint64_t offset) noexcept {
  const auto bytes = std::as_writable_bytes(into);
  return ::pread(descriptor, bytes.data(), bytes.size(), static_cast<off_t>(offset)) ==
         static_cast<ssize_t>(bytes.size());
}

bool can_load(const Elf64_Phdr& segment) noexcept {
  return segment.p_filesz <= segment.p_memsz && segment.p_vaddr < layout::highest &&
         segment.p_memsz <= layout::highest - segment.p_vaddr &&
         (segment.p_filesz == 0 || (segment.p_vaddr - segment.p_offset) % page_bytes == 0);
}

std::expected<ElfHeaders, std::string_view> read_headers(int descriptor) {
  constexpr std::string_view incomplete = "the file is incomplete";
  ElfHeaders headers;
  const Elf64_Ehdr& file = headers.file;
  const bool has_header = read_exactly(descriptor, std::span(&headers.file, 1), 0);
  if (std::memcmp(file.e_ident, ELFMAG, SELFMAG) != 0) return std::unexpected("not an ELF file");
  if (!has_header) return std::unexpected(incomplete);
  if (file.e_machine != EM_X86_64 || file.e_ident[EI_CLASS] != ELFCLASS64)
    return std::unexpected("not an x86-64 file");
  if ((file.e_type != ET_DYN && file.e_type != ET_EXEC) || file.e_phentsize != sizeof(Elf64_Phdr))
    return std::unexpected("not an executable");
  headers.segments.resize(file.e_phnum);
  if (!read_exactly(descriptor, std::span(headers.segments), file.e_phoff))
    return std::unexpected(incomplete);
  for (const Elf64_Phdr& segment : headers.segments) {
    if (segment.p_type == PT_LOAD) {
      if (!can_load(segment)) return std::unexpected("it has an invalid segment");
      Extent& all = headers.addresses;
      all.begin = std::min(all.begin, segment.p_vaddr / page_bytes * page_bytes);
      all.end = std::max(all.end, whole_pages(segment.p_vaddr + segment.p_memsz));
      if (std::has_single_bit(segment.p_align) && segment.p_align <= layout::gibibyte)
        headers.alignment = std::max(headers.alignment, segment.p_align);
    } else if (segment.p_type == PT_GNU_STACK) {
      headers.has_executable_stack = (segment.p_flags & PF_X) != 0;
    } else if (segment.p_type == PT_INTERP) {
      headers.interpreter.resize(std::min<std::uint64_t>(segment.p_filesz, PATH_MAX));
      if (!read_exactly(descriptor, std::span(headers.interpreter), segment.p_offset))
        return std::unexpected(incomplete);
      headers.interpreter.resize(std::strlen(headers.interpreter.c_str()));
    }
  }
  if (headers.addresses.begin >= headers.addresses.end) return std::unexpected("it has no code");
  return headers;
}

[[noreturn]] void cannot_run(const std::string& path, std::string_view why) {
  throw std::runtime_error(fmt::format("cannot run `{}` in a simulation: {}", path, why));
}

// One ELF file in memory.
class ElfImage {
 public:
  ElfImage(AddressSpace& space, const ProgramFile& file);

  const ElfHeaders& headers() const noexcept { return headers_; }
  std::uint64_t base() const noexcept { return base_; }
  std::uint64_t entry() const noexcept { return base_ + headers_.file.e_entry; }
  std::uint64_t address_of_headers() const noexcept;

 private:
  void map(Extent addresses, const Mapping& mapping, std::uint64_t offset = 0);
  void load(const Elf64_Phdr& segment);

  AddressSpace& space_;
  std::shared_ptr<const MappedObject> object_;
  ElfHeaders headers_;
  std::uint64_t base_ = 0;
};

ElfImage::ElfImage(AddressSpace& space, const ProgramFile& file)
    : space_(space),
      object_(MappedObject::private_file(file.name, file.descriptor, file.host_path)) {
  auto read = read_headers(file.descriptor);
  if (!read) cannot_run(file.name.path, read.error());
  headers_ = std::move(*read);
  const bool is_fixed = headers_.file.e_type == ET_EXEC;
  if (is_fixed) {
    space.claim_low(headers_.addresses);
  } else {
    const std::uint64_t slack = headers_.alignment - page_bytes;
    const std::uint64_t room =
        space.find_room(headers_.addresses.size() + slack, AddressSpace::Room::for_code);
    if (room == 0) cannot_run(file.name.path, "it is too large");
    base_ = (room + slack) / headers_.alignment * headers_.alignment - headers_.addresses.begin;
    // Later files must not get the gaps between its segments.
    map({base_ + headers_.addresses.begin, base_ + headers_.addresses.end}, {});
  }
  for (const Elf64_Phdr& segment : headers_.segments) {
    if (segment.p_type == PT_LOAD) load(segment);
  }
  struct stat status{};
  if (is_fixed && !object_->can_change() && ::fstat(file.descriptor, &status) == 0)
    space.share_low_constants(version_of(status));
}

std::uint64_t ElfImage::address_of_headers() const noexcept {
  const std::uint64_t offset = headers_.file.e_phoff;
  for (const Elf64_Phdr& each : headers_.segments) {
    if (each.p_type == PT_LOAD && offset - each.p_offset < each.p_filesz)
      return base_ + each.p_vaddr + offset - each.p_offset;
  }
  return base_;
}

void ElfImage::map(Extent addresses, const Mapping& mapping, std::uint64_t offset) {
  const std::int64_t mapped = space_.map(addresses, mapping, offset);
  if (mapped < 0)
    cannot_run(object_->name.path, std::generic_category().message(static_cast<int>(-mapped)));
}

void ElfImage::load(const Elf64_Phdr& segment) {
  const int protection = ((segment.p_flags & PF_R) != 0 ? PROT_READ : 0) |
                         ((segment.p_flags & PF_W) != 0 ? PROT_WRITE : 0) |
                         ((segment.p_flags & PF_X) != 0 ? PROT_EXEC : 0);
  const std::uint64_t begin = base_ + segment.p_vaddr;
  const std::uint64_t skipped = begin % page_bytes;
  const std::uint64_t file_end = begin + segment.p_filesz;
  const std::uint64_t end = whole_pages(begin + segment.p_memsz);
  std::uint64_t zeros = begin - skipped;
  if (segment.p_filesz > 0) {
    zeros = whole_pages(file_end);
    map({begin - skipped, zeros}, {protection, object_}, segment.p_offset - skipped);
  }
  if (segment.p_memsz == segment.p_filesz) return;
  // To the end of the page, as Linux does: the dynamic linker uses the rest as its first heap.
  if (zeros > file_end && !copy_to_program(file_end, std::vector<std::byte>(zeros - file_end)))
    cannot_run(object_->name.path, "its data cannot be written");
  if (end > zeros) map({zeros, end}, {protection});
}

// Makes the first call of the linker in its place. Another linker, such as musl's, just runs.
void stop_before_constructors(AddressSpace& space, StartState& start) {
  constexpr std::string_view endbr64 = "\xf3\x0f\x1e\xfa";
  constexpr std::string_view call_with_stack = "\x48\x89\xe7\xe8";  // mov %rsp, %rdi; call
  std::array<char, 12> bytes{};
  if (!copy_from_program(std::as_writable_bytes(std::span(bytes)), start.instruction)) return;
  const std::string_view code(bytes.data(), bytes.size());
  const std::size_t first = code.starts_with(endbr64) ? endbr64.size() : 0;
  if (!code.substr(first).starts_with(call_with_stack)) return;
  std::int32_t distance = 0;
  std::memcpy(&distance, &bytes[first + call_with_stack.size()], sizeof distance);
  const std::uint64_t stub = space.add_call(end_of_linking);
  if (!copy_to_program(start.stack - sizeof stub, std::as_bytes(std::span(&stub, 1)))) return;
  start.after_linking = start.instruction + first + call_with_stack.size() + sizeof distance;
  start.instruction = start.after_linking + static_cast<std::uint64_t>(distance);
}

}  // namespace

std::expected<std::string, std::string_view> interpreter_of(int descriptor) {
  auto headers = read_headers(descriptor);
  if (!headers) return std::unexpected(headers.error());
  return std::move(headers->interpreter);
}

StartState load_program(AddressSpace& space, const StartInfo& info, const ProgramFiles& files) {
  const ElfImage image(space, files.executable);
  const ElfHeaders& headers = image.headers();
  LoadedProgram program{image.address_of_headers(), headers.segments.size(), image.entry(), 0,
                        headers.has_executable_stack};
  StartState start{image.entry()};
  if (!headers.interpreter.empty()) {
    const std::optional<ProgramFile> file = files.open(headers.interpreter);
    if (!file)
      cannot_run(info.path,
                 fmt::format("cannot execute its interpreter `{}`", headers.interpreter));
    const ElfImage interpreter(space, *file);
    program.interpreter_base = interpreter.base();
    start.instruction = interpreter.entry();
  }
  const FirstStack stack = create_first_stack(space, info, program);
  start.stack = stack.pointer;
  start.random_at = stack.random_at;
  start.entry = image.entry();
  if (!headers.interpreter.empty()) stop_before_constructors(space, start);
  return start;
}

}  // namespace piccolo::posix
