#include "image/goroutines.hpp"

#include <dwarf.h>
#include <elfutils/libdwfl.h>

#include <span>
#include <string_view>

#include "machine/guard.hpp"

namespace piccolo::posix {
namespace {

std::optional<Dwarf_Die> child_of(Dwarf_Die& parent, int tag, std::string_view name) {
  Dwarf_Die child{};
  for (int result = dwarf_child(&parent, &child); result == 0;
       result = dwarf_siblingof(&child, &child)) {
    const char* const found = dwarf_tag(&child) == tag ? dwarf_diename(&child) : nullptr;
    if (found != nullptr && found == name) return child;
  }
  return std::nullopt;
}

std::optional<std::uint64_t> word_at(std::uint64_t address) noexcept {
  std::uint64_t word = 0;
  if (!copy_from_program(std::as_writable_bytes(std::span(&word, 1)), address)) return std::nullopt;
  return word;
}

}  // namespace

std::optional<std::uint64_t> offset_of_goroutine_id(const os::Symbolizer& symbolizer,
                                                    std::uint64_t address) {
  Dwfl_Module* const module = dwfl_addrmodule(symbolizer.session(), address);
  Dwarf_Addr bias = 0;
  for (Dwarf_Die* unit = dwfl_module_nextcu(module, nullptr, &bias); unit != nullptr;
       unit = dwfl_module_nextcu(module, unit, &bias)) {
    if (dwarf_srclang(unit) != DW_LANG_Go) continue;
    std::optional<Dwarf_Die> record = child_of(*unit, DW_TAG_structure_type, "runtime.g");
    std::optional<Dwarf_Die> id = record ? child_of(*record, DW_TAG_member, "goid") : std::nullopt;
    Dwarf_Attribute attribute{};
    Dwarf_Word offset = 0;
    if (id &&
        dwarf_formudata(dwarf_attr(&*id, DW_AT_data_member_location, &attribute), &offset) == 0)
      return offset;
  }
  return std::nullopt;
}

// The record begins with the bounds of the goroutine's stack, which tell whether r14 points to one.
std::optional<std::uint64_t> goroutine_of(const CpuState& cpu,
                                          std::uint64_t offset_of_id) noexcept {
  const auto low = word_at(cpu.r14);
  const auto high = word_at(cpu.r14 + sizeof(std::uint64_t));
  if (!low || !high || cpu.rsp < *low || cpu.rsp >= *high) return std::nullopt;
  const auto id = word_at(cpu.r14 + offset_of_id);
  return id == 0U ? std::nullopt : id;
}

}  // namespace piccolo::posix
