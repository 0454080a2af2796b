#include "machine/functions.hpp"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <gelf.h>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstring>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "machine/caches.hpp"
#include "machine/unlisted_code.hpp"
#include "piccolo/core/detail/packing.hpp"

namespace piccolo::posix {
namespace {

using FileBytes = std::span<const std::uint8_t>;

FileBytes part_of(FileBytes bytes, std::uint64_t offset, std::uint64_t size = UINT64_MAX) noexcept {
  if (offset > bytes.size()) return {};
  return bytes.subspan(offset, std::min(size, bytes.size() - offset));
}

// Zero past the end.
template <class T>
T value_in(FileBytes bytes, std::uint64_t offset) noexcept {
  T value{};
  const FileBytes part = part_of(bytes, offset, sizeof value);
  if (part.size() == sizeof value) std::memcpy(&value, part.data(), sizeof value);
  return value;
}

// Up to a null byte or the end.
std::string_view text_in(FileBytes bytes, std::uint64_t offset) noexcept {
  const FileBytes part = part_of(bytes, offset);
  const std::string_view rest(reinterpret_cast<const char*>(part.data()), part.size());
  return rest.substr(0, rest.find('\0'));
}

bool is_code(const GElf_Phdr& segment) noexcept {
  return segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0;
}

// The size of a pointer in the unwind tables; 0 if it has a form that compilers do not use.
std::size_t pointer_bytes(std::uint8_t encoding) noexcept {
  const unsigned size = encoding & 7U;
  if (size == DW_EH_PE_udata4) return 4;
  return size == DW_EH_PE_absptr || size == DW_EH_PE_udata8 ? 8 : 0;
}

std::uint64_t encoded_value(FileBytes bytes, std::uint8_t encoding) noexcept {
  if (pointer_bytes(encoding) == 8) return value_in<std::uint64_t>(bytes, 0);
  if ((encoding & DW_EH_PE_signed) == 0) return value_in<std::uint32_t>(bytes, 0);
  return static_cast<std::uint64_t>(std::int64_t{value_in<std::int32_t>(bytes, 0)});
}

// What a common information entry (CIE) says about the entries of its functions.
struct FrameFormat {
  bool is_usable = false;
  std::uint8_t encoding = DW_EH_PE_absptr;
  bool has_landing_pads = false;
};

FrameFormat frame_format(const Dwarf_CIE& common) noexcept {
  FrameFormat format;
  const FileBytes data(common.augmentation_data, common.augmentation_data_size);
  std::size_t at = 0;
  for (const char letter : std::string_view(common.augmentation)) {
    if (letter == 'z') continue;
    const auto encoding = value_in<std::uint8_t>(data, at++);
    if (letter == 'R') {
      format.encoding = encoding;
    } else if (letter == 'L') {
      format.has_landing_pads = true;
    } else if (letter == 'P' && pointer_bytes(encoding) != 0) {
      at += pointer_bytes(encoding);
    } else {
      return format;  // such as 'S': the entry of a signal frame begins before its code
    }
  }
  format.is_usable = pointer_bytes(format.encoding) != 0 && format.encoding < DW_EH_PE_textrel;
  return format;
}

UnlistedCode load_or_find_unlisted(const CodeLayout& layout, int file) {
  std::uint64_t bytes = 0;
  for (const auto& [begin, end] : layout.gaps) bytes += end - begin;
  const auto digest = digest_for_cache(file, bytes);
  if (!digest) return find_unlisted_code(layout);
  detail::Packer key;
  key(std::string_view("unlisted code"), *digest);
  UnlistedCode code;
  if (const std::optional<std::string> entry = os::DiskCache::of_user().find(key.bytes)) {
    detail::Unpacker in(*entry);
    in(code.found, code.unknown_bytes);
    if (in.is_complete()) return code;
  }
  code = find_unlisted_code(layout);
  detail::Packer out;
  out(code.found, code.unknown_bytes);
  // A file that is not frozen can have changed during the search.
  if (os::digest_of_file(file) == digest) os::DiskCache::of_user().store(key.bytes, out.bytes);
  return code;
}

// All addresses are those that the linker chose.
class FunctionFinder {
 public:
  explicit FunctionFinder(Elf* elf);
  Functions find(int file) &&;

