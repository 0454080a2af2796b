#include "machine/patch.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdlib>
#include <cstring>

#include "machine/cpu.hpp"
#include "machine/guard.hpp"

namespace piccolo::posix {
namespace {

constexpr std::array<std::uint8_t, 1> jmp{near_jump};
constexpr std::uint8_t short_jump = 0xeb;
constexpr std::size_t short_jump_bytes = 2;
constexpr std::size_t near_jump_bytes = 5;

// Changes neither the flags nor the stack. A jump back follows. With `invalid_opcode` as the last
// byte before it, the signal handler makes that jump.
static_assert(offsetof(RunningCpu, saved_rcx) == 8 && offsetof(RunningCpu, pauses_left) == 16);
// clang-format off
constexpr auto count_pause = std::to_array<std::uint8_t>({
    0x65, 0x48, 0x89, 0x0c, 0x25, 8, 0, 0, 0,  //    mov %rcx, %gs:8
    0x65, 0x8b, 0x0c, 0x25, 16, 0, 0, 0,       //    mov %gs:16, %ecx
    0xe3, 22,                                  //    jrcxz 1f
    0x8d, 0x49, 0xff,                          //    lea -1(%rcx), %ecx
    0x65, 0x89, 0x0c, 0x25, 16, 0, 0, 0,       //    mov %ecx, %gs:16
    0x65, 0x48, 0x8b, 0x0c, 0x25, 8, 0, 0, 0,  //    mov %gs:8, %rcx
    short_jump, 10,                            //    jmp 2f
    0x65, 0x48, 0x8b, 0x0c, 0x25, 8, 0, 0, 0,  // 1: mov %gs:8, %rcx
    invalid_opcode});                          // 2:
// clang-format on

// The same before moved instructions. Only the signal handler makes the jump, back to the `pause`.
constexpr auto count_unpadded_pause = [] {
  constexpr std::size_t distance_to_2 = count_pause.size() - 11;
  auto code = count_pause;
  code[distance_to_2] += near_jump_bytes;
  return code;
}();

// Changes neither the flags nor the stack. The distance to the instruction follows, where the
// signal handler lets the thread yield: a stub has no unwind table.
static_assert(offsetof(CpuState, emulations_left) == 0x8fc &&
              offsetof(CpuState, time_stamp) == 0x900);
// clang-format off
constexpr auto count_rdtsc = std::to_array<std::uint8_t>({
    0x65, 0x48, 0x89, 0x0c, 0x25, 8, 0, 0, 0,  //    mov %rcx, %gs:8
    0x65, 0x48, 0x8b, 0x0c, 0x25, 0, 0, 0, 0,  //    mov %gs:0, %rcx
    0x8b, 0x89, 0xfc, 8, 0, 0,                 //    mov emulations_left(%rcx), %ecx
    0xe3, 57,                                  //    jrcxz 1f
    0x65, 0x48, 0x8b, 0x14, 0x25, 0, 0, 0, 0,  //    mov %gs:0, %rdx
    0x8d, 0x49, 0xff,                          //    lea -1(%rcx), %ecx
    0x89, 0x8a, 0xfc, 8, 0, 0,                 //    mov %ecx, emulations_left(%rdx)
    0x48, 0x8b, 0x82, 0, 9, 0, 0,              //    mov time_stamp(%rdx), %rax
    0x48, 0x8d, 0x48, cycles_of_rdtsc,         //    lea cycles_of_rdtsc(%rax), %rcx
    0x48, 0x89, 0x8a, 0, 9, 0, 0,              //    mov %rcx, time_stamp(%rdx)
    0x48, 0x89, 0xc2,                          //    mov %rax, %rdx
    0x48, 0x0f, 0xca,                          //    bswap %rdx
    0x0f, 0xca,                                //    bswap %edx
    0x89, 0xc0,                                //    mov %eax, %eax
    0x65, 0x48, 0x8b, 0x0c, 0x25, 8, 0, 0, 0,  //    mov %gs:8, %rcx
    short_jump, 15,                            //    jmp 2f, after that distance
    0x65, 0x48, 0x8b, 0x0c, 0x25, 8, 0, 0, 0,  // 1: mov %gs:8, %rcx
    invalid_opcode, yield_at});
// clang-format on
constexpr std::array<std::uint8_t, 5> rest_of_rdtscp{0xb9, 0, 0, 0, 0};  // mov $0, %ecx
constexpr std::size_t longest_emulation =
    count_rdtsc.size() + sizeof(std::int32_t) + rest_of_rdtscp.size();

template <class T>
bool read_code(T& into, std::uint64_t address) noexcept {
  return copy_from_program(std::as_writable_bytes(std::span(&into, 1)), address);
}

// 0 if there is no such jump.
template <class Distance>
std::uint64_t target_of_jump(std::uint64_t address, std::uint8_t opcode) noexcept {
  std::uint8_t found = 0;
  Distance distance = 0;
  if (!read_code(found, address) || found != opcode || !read_code(distance, address + 1)) return 0;
  return address + 1 + sizeof distance + static_cast<std::uint64_t>(distance);
}

// Where an emulated instruction at this address would have its stub; 0 if there is no jump.
std::uint64_t stub_of(std::uint64_t address) noexcept {
  const std::uint64_t in_nop = target_of_jump<std::int8_t>(address, short_jump);
  return target_of_jump<std::int32_t>(in_nop != 0 ? in_nop : address, near_jump);
}

// The first byte is already `invalid_opcode`.
bool is_pause(std::span<const std::byte> code, std::size_t at) noexcept {
  return code[at + 1] == std::byte{0x90};
}
bool is_rdtscp(std::span<const std::byte> code, std::size_t at) noexcept {
  return code[at + 1] == std::byte{0x01};
}

void write_distance(std::byte* at, const std::byte* to) noexcept {
  const auto distance = static_cast<std::int32_t>(to - (at + sizeof(std::int32_t)));
  std::memcpy(at, &distance, sizeof distance);
}

}  // namespace

bool is_patched_rdtsc(std::uint64_t address) noexcept {
  const std::uint64_t stub = stub_of(address);
  std::array<std::uint8_t, count_rdtsc.size()> found{};
  return stub != 0 && read_code(found, stub) && found == count_rdtsc;
}

std::uint64_t after_patched_pause(std::uint64_t address) noexcept {
  std::array<std::uint8_t, 2> code{};
  if (!read_code(code, address)) return 0;
  const std::uint64_t next = address + code.size();
  if (code[0] == invalid_opcode) return code[1] == 0x90 ? next : 0;
  const std::uint64_t stub = stub_of(address);
  std::array<std::uint8_t, count_pause.size()> found{};
  if (stub == 0 || !read_code(found, stub)) return 0;
  const std::uint64_t back = target_of_jump<std::int32_t>(stub + found.size(), near_jump);
  if (found == count_pause && back == next) return next;
  return found == count_unpadded_pause && back == address ? stub + found.size() + near_jump_bytes
                                                          : 0;
}

CallStubs::CallStubs(std::span<std::byte> memory) noexcept : left_(memory), leave_(memory.data()) {
  constexpr std::array<std::uint8_t, 6> jump{0xff, 0x25, 0, 0, 0, 0};  // jmp *0(%rip)
  put(jump);
  const auto target = reinterpret_cast<std::uint64_t>(&piccolo_posix_leave_program);
  std::memcpy(left_.data(), &target, sizeof target);
  left_ = left_.subspan(sizeof target);
}

void CallStubs::put(std::span<const std::uint8_t> bytes) noexcept {
  std::memcpy(left_.data(), bytes.data(), bytes.size());
  left_ = left_.subspan(bytes.size());
}

void CallStubs::put_distance(const std::byte* to) noexcept {
  write_distance(left_.data(), to);
  left_ = left_.subspan(sizeof(std::int32_t));
}

void CallStubs::put_moved(std::span<std::byte> code, const CallSite& site) noexcept {
  std::byte* const moved = left_.data();
  put(site.moved);
  for (const CallSite::Distance& each : site.distances)
    write_distance(moved + each.in_stub, code.data() + each.to);
}

void CallStubs::put_time_stamp(std::span<const std::byte> code, std::size_t at) noexcept {
  put(count_rdtsc);
  put_distance(code.data() + at);
  if (is_rdtscp(code, at)) put(rest_of_rdtscp);
}

void CallStubs::add_unpadded(std::span<std::byte> code, const CallSite& site) noexcept {
  const std::byte* const stub = left_.data();
  if (is_pause(code, site.at)) {
    put(count_unpadded_pause);
    put(jmp);
    put_distance(code.data() + site.at);
  } else {
    put_time_stamp(code, site.at);
  }
  put_moved(code, site);
  put(jmp);
  put_distance(code.data() + site.end);
  code[site.at] = std::byte{near_jump};
  write_distance(&code[site.at + 1], stub);
}

void CallStubs::add(std::span<std::byte> code, const CallSite& site) noexcept {
  const std::byte* const stub = left_.data();
  put_moved(code, site);
  constexpr std::array<std::uint8_t, 3> lea_rcx{0x48, 0x8d, 0x0d};  // lea to(%rip), %rcx
  put(lea_rcx);
  put_distance(code.data() + site.end);
  put(jmp);
  put_distance(leave_);
  code[site.at] = std::byte{jmp[0]};
  write_distance(&code[site.at + 1], stub);
}

void CallStubs::add(std::span<std::byte> code, const PaddedSite& site) noexcept {
  const std::byte* const stub = left_.data();
  is_pause(code, site.at) ? put(count_pause) : put_time_stamp(code, site.at);
  put(jmp);
  put_distance(code.data() + site.at + (is_rdtscp(code, site.at) ? 3 : 2));
  const auto jump = [code](std::size_t from, std::size_t to) {
    code[from] = std::byte{short_jump};
    code[from + 1] = static_cast<std::byte>(to - (from + short_jump_bytes));
  };
  const std::size_t in_nop = site.nop + short_jump_bytes;
  jump(site.nop, site.nop_end);
  code[in_nop] = std::byte{near_jump};
  write_distance(&code[in_nop + 1], stub);
  jump(site.at, in_nop);
}

std::uint64_t CallStubs::add_call(std::uint32_t number) noexcept {
  const auto at = reinterpret_cast<std::uint64_t>(left_.data());
  constexpr std::array<std::uint8_t, 1> mov_eax{0xb8};
  put(mov_eax);
  std::memcpy(left_.data(), &number, sizeof number);
  left_ = left_.subspan(sizeof number);
  put(jmp);
  put_distance(leave_);
  return at;
}

void CallStubs::patch(std::span<std::byte> code, const PatchSites& sites) noexcept {
  const auto is_near = [&](std::int64_t offset) {
    constexpr std::int64_t reach = INT32_MAX - (1 << 20);
    return std::abs(reinterpret_cast<std::int64_t>(code.data()) + offset -
                    reinterpret_cast<std::int64_t>(left_.data())) < reach;
  };
  const auto fits = [&](const CallSite& site, std::size_t other_bytes) {
    return left_.size() >= site.moved.size() + other_bytes && is_near(site.at) &&
           std::ranges::all_of(site.distances, is_near, &CallSite::Distance::to);
  };
  constexpr std::size_t end_of_stub = 12;
  for (const CallSite& site : sites.calls) {
    if (fits(site, end_of_stub)) add(code, site);
  }
  for (const std::uint32_t at : sites.emulated) code[at] = std::byte{invalid_opcode};
  for (const PaddedSite& site : sites.padded) {
    if (left_.size() >= longest_emulation + near_jump_bytes && is_near(site.at)) add(code, site);
  }
  for (const CallSite& site : sites.unpadded) {
    if (fits(site, longest_emulation + 2 * near_jump_bytes)) add_unpadded(code, site);
  }
}

}  // namespace piccolo::posix
