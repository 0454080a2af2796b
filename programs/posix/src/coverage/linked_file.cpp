#include "coverage/linked_file.hpp"

#include <gelf.h>

#include <algorithm>
#include <memory>

namespace piccolo::posix {

LinkedFile::LinkedFile(int file) {
  elf_version(EV_CURRENT);
  const std::unique_ptr<Elf, decltype(&elf_end)> elf(elf_begin(file, ELF_C_READ_MMAP, nullptr),
                                                     &elf_end);
  std::size_t size = 0;
  const char* const raw = elf_rawfile(elf.get(), &size);
  if (raw == nullptr) return;
  const std::string_view whole(raw, size);
  GElf_Phdr segment{};
  for (int index = 0; gelf_getphdr(elf.get(), index, &segment) != nullptr; ++index) {
    if (segment.p_type == PT_LOAD && segment.p_offset <= size)
      segments_.push_back({segment, std::string(whole.substr(segment.p_offset, segment.p_filesz))});
  }
  for (Elf_Scn* section = elf_nextscn(elf.get(), nullptr); section != nullptr;
       section = elf_nextscn(elf.get(), section)) {
    GElf_Shdr header{};
    if (gelf_getshdr(section, &header) == nullptr || (header.sh_flags & SHF_ALLOC) == 0) continue;
    const Extent addresses{header.sh_addr,
                           header.sh_addr + from(header.sh_addr).substr(0, header.sh_size).size()};
    if (header.sh_type == SHT_RELA) relocate(addresses);
    if (header.sh_type == SHT_INIT_ARRAY) constructors_ = addresses;
  }
}

// Packed relocations (RELR) have their values in place. A pointer to a symbol only has to differ
// from null.
void LinkedFile::relocate(Extent table) {
  for (std::uint64_t at = table.begin; at < table.end; at += sizeof(Elf64_Rela)) {
    const auto entry = value<Elf64_Rela>(at);
    const std::uint64_t type = ELF64_R_TYPE(entry.r_info);
    if (type != R_X86_64_RELATIVE && type != R_X86_64_64) continue;
    const std::int64_t pointer = type == R_X86_64_RELATIVE ? entry.r_addend : -1;
    for (auto& [header, content] : segments_) {
      const std::uint64_t offset = entry.r_offset - header.p_vaddr;
      if (offset < content.size() && content.size() - offset >= sizeof pointer)
        std::memcpy(&content[offset], &pointer, sizeof pointer);
    }
  }
}

const LinkedFile::Segment* LinkedFile::segment_at(std::uint64_t address) const noexcept {
  const auto found = std::ranges::find_if(segments_, [address](const Segment& each) {
    return address - each.header.p_vaddr < each.header.p_memsz;
  });
  return found == segments_.end() ? nullptr : &*found;
}

std::string_view LinkedFile::from(std::uint64_t address) const noexcept {
  const Segment* const segment = segment_at(address);
  if (segment == nullptr) return {};
  std::string_view rest = segment->content;
  rest.remove_prefix(std::min<std::size_t>(address - segment->header.p_vaddr, rest.size()));
  return rest;
}

std::string_view LinkedFile::text(std::uint64_t address) const noexcept {
  const std::string_view rest = from(address);
  return {rest.data(), std::min(rest.find('\0'), rest.size())};
}

bool LinkedFile::is_writable(std::uint64_t address, std::uint64_t size) const noexcept {
  const Segment* const segment = segment_at(address);
  return segment != nullptr && (segment->header.p_flags & PF_W) != 0 &&
         size <= segment->header.p_vaddr + segment->header.p_memsz - address;
}

bool LinkedFile::is_code(std::uint64_t address) const noexcept {
  const Segment* const segment = segment_at(address);
  return segment != nullptr && (segment->header.p_flags & PF_X) != 0;
}

std::vector<Extent> LinkedFile::data() const {
  std::vector<Extent> all;
  for (const auto& [header, content] : segments_) {
    if ((header.p_flags & PF_W) != 0)
      all.push_back({header.p_vaddr, header.p_vaddr + content.size()});
  }
  return all;
}

std::vector<std::uint64_t> LinkedFile::constructors() const {
  std::vector<std::uint64_t> all;
  for (std::uint64_t at = constructors_.begin; at < constructors_.end; at += sizeof at)
    all.push_back(value<std::uint64_t>(at));
  return all;
}

std::uint64_t LinkedFile::code_shift() const noexcept {
  for (const auto& [header, content] : segments_) {
    if ((header.p_flags & PF_X) != 0) return header.p_vaddr - header.p_offset;
  }
  return 0;
}

}  // namespace piccolo::posix
