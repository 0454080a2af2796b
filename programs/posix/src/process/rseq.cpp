#include "process/rseq.hpp"

#include <array>
#include <bit>
#include <cstddef>

namespace piccolo::posix {
namespace {

// struct rseq_cs.
struct RseqSequence {
  std::uint32_t version = 0;
  std::uint32_t flags = 0;
  std::uint64_t begin = 0;
  std::uint64_t size = 0;
  std::uint64_t abort_to = 0;
};

}  // namespace

bool update_rseq(Process& process, const Thread& thread) {
  const auto processor = static_cast<std::uint32_t>(std::countr_zero(thread.scheduling.affinity));
  const std::uint64_t area = thread.registered.rseq;
  return area == 0 || process.write_value(area, std::array{processor, processor});
}

bool abort_rseq(Process& process, Thread& thread) {
  if (thread.registered.rseq == 0) return true;
  const std::uint64_t field = thread.registered.rseq + offsetof(RseqArea, sequence);
  const auto address = process.read_value<std::uint64_t>(field);
  if (!address || *address == 0) return address.has_value();
  const auto sequence = process.read_value<RseqSequence>(*address);
  if (!sequence || sequence->version != 0 || sequence->abort_to >= end_of_user_addresses ||
      sequence->abort_to - sequence->begin < sequence->size ||
      process.read_value<std::uint32_t>(sequence->abort_to - sizeof(std::uint32_t)) !=
          thread.registered.rseq_signature) {
    return false;
  }
  if (thread.cpu.rip - sequence->begin < sequence->size) thread.cpu.rip = sequence->abort_to;
  return process.write_value(field, std::uint64_t{0});
}

}  // namespace piccolo::posix
