#include "image/dynamic_symbols.hpp"

#include <gelf.h>
#include <sys/stat.h>

#include <map>
#include <memory>

#include "memory/file_version.hpp"

namespace piccolo::posix {

void for_each_dynamic_symbol(int file, const std::function<void(const DynamicSymbol&)>& use) {
  elf_version(EV_CURRENT);
  const std::unique_ptr<Elf, decltype(&elf_end)> elf(elf_begin(file, ELF_C_READ_MMAP, nullptr),
                                                     &elf_end);
  for (Elf_Scn* section = elf_nextscn(elf.get(), nullptr); section != nullptr;
       section = elf_nextscn(elf.get(), section)) {
    GElf_Shdr header{};
    if (gelf_getshdr(section, &header) == nullptr || header.sh_type != SHT_DYNSYM) continue;
    Elf_Data* const data = elf_getdata(section, nullptr);
    const std::uint64_t count = header.sh_size / sizeof(Elf64_Sym);
    for (std::uint64_t index = 0; index < count; ++index) {
      GElf_Sym symbol{};
      if (gelf_getsym(data, static_cast<int>(index), &symbol) == nullptr) break;
      const char* const name = elf_strptr(elf.get(), header.sh_link, symbol.st_name);
      if (name == nullptr) continue;
      use({name, symbol.st_shndx != SHN_UNDEF, GELF_ST_TYPE(symbol.st_info) == STT_FUNC,
           header.sh_offset + index * sizeof(Elf64_Sym),
           symbol.st_value - header.sh_addr + header.sh_offset});
    }
  }
}

bool has_thread_sanitizer(int file) {
  thread_local std::map<FileVersion, bool> known;
  struct stat status{};
  const bool is_real = ::fstat(file, &status) == 0 && status.st_nlink != 0;
  if (const auto found = known.find(version_of(status)); found != known.end()) return found->second;
  bool found = false;
  for_each_dynamic_symbol(
      file, [&found](const DynamicSymbol& each) { found = found || each.name == "__tsan_init"; });
  if (is_real) known.emplace(version_of(status), found);
  return found;
}

}  // namespace piccolo::posix
