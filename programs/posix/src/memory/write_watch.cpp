#include "memory/write_watch.hpp"

#include <sys/mman.h>

#include <utility>

namespace piccolo::posix {
namespace {

constinit thread_local WriteWatch* first_running = nullptr;

// Unlike `protect_pages`, this does not stop the watch.
bool protect(std::uint64_t address, std::uint64_t size, int protection) noexcept {
  return ::mprotect(bytes_at(address, size).data(), size, protection) == 0;
}

}  // namespace

void WriteWatch::start(Extent addresses, const Pages& written) {
  stop();
  addresses_ = addresses;
  written_ = written;
  next_ = std::exchange(first_running, this);
  const std::size_t count = addresses.size() / page_bytes;
  for (std::size_t first = 0, end = 0; first < count; first = end + 1) {
    for (end = first; end < count && !written[end];) ++end;
    if (end != first &&
        !protect(addresses.begin + first * page_bytes, (end - first) * page_bytes, PROT_READ))
      return stop();
  }
}

void WriteWatch::stop() noexcept {
  if (!is_running()) return;
  protect(addresses_.begin, addresses_.size(), PROT_READ | PROT_WRITE);
  addresses_ = {};
  WriteWatch** link = &first_running;
  while (*link != this) link = &(*link)->next_;
  *link = next_;
}

void WriteWatch::stop_all(Extent addresses) noexcept {
  for (WriteWatch* each = first_running; each != nullptr; each = each->next_) {
    if (each->addresses_.begin < addresses.end && addresses.begin < each->addresses_.end)
      each->stop();
  }
}

bool WriteWatch::repair(std::uint64_t address) noexcept {
  WriteWatch* watch = first_running;
  while (watch != nullptr && !watch->addresses_.contains(address)) watch = watch->next_;
  if (watch == nullptr) return false;
  const std::size_t page = (address - watch->addresses_.begin) / page_bytes;
  if (watch->written_[page]) return false;
  watch->written_[page] = true;
  if (!protect(address / page_bytes * page_bytes, page_bytes, PROT_READ | PROT_WRITE))
    watch->stop();
  return true;
}

}  // namespace piccolo::posix
