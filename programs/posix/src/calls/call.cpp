#include "calls/call.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "calls/optional_features.hpp"
#include "calls/row.hpp"
#include "machine/call_names.hpp"
#include "piccolo/net_sim/detail/kernel_events.hpp"
#include "piccolo/net_sim/program_events.hpp"

namespace piccolo::posix {

File* Call::file(Fd fd) const {
  for (const auto& [number, held] : thread.held_files) {
    if (number == fd.number) return held.get();
  }
  File* const found = process.files.find(fd.number);
  if (found != nullptr) thread.held_files.emplace_back(fd.number, process.files.share(fd.number));
  return found;
}

std::expected<std::string, SysResult> Call::string(GuestString from, std::size_t most) const {
  std::string found;
  std::array<char, 128> part{};
  while (found.size() < most) {
    // The string may end just before memory that cannot be read.
    const std::uint64_t at = from.address + found.size();
    const std::size_t bytes =
        std::min({part.size(), page_bytes - at % page_bytes, most - found.size()});
    if (!process.read(std::as_writable_bytes(std::span(part)).first(bytes), at))
      return std::unexpected(-EFAULT);
    const std::size_t length = ::strnlen(part.data(), bytes);
    found.append(part.data(), length);
    if (length < bytes) return found;
  }
  return std::unexpected(-ENAMETOOLONG);
}

SysResult Call::refuse(int error, std::string_view what) const {
  process.can_be_prepared = false;  // each start must report it
  const std::string name(call_name(thread.cpu.rax));
  const auto is_named = [&](std::string_view each) { return each == name || each == what; };
  // A call without a row is newer than the simulated Linux, which answers ENOSYS too.
  const bool is_probe =
      find_row(thread.cpu.rax) == nullptr || std::ranges::any_of(optional_features(), is_named);
  const auto report = is_probe ? &program_events::probed : &program_events::refused;
  report(process.env,
         fmt::format("{}({}) = {}", name, what.empty() ? "..." : what, ::strerrorname_np(error)));
  return -error;
}

SysResult Call::put_pair(GuestPtr<std::array<int, 2>> to, std::pair<FilePtr, FilePtr> ends,
                         bool close_on_exec) const {
  const int first = process.files.add(std::move(ends.first), close_on_exec);
  if (first < 0) return first;
  const int second = process.files.add(std::move(ends.second), close_on_exec);
  const SysResult result = second < 0 ? second : write(to, {first, second});
  if (result < 0) {
    process.files.close(first);
    process.files.close(second);
  }
  return result;
}

}  // namespace piccolo::posix
