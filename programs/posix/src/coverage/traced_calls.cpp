#include "coverage/traced_calls.hpp"

#include <Zydis/Decoder.h>

#include <array>
#include <map>
#include <optional>
#include <utility>

#include "machine/next_instruction.hpp"

namespace piccolo::posix {
namespace {

std::uint64_t low_bits(std::uint64_t value, unsigned bits) noexcept {
  return bits >= 64 ? value : value & ((std::uint64_t{1} << bits) - 1);
}

std::int64_t with_sign(std::uint64_t value, unsigned bits) noexcept {
  return static_cast<std::int64_t>(value << (64 - bits)) >> (64 - bits);
}

class CallTracer {
 public:
  CallTracer(const LinkedFile& file, std::uint64_t function) noexcept
      : file_(file), next_(function) {
    ZydisDecoderInit(&decoder_, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
    stack_pointer() = stack_top;
  }

  TracedCalls run(std::uint64_t steps_max) && {
    for (; steps_max > 0 && !calls_.is_complete; --steps_max) {
      const std::string_view code = file_.from(next_);
      if (code.empty() || ZydisDecoderDecodeFull(&decoder_, code.data(), code.size(), &decoded_,
                                                 operands_.data()) != ZYAN_STATUS_SUCCESS)
        break;
      next_ += decoded_.length;
      if (!follow_control() && !compute()) break;
    }
    return std::move(calls_);
  }

 private:
  static constexpr std::uint64_t stack_top = std::uint64_t{1} << 62U;

  std::uint64_t& general(ZydisRegister name) { return registers_[number_of(name).value_or(other)]; }
  std::uint64_t& stack_pointer() { return general(ZYDIS_REGISTER_RSP); }

  std::uint64_t address_of(const ZydisDecodedOperand& operand) {
    const auto part = [this](ZydisRegister name) -> std::uint64_t {
      if (name == ZYDIS_REGISTER_RIP) return next_;
      return number_of(name) ? general(name) : 0;
    };
    return part(operand.mem.base) + part(operand.mem.index) * operand.mem.scale +
           static_cast<std::uint64_t>(operand.mem.disp.value);
  }

  std::uint64_t read(std::size_t index) {
    const ZydisDecodedOperand& operand = operands_[index];
    if (operand.type == ZYDIS_OPERAND_TYPE_IMMEDIATE) return operand.imm.value.u;
    if (operand.type == ZYDIS_OPERAND_TYPE_REGISTER)
      return low_bits(general(operand.reg.value), operand.size);
    const std::uint64_t address = address_of(operand);
    if (const auto found = stored_.find(address); found != stored_.end())
      return low_bits(found->second, operand.size);
    return operand.size == 32 ? file_.value<std::uint32_t>(address)
                              : low_bits(file_.value<std::uint64_t>(address), operand.size);
  }

  // To the first operand.
  void write(std::uint64_t value) {
    const ZydisDecodedOperand& operand = operands_[0];
    const bool is_register = operand.type == ZYDIS_OPERAND_TYPE_REGISTER;
    (is_register ? general(operand.reg.value) : stored_[address_of(operand)]) =
        low_bits(value, operand.size);
  }

  void compare(std::uint64_t left, std::uint64_t right) noexcept {
    const unsigned bits = decoded_.operand_width;
    compared_ = {with_sign(left, bits), with_sign(right, bits)};
  }

  void write_result(std::uint64_t value) {
    write(value);
    compare(value, 0);
  }

  // False for an unknown instruction.
  bool compute() {
    switch (decoded_.mnemonic) {
      case ZYDIS_MNEMONIC_NOP:
      case ZYDIS_MNEMONIC_ENDBR64:
        break;
      case ZYDIS_MNEMONIC_MOV:
        write(read(1));
        break;
      case ZYDIS_MNEMONIC_MOVSXD:
        write(static_cast<std::uint64_t>(with_sign(read(1), 32)));
        break;
      case ZYDIS_MNEMONIC_LEA:
        write(address_of(operands_[1]));
        break;
      case ZYDIS_MNEMONIC_ADD:
        write_result(read(0) + read(1));
        break;
      case ZYDIS_MNEMONIC_SUB:
        write_result(read(0) - read(1));
        break;
      case ZYDIS_MNEMONIC_INC:
        write_result(read(0) + 1);
        break;
      case ZYDIS_MNEMONIC_DEC:
        write_result(read(0) - 1);
        break;
      case ZYDIS_MNEMONIC_XOR:
        write_result(read(0) ^ read(1));
        break;
      case ZYDIS_MNEMONIC_AND:
        write_result(read(0) & read(1));
        break;
      case ZYDIS_MNEMONIC_OR:
        write_result(read(0) | read(1));
        break;
      case ZYDIS_MNEMONIC_SHL:
        write_result(read(0) << read(1) % 64);
        break;
      case ZYDIS_MNEMONIC_IMUL:
        write(read(1) * read(decoded_.operand_count_visible == 3 ? 2 : 0));
        break;
      case ZYDIS_MNEMONIC_CMP:
        compare(read(0), read(1));
        break;
      case ZYDIS_MNEMONIC_TEST:
        compare(read(0) & read(1), 0);
        break;
      case ZYDIS_MNEMONIC_PUSH: {
        const std::uint64_t value = read(0);
        stored_[stack_pointer() -= sizeof value] = value;
        break;
      }
      case ZYDIS_MNEMONIC_POP:
        write(stored_[std::exchange(stack_pointer(), stack_pointer() + sizeof next_)]);
        break;
      default:
        return false;
    }
    return true;
  }

  // Empty unless it is a known conditional jump. The loops only compare numbers that are not
  // negative, so signed and unsigned conditions are the same.
  std::optional<bool> condition() const noexcept {
    const auto [left, right] = compared_;
    switch (decoded_.mnemonic) {
      case ZYDIS_MNEMONIC_JZ:
        return left == right;
      case ZYDIS_MNEMONIC_JNZ:
        return left != right;
      case ZYDIS_MNEMONIC_JL:
      case ZYDIS_MNEMONIC_JB:
        return left < right;
      case ZYDIS_MNEMONIC_JNL:
      case ZYDIS_MNEMONIC_JNB:
        return left >= right;
      case ZYDIS_MNEMONIC_JLE:
      case ZYDIS_MNEMONIC_JBE:
        return left <= right;
      case ZYDIS_MNEMONIC_JNLE:
      case ZYDIS_MNEMONIC_JNBE:
        return left > right;
      default:
        return std::nullopt;
    }
  }

  // The next call must not seem to have the same arguments.
  void note_call() {
    calls_.all.push_back({std::exchange(general(ZYDIS_REGISTER_RDI), 0),
                          std::exchange(general(ZYDIS_REGISTER_RSI), 0),
                          std::exchange(general(ZYDIS_REGISTER_RDX), 0)});
  }

  // False unless the instruction is a call, a jump or a return.
  bool follow_control() {
    const bool is_jump = decoded_.mnemonic == ZYDIS_MNEMONIC_JMP;
    if (decoded_.mnemonic == ZYDIS_MNEMONIC_CALL) {
      note_call();
    } else if (decoded_.mnemonic == ZYDIS_MNEMONIC_RET) {
      calls_.is_complete = true;
    } else if (is_jump && stack_pointer() == stack_top) {
      // A function that makes calls has moved its stack pointer, until it leaves.
      note_call();
      calls_.is_complete = true;
    } else if (const std::optional<bool> jumps = is_jump ? true : condition()) {
      if (operands_[0].type != ZYDIS_OPERAND_TYPE_IMMEDIATE) return false;
      if (*jumps) next_ += read(0);
    } else {
      return false;
    }
    return true;
  }

  static constexpr std::size_t other = general_registers.size();  // any register but those

  const LinkedFile& file_;
  std::uint64_t next_;
  ZydisDecoder decoder_{};
  ZydisDecodedInstruction decoded_{};
  std::array<ZydisDecodedOperand, ZYDIS_MAX_OPERAND_COUNT> operands_{};
  std::array<std::uint64_t, other + 1> registers_{};
  std::map<std::uint64_t, std::uint64_t> stored_;  // by address
  std::pair<std::int64_t, std::int64_t> compared_;
  TracedCalls calls_;
};

}  // namespace

TracedCalls trace_calls(const LinkedFile& file, std::uint64_t function, std::uint64_t steps_max) {
  return CallTracer(file, function).run(steps_max);
}

}  // namespace piccolo::posix
