#include "machine/disassembler.hpp"

#include <Zydis/Decoder.h>
#include <gelf.h>

#include <cstdlib>

namespace piccolo::posix {

Disassembler::Disassembler(std::span<const std::byte> code, int file, std::uint64_t offset)
    : code_(code), offset_(offset) {
  elf_version(EV_CURRENT);
  elf_.reset(elf_begin(file, ELF_C_READ_MMAP, nullptr));
  tables_.reset(dwarf_getcfi_elf(elf_.get()));
}

// The address that the linker chose, which is the one in the tables.
std::optional<std::uint64_t> Disassembler::address_of(std::size_t at) const {
  GElf_Phdr segment{};
  for (int i = 0; gelf_getphdr(elf_.get(), i, &segment) != nullptr; ++i) {
    const std::uint64_t inside = offset_ + at - segment.p_offset;
    if (segment.p_type == PT_LOAD && inside < segment.p_filesz) return segment.p_vaddr + inside;
  }
  return std::nullopt;
}

std::optional<std::size_t> Disassembler::instruction_before(std::size_t at) const {
  const auto address = address_of(at);
  Dwarf_Frame* row = nullptr;
  if (!address || dwarf_cfi_addrframe(tables_.get(), *address, &row) != 0) return std::nullopt;
  const std::unique_ptr<Dwarf_Frame, void (*)(void*)> owner(row, &std::free);
  Dwarf_Addr begin = 0;
  dwarf_frame_info(row, &begin, nullptr, nullptr);
  if (*address - begin > at) return std::nullopt;
  return at - (*address - begin);
}

std::optional<bool> Disassembler::is_opcode(std::size_t at) const {
  const auto first = instruction_before(at);
  if (!first) return std::nullopt;
  ZydisDecoder decoder{};
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  ZydisDecoderEnableMode(&decoder, ZYDIS_DECODER_MODE_MINIMAL, ZYAN_TRUE);
  ZydisDecodedInstruction decoded{};
  for (std::size_t begin = *first;; begin += decoded.length) {
    const auto rest = code_.subspan(begin);
    const ZyanStatus status =
        ZydisDecoderDecodeInstruction(&decoder, nullptr, rest.data(), rest.size(), &decoded);
    if (status != ZYAN_STATUS_SUCCESS) return std::nullopt;
    if (at < begin + decoded.length) return at == begin + decoded.raw.prefix_count;
  }
}

}  // namespace piccolo::posix
