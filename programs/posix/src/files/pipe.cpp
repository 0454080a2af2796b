#include "files/pipe.hpp"

#include <algorithm>
#include <bit>

#include "piccolo/core/assert.hpp"

namespace piccolo::posix {

// ---- content ----

std::int64_t Pipe::check_input() const noexcept {
  return pages_.empty() && writers_ > 0 ? -EAGAIN : 0;
}

std::int64_t Pipe::check_output() const noexcept {
  if (!has_readers()) return -EPIPE;
  return free_pages() == 0 ? -EAGAIN : 0;
}

std::int64_t Pipe::read(std::span<std::byte> into) {
  if (pages_.empty()) return check_input();
  std::size_t copied = 0;
  std::size_t dropped = 0;  // the rest of a packet
  for (const Page& each : pages_) {
    const std::size_t count = std::min(into.size() - copied, each.unread().size());
    std::ranges::copy(each.unread().first(count), into.subspan(copied).begin());
    copied += count;
    if (each.is_packet) dropped = each.unread().size() - count;
    if (each.is_packet || copied == into.size()) break;
  }
  discard(copied + dropped);
  return static_cast<std::int64_t>(copied);
}

std::int64_t Pipe::peek(std::span<std::byte> into) const {
  if (pages_.empty()) return check_input();
  std::size_t copied = 0;
  for (const Page& each : pages_) {
    const std::size_t count = std::min(into.size() - copied, each.unread().size());
    std::ranges::copy(each.unread().first(count), into.subspan(copied).begin());
    copied += count;
  }
  return static_cast<std::int64_t>(copied);
}

void Pipe::discard(std::size_t bytes) {
  const bool was_full = free_pages() == 0;
  while (bytes > 0 && !pages_.empty()) {
    Page& first = pages_.front();
    const std::size_t count = std::min(bytes, first.unread().size());
    first.begin += count;
    unread_bytes_ -= count;
    bytes -= count;
    if (first.unread().empty()) pages_.pop_front();
  }
  PICCOLO_ASSERT(pages_.empty() == (unread_bytes_ == 0), "a pipe has miscounted its bytes");
  if (was_full && free_pages() > 0) notify(POLLOUT);
}

void Pipe::put_back(std::span<const std::byte> data) {
  if (data.empty()) return;
  pages_.push_front({{data.begin(), data.end()}, 0, false, false});
  unread_bytes_ += data.size();
  notify(POLLIN);
}

// Whole pages get pages of their own, and the odd bytes join the last page if all of them fit. So
// a write of up to PIPE_BUF bytes is never split.
std::int64_t Pipe::write(std::span<const std::byte> data, bool as_packets) {
  if (data.empty()) return 0;
  if (!has_readers()) return -EPIPE;
  std::span<const std::byte> rest = data;
  const std::size_t odd = data.size() % page;
  if (!pages_.empty() && pages_.back().can_grow && pages_.back().bytes.size() + odd <= page) {
    const auto joined = rest.first(odd);
    pages_.back().bytes.insert(pages_.back().bytes.end(), joined.begin(), joined.end());
    unread_bytes_ += odd;
    rest = rest.subspan(odd);
  }
  while (!rest.empty() && free_pages() > 0) {
    const std::size_t count = std::min(rest.size(), page);
    push(rest.first(count), !as_packets, as_packets);
    rest = rest.subspan(count);
  }
  if (rest.size() == data.size()) return -EAGAIN;
  notify(POLLIN);
  return static_cast<std::int64_t>(data.size() - rest.size());
}

std::size_t Pipe::append(std::span<const std::byte> data, std::uint64_t offset) {
  std::size_t taken = 0;
  while (taken < data.size() && free_pages() > 0) {
    const std::size_t count = std::min(data.size() - taken, page - (offset + taken) % page);
    push(data.subspan(taken, count), false, false);
    taken += count;
  }
  if (taken > 0) notify(POLLIN);
  return taken;
}

std::size_t Pipe::copy_to(Pipe& other, std::size_t bytes) const {
  std::size_t copied = 0;
  for (const Page& each : pages_) {
    if (copied == bytes || other.free_pages() == 0) break;
    const std::size_t count = std::min(bytes - copied, each.unread().size());
    other.push(each.unread().first(count), false, each.is_packet);
    copied += count;
  }
  if (copied > 0) other.notify(POLLIN);
  return copied;
}

void Pipe::push(std::span<const std::byte> data, bool can_grow, bool is_packet) {
  if (drain_ != nullptr) return drain_->take(data);
  pages_.push_back({{data.begin(), data.end()}, 0, can_grow, is_packet});
  unread_bytes_ += data.size();
}

std::int64_t Pipe::set_capacity(std::uint32_t bytes) {
  constexpr std::size_t most_bytes = std::size_t{1} << 20U;  // fs.pipe-max-size
  if (bytes > 1U << 31U) return -EINVAL;
  const std::size_t rounded = std::bit_ceil(std::max<std::size_t>(bytes, page));
  if (rounded > most_bytes) return -EPERM;
  if (rounded / page < pages_.size()) return -EBUSY;
  most_pages_ = rounded / page;
  notify(POLLOUT);
  return static_cast<std::int64_t>(rounded);
}

void Pipe::notify(int events) const noexcept {
  for (const File* const end : ends_) {
    const int mode = end->flags & O_ACCMODE;
    if ((events == POLLIN && mode == O_WRONLY) || (events == POLLOUT && mode == O_RDONLY)) continue;
    end->watchers.notify(events);
  }
}

// ---- ends ----

PipeEnd::PipeEnd(std::shared_ptr<Pipe> pipe, int status_flags, bool is_named)
    : File(status_flags),
      pipe_(std::move(pipe)),
      reads_((status_flags & O_ACCMODE) != O_WRONLY),
      writes_((status_flags & O_ACCMODE) != O_RDONLY) {
  changed_status = pipe_->changed_status_;
  if (is_named && !writes_ && pipe_->writers_ == 0) peers_before_ = pipe_->writers_ever_;
  if (is_named && !reads_ && pipe_->readers_ == 0) peers_before_ = pipe_->readers_ever_;
  const bool is_awaited = (reads_ && pipe_->readers_ == 0) || (writes_ && pipe_->writers_ == 0);
  pipe_->readers_ += reads_ ? 1 : 0;
  pipe_->readers_ever_ += reads_ ? 1 : 0;
  pipe_->writers_ += writes_ ? 1 : 0;
  pipe_->writers_ever_ += writes_ ? 1 : 0;
  if (is_named && is_awaited) pipe_->notify(no_event);
  pipe_->ends_.push_back(this);
}

PipeEnd::~PipeEnd() {
  const std::size_t closed = std::erase(pipe_->ends_, this);
  PICCOLO_ASSERT(closed == 1, "a pipe does not know its end");
  pipe_->readers_ -= reads_ ? 1 : 0;
  pipe_->writers_ -= writes_ ? 1 : 0;
  if (pipe_->has_readers() != (pipe_->writers_ > 0)) pipe_->notify(any_event);
}

bool PipeEnd::has_had_peer() const noexcept {
  return peers_before_ != (reads_ ? pipe_->writers_ever_ : pipe_->readers_ever_);
}

std::int64_t PipeEnd::write(std::span<const std::byte> data) {
  return pipe_->write(data, (flags & O_DIRECT) != 0);
}

std::int64_t PipeEnd::unread_bytes() { return static_cast<std::int64_t>(pipe_->unread_bytes()); }

std::int64_t PipeEnd::status(struct stat& into) const {
  into = {};
  pipe_->describe_(into);
  return 0;
}

int PipeEnd::ready() {
  int events = 0;
  if (reads_ && !pipe_->pages_.empty()) events |= POLLIN;
  if (reads_ && pipe_->writers_ == 0 && has_had_peer()) events |= POLLHUP;
  if (writes_ && pipe_->free_pages() > 0) events |= POLLOUT;
  if (writes_ && !pipe_->has_readers()) events |= POLLERR;
  return events;
}

// ---- opening ----

Pipe* pipe_of(File& file) noexcept {
  const auto* const end = dynamic_cast<const PipeEnd*>(&file);
  return end == nullptr ? nullptr : end->pipe().get();
}

std::expected<FilePtr, std::int64_t> open_fifo(std::weak_ptr<Pipe>& pipe, int flags,
                                               Pipe::Describe describe) {
  if ((flags & O_ACCMODE) == O_ACCMODE || (flags & O_DIRECT) != 0) return std::unexpected(-EINVAL);
  std::shared_ptr<Pipe> shared = pipe.lock();
  if (shared == nullptr) pipe = shared = std::make_shared<Pipe>(std::move(describe));
  if ((flags & (O_ACCMODE | O_NONBLOCK)) == (O_WRONLY | O_NONBLOCK) &&
      shared->check_output() == -EPIPE) {
    return std::unexpected(-ENXIO);
  }
  return std::make_shared<PipeEnd>(std::move(shared), flags, true);
}

bool awaits_peer(const File& opened) noexcept {
  const auto* const end = dynamic_cast<const PipeEnd*>(&opened);
  return end != nullptr && (end->flags & O_NONBLOCK) == 0 && !end->has_had_peer();
}

}  // namespace piccolo::posix