 private:
  struct Section {
    std::string_view name;
    GElf_Shdr header;
    FileBytes bytes;
    std::size_t index;
  };

  const Section* section(std::string_view name) const noexcept;
  FileBytes bytes_at(std::uint64_t address) const noexcept;  // to the end of their segment
  std::uint64_t pointer_at(std::uint64_t address) const noexcept;
  // Nothing unless these bytes are in an executable segment.
  std::optional<std::size_t> code_offset(std::uint64_t address,
                                         std::uint64_t size = 0) const noexcept;
  void add(std::uint64_t address, std::uint64_t size, CodeOrigin origin = CodeOrigin::own,
           bool has_landing_pads = false);
  void add_symbols(const Section& table);
  void add_unwind_tables();
  void add_frames(std::uint64_t address, FileBytes frames);
  void add_go_functions();
  bool add_go_table(std::uint64_t address, FileBytes table);
  std::uint64_t go_text(std::uint64_t table) const noexcept;
  std::vector<CodeSpan> compiled_parts() const;
  std::vector<CodeSpan> gaps_in(std::span<const CodeSpan> parts) const;
  CodeLayout layout_of(std::span<const CodeSpan> parts) const;

  FileBytes file_;
  std::vector<GElf_Phdr> segments_;
  std::vector<Section> sections_;
  std::vector<FunctionRange> found_;
  std::vector<CodeSpan> constants_;  // that symbols declare among the code
};

FunctionFinder::FunctionFinder(Elf* elf) {
  std::size_t size = 0;
  const char* const raw = elf_rawfile(elf, &size);
  file_ = {reinterpret_cast<const std::uint8_t*>(raw), size};
  GElf_Phdr segment{};
  for (int i = 0; gelf_getphdr(elf, i, &segment) != nullptr; ++i) segments_.push_back(segment);
  std::size_t names = 0;
  elf_getshdrstrndx(elf, &names);
  for (Elf_Scn* each = elf_nextscn(elf, nullptr); each != nullptr; each = elf_nextscn(elf, each)) {
    GElf_Shdr header{};
    if (gelf_getshdr(each, &header) == nullptr || header.sh_type == SHT_NOBITS) continue;
    const char* const name = elf_strptr(elf, names, header.sh_name);
    sections_.push_back({name == nullptr ? "" : name, header,
                         part_of(file_, header.sh_offset, header.sh_size), elf_ndxscn(each)});
  }
}

Functions FunctionFinder::find(int file) && {
  if (const auto entry = value_in<Elf64_Ehdr>(file_, 0).e_entry; entry != 0) add(entry, 0);
  for (const Section& each : sections_) {
    if (each.header.sh_type == SHT_SYMTAB || each.header.sh_type == SHT_DYNSYM) add_symbols(each);
  }
  add_unwind_tables();
  add_go_functions();
  const std::vector<CodeSpan> parts = compiled_parts();
  if (parts.empty()) return {std::move(found_)};
  std::uint64_t bytes = 0;
  for (const auto& [begin, end] : parts) bytes += end - begin;
  const UnlistedCode unlisted = load_or_find_unlisted(layout_of(parts), file);
  for (const auto& [begin, end] : unlisted.found)
    found_.push_back({.begin = begin, .size = end - begin, .is_unlisted = true});
  constexpr std::uint64_t negligible_bytes = 512;  // such as a few strings
  const std::uint64_t unknown =
      unlisted.unknown_bytes > negligible_bytes ? unlisted.unknown_bytes : 0;
  return {std::move(found_), static_cast<unsigned>(100 * unknown / bytes)};
}

const FunctionFinder::Section* FunctionFinder::section(std::string_view name) const noexcept {
  const auto found = std::ranges::find(sections_, name, &Section::name);
  return found == sections_.end() ? nullptr : &*found;
}

FileBytes FunctionFinder::bytes_at(std::uint64_t address) const noexcept {
  for (const GElf_Phdr& each : segments_) {
    if (each.p_type == PT_LOAD && address - each.p_vaddr < each.p_filesz)
      return part_of(part_of(file_, each.p_offset, each.p_filesz), address - each.p_vaddr);
  }
  return {};
}

// Some linkers leave a pointer empty if the dynamic linker sets it.
std::uint64_t FunctionFinder::pointer_at(std::uint64_t address) const noexcept {
  if (const auto value = value_in<std::uint64_t>(bytes_at(address), 0); value != 0) return value;
  for (const Section& each : sections_) {
    if (each.header.sh_type != SHT_RELA) continue;
    for (std::size_t at = 0; at < each.bytes.size(); at += sizeof(Elf64_Rela)) {
      const auto entry = value_in<Elf64_Rela>(each.bytes, at);
      if (entry.r_offset == address && entry.r_info == R_X86_64_RELATIVE)
        return static_cast<std::uint64_t>(entry.r_addend);
    }
  }
  return 0;
}

std::optional<std::size_t> FunctionFinder::code_offset(std::uint64_t address,
                                                       std::uint64_t size) const noexcept {
  for (const GElf_Phdr& each : segments_) {
    const std::uint64_t inside = address - each.p_vaddr;
    if (is_code(each) && inside < each.p_filesz && size <= each.p_filesz - inside)
      return each.p_offset + inside;
  }
  return std::nullopt;
}

void FunctionFinder::add(std::uint64_t address, std::uint64_t size, CodeOrigin origin,
                         bool has_landing_pads) {
  if (const auto offset = code_offset(address, size))
    found_.push_back({*offset, size, has_landing_pads, origin});
}

void FunctionFinder::add_symbols(const Section& table) {
  const auto strings = std::ranges::find(sections_, table.header.sh_link, &Section::index);
  const FileBytes names = strings == sections_.end() ? FileBytes() : strings->bytes;
  const std::string_view all_names(reinterpret_cast<const char*>(names.data()), names.size());
  const auto origin_of =
      all_names.contains("_ZN18InterpreterRuntime") ? &origin_in_jvm : &origin_of_symbol;
  for (std::size_t at = 0; at < table.bytes.size(); at += sizeof(Elf64_Sym)) {
    const auto symbol = value_in<Elf64_Sym>(table.bytes, at);
    const unsigned type = ELF64_ST_TYPE(symbol.st_info);
    if ((type == STT_FUNC || type == STT_GNU_IFUNC) && symbol.st_shndx != SHN_UNDEF)
      add(symbol.st_value, symbol.st_size, origin_of(text_in(names, symbol.st_name)));
    if (type != STT_OBJECT) continue;
    if (const auto offset = code_offset(symbol.st_value, symbol.st_size))
      constants_.push_back({*offset, *offset + symbol.st_size});
  }
}

// ---- unwind tables ----

// A static executable may have only the section, and a stripped one only the segment.
void FunctionFinder::add_unwind_tables() {
  if (const Section* const frames = section(".eh_frame"))
    return add_frames(frames->header.sh_addr, frames->bytes);
  const auto index = std::ranges::find(segments_, Elf64_Word{PT_GNU_EH_FRAME}, &GElf_Phdr::p_type);
  if (index == segments_.end()) return;
  const FileBytes header = bytes_at(index->p_vaddr);
  constexpr std::uint8_t encoding = DW_EH_PE_pcrel | DW_EH_PE_sdata4;
  if (value_in<std::uint8_t>(header, 1) != encoding) return;
  const std::uint64_t address = index->p_vaddr + 4 + encoded_value(part_of(header, 4), encoding);
  add_frames(address, bytes_at(address));
}

void FunctionFinder::add_frames(std::uint64_t address, FileBytes frames) {
  Elf_Data data{};
  data.d_buf = std::bit_cast<void*>(frames.data());  // only read
  data.d_size = frames.size();
  std::map<Dwarf_Off, FrameFormat> formats;
  Dwarf_CFI_Entry entry{};
  for (Dwarf_Off at = 0, next = 0;
       dwarf_next_cfi(file_.data(), &data, true, at, &next, &entry) == 0; at = next) {
    if (entry.CIE_id == DW_CIE_ID_64) {
      formats[at] = frame_format(entry.cie);
      continue;
    }
    const FrameFormat& format = formats[entry.fde.CIE_pointer];
    if (!format.is_usable) continue;
    const FileBytes fields(entry.fde.start, entry.fde.end);
    std::uint64_t begin = encoded_value(fields, format.encoding);
    if ((format.encoding & DW_EH_PE_pcrel) != 0)
      begin += address + static_cast<std::uint64_t>(fields.data() - frames.data());
    const std::uint64_t size =
        encoded_value(part_of(fields, pointer_bytes(format.encoding)), format.encoding);
    if (size != 0) add(begin, size, CodeOrigin::own, format.has_landing_pads);
  }
}

// ---- Go: `pcHeader` and `moduledata` in runtime/symtab.go ----

// In a position-independent program, the table can be in the middle of other constants.
void FunctionFinder::add_go_functions() {
  const bool is_go = section(".go.buildinfo") != nullptr;
  for (const Section& each : sections_) {
    if (!each.name.ends_with(".gopclntab") && !(is_go && each.name == ".data.rel.ro")) continue;
    for (std::size_t at = 0; at < each.bytes.size(); at += sizeof(std::uint64_t)) {
      if (add_go_table(each.header.sh_addr + at, each.bytes.subspan(at))) return;
    }
  }
}

// The address that the entries of the table are relative to.
std::uint64_t FunctionFinder::go_text(std::uint64_t table) const noexcept {
  constexpr std::uint64_t in_table = 24;
  constexpr std::uint64_t in_module = 176;
  const Section* const module = section(".go.module");
  return pointer_at(module != nullptr ? module->header.sh_addr + in_module : table + in_table);
}

// False if these bytes are no such table.
bool FunctionFinder::add_go_table(std::uint64_t address, FileBytes table) {
  const auto word = [&](std::size_t index) { return value_in<std::uint64_t>(table, 8 * index); };
  const std::uint64_t version = word(0) ^ 0x0801'0000'ffff'ff00U;  // with the sizes of x86-64
  const bool is_relative = version == 0xf0 || version == 0xf1;     // since Go 1.18 and 1.20
  const bool is_1_16 = version == 0xfa;
  if (!is_relative && !is_1_16 && version != 0xfb) return false;
  const std::uint64_t entries = is_relative ? word(8) : is_1_16 ? word(7) : 16;
  const std::uint64_t entry_bytes = is_relative ? 8 : 16;
  const std::uint64_t count = word(1);  // one more entry has the end of the last function
  if (count >= part_of(table, entries).size() / entry_bytes) return false;
  const std::uint64_t text = is_relative ? go_text(address) : 0;
  if (is_relative && text == 0) return false;
  const auto begin_of = [&](std::uint64_t index) {
    const std::uint64_t at = entries + index * entry_bytes;
    return is_relative ? text + value_in<std::uint32_t>(table, at) : pointer_at(address + at);
  };
  // The second half of an entry leads to a record, whose second field leads to the name.
  const std::uint64_t records = is_relative || is_1_16 ? entries : 0;
  const std::uint64_t names = is_relative ? word(4) : is_1_16 ? word(3) : 0;
  const std::uint64_t half = entry_bytes / 2;
  for (std::uint64_t i = 0; i < count; ++i) {
    const auto record = value_in<std::uint32_t>(table, entries + i * entry_bytes + half);
    const auto name = value_in<std::uint32_t>(table, records + record + half);
    add(begin_of(i), begin_of(i + 1) - begin_of(i),
        origin_of_go_function(text_in(table, names + name)));
  }
  return true;
}

// ---- what the tables leave ----

// Ascending, and without the stubs of the linker.
std::vector<CodeSpan> FunctionFinder::compiled_parts() const {
  std::vector<CodeSpan> parts;
  const auto add_part = [&](std::uint64_t offset, std::uint64_t size) {
    size = part_of(file_, offset, size).size();
    if (size > 0) parts.push_back({offset, offset + size});
  };
  for (const Section& each : sections_) {
    const bool has_stubs =
        each.name.contains("plt") || each.name == ".init" || each.name == ".fini";
    if ((each.header.sh_flags & SHF_EXECINSTR) != 0 && !has_stubs)
      add_part(each.header.sh_offset, each.header.sh_size);
  }
  for (const GElf_Phdr& each : segments_) {
    if (sections_.empty() && is_code(each)) add_part(each.p_offset, each.p_filesz);
  }
  std::ranges::sort(parts, {}, &CodeSpan::begin);
  return parts;
}

std::vector<CodeSpan> FunctionFinder::gaps_in(std::span<const CodeSpan> parts) const {
  std::vector<CodeSpan> listed = constants_;
  for (const FunctionRange& each : found_) {
    if (each.size != 0) listed.push_back({each.begin, each.begin + each.size});
  }
  std::ranges::sort(listed, {}, &CodeSpan::begin);
  std::vector<CodeSpan> gaps;
  std::size_t at = 0;
  const auto add_gap = [&](std::size_t end) {
    if (skip_padding(std::as_bytes(file_), at, end) < end) gaps.push_back({at, end});
  };
  auto next = listed.begin();
  for (const CodeSpan& part : parts) {
    for (at = std::max(at, part.begin); next != listed.end() && next->begin < part.end; ++next) {
      add_gap(next->begin);
      at = std::max(at, next->end);
    }
    add_gap(part.end);
    at = std::max(at, part.end);
  }
  return gaps;
}

CodeLayout FunctionFinder::layout_of(std::span<const CodeSpan> parts) const {
  CodeLayout layout{std::as_bytes(file_), parts.front(), gaps_in(parts)};
  for (const GElf_Phdr& each : segments_) {
    if (!is_code(each)) continue;
    auto& [begin, end] = layout.executable;
    begin = std::min(begin, each.p_offset);
    end = std::min(std::max(end, each.p_offset + each.p_filesz), file_.size());
    layout.address_bias = each.p_vaddr - each.p_offset;
  }
  for (const FunctionRange& each : found_) {
    if (each.size == 0) layout.entries.push_back(each.begin);
  }
  const auto append = [this](std::vector<std::size_t>& to, std::uint64_t address) {
    if (const auto offset = code_offset(address)) to.push_back(*offset);
  };
  for (const Section& each : sections_) {
    const Elf64_Word type = each.header.sh_type;
    if ((type == SHT_INIT_ARRAY || type == SHT_FINI_ARRAY) && !each.bytes.empty())
      append(layout.startup, pointer_at(each.header.sh_addr));
    for (std::size_t at = 0; type == SHT_RELA && at < each.bytes.size(); at += sizeof(Elf64_Rela)) {
      const auto entry = value_in<Elf64_Rela>(each.bytes, at);
      const auto address = static_cast<std::uint64_t>(entry.r_addend);
      if (entry.r_info == R_X86_64_RELATIVE) append(layout.pointers, address);
      if (entry.r_info == R_X86_64_IRELATIVE) append(layout.entries, address);
    }
    // Without -pie, and with packed relocations, the pointers are in the data itself.
    const bool has_pointers = type == SHT_INIT_ARRAY || each.name.starts_with(".data");
    for (std::size_t at = 0; has_pointers && at < each.bytes.size(); at += sizeof(std::uint64_t))
      append(layout.pointers, value_in<std::uint64_t>(each.bytes, at));
  }
  return layout;
}

}  // namespace

Functions functions_of(int file) {
  elf_version(EV_CURRENT);
  const std::unique_ptr<Elf, decltype(&elf_end)> elf(elf_begin(file, ELF_C_READ_MMAP, nullptr),
                                                     &elf_end);
  if (gelf_getclass(elf.get()) != ELFCLASS64) return {};
  return FunctionFinder(elf.get()).find(file);
}

}  // namespace piccolo::posix
