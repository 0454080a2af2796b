#include "machine/coverage_marks.hpp"

#include <gelf.h>

#include <cstring>
#include <memory>

namespace piccolo::posix {
namespace {

// Calls `use` with the position after each occurrence.
template <class Use>
void for_each_occurrence(std::string_view text, std::string_view wanted, Use use) {
  for (std::size_t at = 0; at < text.size();) {
    const void* const found = ::memmem(&text[at], text.size() - at, wanted.data(), wanted.size());
    if (found == nullptr) return;
    at = static_cast<std::size_t>(static_cast<const char*>(found) - text.data()) + wanted.size();
    use(at);
  }
}

// The error messages of gcc's and clang's runtime tell it from a program that only mentions a file.
bool has_gcov_runtime(std::string_view constants) {
  bool found = false;
  for_each_occurrence(constants, "profiling:", [&](std::size_t end) {
    found = found || constants.substr(end, 3).contains("%s");
  });
  return found;
}

void add_gcda_names(std::string_view constants, std::size_t address, CoverageMarks& marks) {
  std::vector<std::size_t> ends;
  for_each_occurrence(constants, gcda_suffix, [&](std::size_t end) {
    const std::string_view before = constants.substr(0, end);
    if (constants.substr(end).starts_with('\0') &&
        before.substr(before.rfind('\0') + 1).contains('/'))
      ends.push_back(address + end);
  });
  if (!ends.empty() && has_gcov_runtime(constants)) marks.name_ends = std::move(ends);
}

}  // namespace

CoverageMarks coverage_marks_of(int file) {
  elf_version(EV_CURRENT);
  const std::unique_ptr<Elf, decltype(&elf_end)> elf(elf_begin(file, ELF_C_READ_MMAP, nullptr),
                                                     &elf_end);
  CoverageMarks marks;
  std::size_t names = 0;
  if (elf_getshdrstrndx(elf.get(), &names) != 0) return marks;
  for (Elf_Scn* section = elf_nextscn(elf.get(), nullptr); section != nullptr;
       section = elf_nextscn(elf.get(), section)) {
    GElf_Shdr header{};
    if (gelf_getshdr(section, &header) == nullptr || header.sh_size == 0) continue;
    const char* const name = elf_strptr(elf.get(), names, header.sh_name);
    if (name == nullptr) continue;
    if (std::string_view(name) == "__llvm_prf_cnts") marks.has_llvm_profile = true;
    const Elf_Data* const data =
        std::string_view(name) == ".rodata" ? elf_rawdata(section, nullptr) : nullptr;
    if (data != nullptr && data->d_buf != nullptr)
      add_gcda_names({static_cast<const char*>(data->d_buf), data->d_size}, header.sh_addr, marks);
  }
  return marks;
}

}  // namespace piccolo::posix
