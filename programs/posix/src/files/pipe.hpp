#pragma once

// pipe(7) and fifo(7). As on Linux, the capacity counts pages, however little each one holds.

#include <sys/stat.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "files/file.hpp"

namespace piccolo::posix {

// Reads everything that is written to a pipe, at once.
class PipeDrain {
 public:
  virtual ~PipeDrain() = default;
  virtual void take(std::span<const std::byte> data) = 0;
};

// What all ends share. Functions return a number of bytes or a negative error number.
class Pipe {
 public:
  static constexpr std::size_t page = 4096;
  // Fills in the result of fstat(2).
  using Describe = std::function<void(struct stat&)>;

  explicit Pipe(Describe describe, std::unique_ptr<PipeDrain> drain = nullptr) noexcept
      : describe_(std::move(describe)), drain_(std::move(drain)) {}

  std::int64_t read(std::span<std::byte> into);
  // Unlike `read`, these two take no notice of packets.
  std::int64_t peek(std::span<std::byte> into) const;
  void discard(std::size_t bytes);
  void put_back(std::span<const std::byte> data);  // what was discarded last
  std::int64_t write(std::span<const std::byte> data, bool as_packets);

  // ---- splice(2) ----
  // 0 if there is something to read or no writer, else -EAGAIN.
  std::int64_t check_input() const noexcept;
  // 0 if a page is free, else -EPIPE or -EAGAIN.
  std::int64_t check_output() const noexcept;
  std::size_t free_pages() const noexcept {
    return most_pages_ - std::min(pages_.size(), most_pages_);
  }
  // Adds pages that later writes do not fill up. The data begins at `offset` of the first one.
  std::size_t append(std::span<const std::byte> data, std::uint64_t offset);
  // Adds the first bytes to another pipe, as far as it has room.
  std::size_t copy_to(Pipe& other, std::size_t bytes) const;

  std::size_t unread_bytes() const noexcept { return unread_bytes_; }
  std::size_t capacity() const noexcept { return most_pages_ * page; }
  std::int64_t set_capacity(std::uint32_t bytes);  // F_SETPIPE_SZ
  void end_drain() noexcept { drain_.reset(); }

 private:
  friend class PipeEnd;
  struct Page {
    std::vector<std::byte> bytes;
    std::size_t begin = 0;  // of what is unread
    bool can_grow = false;
    bool is_packet = false;

    std::span<const std::byte> unread() const noexcept { return std::span(bytes).subspan(begin); }
  };

  void push(std::span<const std::byte> data, bool can_grow, bool is_packet);
  void notify(int events) const noexcept;
  bool has_readers() const noexcept { return readers_ > 0 || drain_ != nullptr; }

  Describe describe_;
  std::unique_ptr<PipeDrain> drain_;
  std::shared_ptr<ChangedStatus> changed_status_ = std::make_shared<ChangedStatus>();
  std::deque<Page> pages_;
  std::size_t unread_bytes_ = 0;
  std::size_t most_pages_ = 16;
  std::vector<File*> ends_;
  int readers_ = 0;
  int writers_ = 0;
  std::uint64_t readers_ever_ = 0;
  std::uint64_t writers_ever_ = 0;
};

class PipeEnd final : public File {
 public:
  // The end of a named pipe does not report a hang-up before it has had a peer.
  PipeEnd(std::shared_ptr<Pipe> pipe, int status_flags, bool is_named);
  ~PipeEnd() override;

  std::int64_t read(std::span<std::byte> into) override { return pipe_->read(into); }
  std::int64_t peek(std::span<std::byte> into) override { return pipe_->peek(into); }
  std::int64_t write(std::span<const std::byte> data) override;
  std::int64_t unread_bytes() override;
  std::int64_t status(struct stat& into) const override;
  bool can_change_owner() const noexcept override { return pipe_->drain_ == nullptr; }
  int ready() override;

  const std::shared_ptr<Pipe>& pipe() const noexcept { return pipe_; }
  bool has_had_peer() const noexcept;

 private:
  const std::shared_ptr<Pipe> pipe_;
  const bool reads_;
  const bool writes_;
  // How often the other end had been opened when this one was opened without it.
  std::optional<std::uint64_t> peers_before_;
};

// Null if the file is not a pipe.
Pipe* pipe_of(File& file) noexcept;

// Opens a named pipe; `pipe` belongs to its inode. Fails with ENXIO or EINVAL. The call must then
// wait for the watchers of the file while `awaits_peer` is true.
std::expected<FilePtr, std::int64_t> open_fifo(std::weak_ptr<Pipe>& pipe, int flags,
                                               Pipe::Describe describe);
bool awaits_peer(const File& opened) noexcept;

}  // namespace piccolo::posix
