#pragma once

// The instructions of an executable or a library at which a thread can be preempted. A function is
// decoded when its points are first needed. The disk cache keeps the synchronisations of a real
// file, and all its points or, if it is large, the first sample that a process takes of it.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "machine/disassembler.hpp"

namespace piccolo::posix {

// `sti`, which only a kernel may use. It raises SIGSEGV, which leaves `int3` to gdb. An invalid
// opcode would take half as long again in a virtual machine, whose hypervisor looks at each one.
inline constexpr std::byte breakpoint_opcode{0xfb};

struct CodePoint {
  std::uint32_t offset = 0;  // in the file
  std::uint32_t key = 0;     // for random choices; a change to another function does not change it
  Instruction::Access access = Instruction::Access::none;
  std::byte first_byte{};
  bool synchronises = false;  // it is atomic, or calls a `CodeOrigin::primitive`
  bool is_unlikely = false;   // to race: it uses a local variable, or calls a runtime
};

class CodePoints {
 public:
  // Maps the open file. It has no points if that fails, or if it is not an ELF file.
  explicit CodePoints(int file);
  ~CodePoints();
  CodePoints(const CodePoints&) = delete;
  CodePoints& operator=(const CodePoints&) = delete;

  bool is_go() const noexcept { return is_go_; }
  std::uint64_t own_bytes() const noexcept { return own_bytes_; }  // see `CodeOrigin`
  CodeOrigin origin_at(std::uint64_t offset) const noexcept;

  // These two are in ascending order, and leave out runtimes and unlikely points.
  const std::vector<CodePoint>& synchronisations();
  // Those of random functions with about so many bytes together. The result is valid until the next
  // call.
  const std::vector<CodePoint>& sample(std::uint64_t random, std::uint64_t bytes,
                                       bool with_libraries);
  std::optional<CodePoint> at(std::uint64_t offset);
  // How many bytes around the point are those around the middle of `copy`, apart from zeros.
  std::size_t common_bytes(const CodePoint& point, std::span<const std::byte> copy) const noexcept;

 private:
  struct Samples {
    std::optional<std::vector<CodePoint>> all;
    std::string last_name;
    std::vector<CodePoint> last;
  };
  using IsTaken = std::function<bool(const FunctionRange&)>;

  std::vector<CodePoint> decode_sample(const std::string& what, bool uses_disk,
                                       const IsTaken& is_taken);
  const std::vector<CodePoint>& points_of(const FunctionRange& function);
  std::vector<CodePoint> decode(const FunctionRange& function) const;
  // `what` identifies the points among those of this file.
  std::optional<std::vector<CodePoint>> load(const std::string& what) const;
  void store(const std::string& what, const std::vector<CodePoint>& points) const;

  std::span<const std::byte> content_;
  Disassembler disassembler_;
  bool is_go_ = false;
  std::uint64_t own_bytes_ = 0;
  std::uint64_t library_bytes_ = 0;
  std::optional<std::uint64_t> digest_;  // nothing: it does not use the disk cache
  bool has_decoded_sample_ = false;
  std::optional<std::vector<CodePoint>> synchronisations_;
  std::array<Samples, 2> samples_;  // without and with libraries
  std::unordered_map<std::uint64_t, std::vector<CodePoint>> by_function_;
};

// Sorts them by offset, and removes duplicates.
void sort_points(std::vector<CodePoint>& points);

}  // namespace piccolo::posix
