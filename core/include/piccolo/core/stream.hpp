#pragma once

// A stream of bytes to a peer: TCP as a program sees it. `Stream` is a move-only handle; the
// environment owns its backend. Destroying the handle closes the stream.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/operation.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo {

class ReadOperation;
class WriteOperation;

namespace detail {
class ReadAhead;
class StreamLayer;
}  // namespace detail

// Detects that a silent peer is gone, like SO_KEEPALIVE: if the peer does not answer the probes,
// the stream fails with `timed_out`. The defaults are those of Linux (tcp(7)).
struct KeepAlive {
  bool enabled = false;
  Duration idle = std::chrono::hours(2);         // silence before the first probe
  Duration interval = std::chrono::seconds(75);  // between probes
  std::uint32_t probes = 9;                      // unanswered probes before the stream fails
};

// The part of a `Stream` that depends on the environment.
// Implemented by each environment. At most one read and one write are pending at a time; the
// operations check this before they call `start_read` or `start_write`.
class StreamBackend {
 public:
  // Completes `reading()`, now or later, with `complete_read`.
  virtual void start_read() = 0;
  virtual void start_write() = 0;
  virtual Result<void> shutdown_send() noexcept = 0;
  virtual Result<void> set_keep_alive(const KeepAlive& how) noexcept = 0;
  virtual Endpoint local_endpoint() const noexcept = 0;
  virtual Endpoint remote_endpoint() const noexcept = 0;
  // Called when the handle is closed. Closes the connection as Linux does and frees whatever is no
  // longer needed. No operation is pending.
  virtual void release() noexcept = 0;

  // What has become of the bytes that were written.
  struct Progress {
    std::uint64_t unacknowledged = 0;  // by the peer's host, as SIOCOUTQ counts them without a FIN
    bool is_lost = false;              // the connection has ended, so they never will be
    bool is_buffered = false;          // some output has not even reached the kernel
    std::uint64_t undecoded = 0;       // input that has arrived since a read last returned bytes
    // How long the peer's host has sent nothing, if TCP has had to repeat itself; otherwise 0.
    Duration unanswered_for{0};
  };
  virtual Progress progress() noexcept { return {}; }
  // Whether the connection no longer exists, after a reset or an orderly close of both directions.
  // That is when getpeername(2) fails.
  virtual bool has_ended() noexcept { return false; }
  // For servers: false if keeping this stream leaves too few descriptors for the node's files.
  virtual bool leave_spare_descriptors() noexcept { return true; }

  StreamBackend(const StreamBackend&) = delete;
  StreamBackend& operator=(const StreamBackend&) = delete;

 protected:
  StreamBackend() noexcept = default;
  ~StreamBackend() = default;

  // Null if none is pending, and also while a `race` holds it back.
  ReadOperation* reading() const noexcept;
  WriteOperation* writing() const noexcept;
  void complete_read(Result<std::size_t> result) noexcept;
  void complete_write(Result<std::size_t> result) noexcept;

 private:
  friend class Stream;
  friend class ReadOperation;
  friend class WriteOperation;
  friend class detail::StreamLayer;
  enum class Transfer : std::uint8_t { none, read, write };

  ReadOperation* reading_ = nullptr;
  WriteOperation* writing_ = nullptr;
  detail::ReadAhead* read_ahead_ = nullptr;  // owned by the handle; null until it is needed
  detail::StreamLayer* layer_ = nullptr;
  Transfer last_transfer_ = Transfer::none;
  bool has_read_ = false;
  bool has_written_ = false;
};

class Stream {
 public:
  struct ReadSome;
  struct WriteSome;

  Stream() noexcept = default;
  explicit Stream(StreamBackend& backend) noexcept : backend_(&backend) {}
  Stream(Stream&& other) noexcept : backend_(std::exchange(other.backend_, nullptr)) {}
  Stream& operator=(Stream&& other) noexcept {
    if (this != &other) {
      close();
      backend_ = std::exchange(other.backend_, nullptr);
    }
    return *this;
  }
  ~Stream() { close(); }

  // `Result<size_t>`: at least one byte, or 0 if the peer has closed its direction (or `buffer` is
  // empty). Fails with `connection_reset`, `timed_out` (the peer stopped acknowledging),
  // `operation_canceled`, `concurrent_read`, `bad_file_descriptor` (closed here). The buffer must
  // stay valid until the operation completes.
  [[nodiscard]] ReadSome read_some(std::span<std::byte> buffer) noexcept;

  // `Result<size_t>`: the number of bytes copied into the send buffer, at least one (0 only if
  // `data` is empty). Waits while the buffer is full. Fails like a read, and with `broken_pipe`
  // after `shutdown_send` or if the stream is known to be broken.
  [[nodiscard]] WriteSome write_some(std::span<const std::byte> data) noexcept;

  // Lines and messages. The stream must not be moved or destroyed before these tasks have ended.
  //
  // A read that fails or times out consumes nothing. Bytes that arrive with a line or a message
  // stay in the stream for the next read of any kind. Reads fail like `read_some`, and with
  // `end_of_stream` if the peer closes its direction first, also within a line or a message.

  // The next line, without its "\n" or "\r\n". Fails with `line_too_long` if it has more than
  // `bytes_max` bytes.
  Task<Result<std::string>> read_line(std::size_t bytes_max = std::size_t{64} << 10U);
  // The next message, without its prefix: four bytes with its length, big-endian. Fails with
  // `message_too_long` as soon as the prefix is above `bytes_max`.
  Task<Result<std::string>> read_message(std::size_t bytes_max = std::size_t{1} << 20U);

  // These copy their argument at once, so it may be a temporary, and write all of it. They fail
  // like `write_some`. A part may have been sent by then, so close the stream.
  Task<Result<void>> write_text(std::string_view text);
  Task<Result<void>> write_line(std::string_view text);  // adds "\n"
  // Adds the prefix. Fails with `message_too_long` from 4 GiB on.
  Task<Result<void>> write_message(std::string_view message);
  Task<Result<void>> write_message(std::span<const std::byte> message);

  // Closes this direction after the data written so far (FIN). Reading still works. Does not wait.
  Result<void> shutdown_send() noexcept;

  // Off by default. `idle` and `interval` must be whole seconds from 1 to 32,767, and `probes` 1 to
  // 127, which are the kernel's limits. Other values are `invalid_argument`.
  Result<void> set_keep_alive(const KeepAlive& how) noexcept;

  // Closes both directions. Written bytes are still delivered if the peer is reachable. But if
  // there is unread input, the connection is reset, as on Linux. Pending operations complete with
  // `operation_canceled`. A stream of TLS or of `serve_connections` is closed in order instead, in
  // the background: see close_gracefully.hpp.
  void close() noexcept;

  bool is_open() const noexcept { return backend_ != nullptr; }
  // For other parts of the same environment; null if it is closed.
  StreamBackend* backend() const noexcept { return backend_; }
  // The stream must be open.
  Endpoint local_endpoint() const noexcept;
  Endpoint remote_endpoint() const noexcept;

 private:
  // Reads from the backend until at least `bytes` wait in the stream.
  Task<Result<void>> read_ahead(std::size_t bytes);
  friend Task<Result<void>> read_exactly(Stream& stream, std::span<std::byte> buffer);
  // The next read returns these bytes first.
  void put_back(std::span<const std::byte> bytes);

  StreamBackend* backend_ = nullptr;
};

// The state of a pending `read_some`.
class ReadOperation final : public BasicOperation<ReadOperation, std::size_t> {
 public:
  static constexpr bool takes_effect = true;
  explicit ReadOperation(const Stream::ReadSome& description) noexcept;
  ~ReadOperation() { abandon(); }
  std::span<std::byte> buffer() const noexcept { return buffer_; }

  void start();
  void forget() noexcept { backend_->reading_ = nullptr; }

 private:
  [[gnu::noinline]] void start_with_checks();

  StreamBackend* backend_;
  std::span<std::byte> buffer_;
};

// The state of a pending `write_some`.
class WriteOperation final : public BasicOperation<WriteOperation, std::size_t> {
 public:
  static constexpr bool takes_effect = true;
  explicit WriteOperation(const Stream::WriteSome& description) noexcept;
  ~WriteOperation() { abandon(); }
  std::span<const std::byte> data() const noexcept { return data_; }
  // The backend will send so many bytes in any case, so a cancellation reports them as written.
  void commit(std::size_t bytes) noexcept {
    backend_->last_transfer_ = StreamBackend::Transfer::write;
    backend_->has_written_ = true;
    commit_to(bytes);
  }

  void start();
  void forget() noexcept { backend_->writing_ = nullptr; }

 private:
  [[gnu::noinline]] void finish_at_once() noexcept;  // without the backend

  StreamBackend* backend_;
  std::span<const std::byte> data_;
};

// The awaitable that `read_some` returns.
struct Stream::ReadSome {
  using operation_type = ReadOperation;
  StreamBackend* backend;
  std::span<std::byte> buffer;
};

// The awaitable that `write_some` returns.
struct Stream::WriteSome {
  using operation_type = WriteOperation;
  StreamBackend* backend;
  std::span<const std::byte> data;
};

inline ReadOperation* StreamBackend::reading() const noexcept {
  return detail::unless_held(reading_);
}

inline WriteOperation* StreamBackend::writing() const noexcept {
  return detail::unless_held(writing_);
}

inline void StreamBackend::complete_read(Result<std::size_t> result) noexcept {
  last_transfer_ = Transfer::read;
  has_read_ = true;
  std::exchange(reading_, nullptr)->finish(result);
}

inline void StreamBackend::complete_write(Result<std::size_t> result) noexcept {
  last_transfer_ = Transfer::write;
  has_written_ = true;
  std::exchange(writing_, nullptr)->finish(result);
}

inline ReadOperation::ReadOperation(const Stream::ReadSome& description) noexcept
    : backend_(description.backend), buffer_(description.buffer) {}

inline WriteOperation::WriteOperation(const Stream::WriteSome& description) noexcept
    : backend_(description.backend), data_(description.data) {}

inline void ReadOperation::start() {
  const bool is_plain = backend_ != nullptr && backend_->reading_ == nullptr &&
                        backend_->read_ahead_ == nullptr && backend_->layer_ == nullptr &&
                        !buffer_.empty();
  if (!is_plain) [[unlikely]]
    return start_with_checks();
  backend_->reading_ = this;
  if (!is_held()) backend_->start_read();
}

inline void WriteOperation::start() {
  if (backend_ == nullptr || backend_->writing_ != nullptr || data_.empty()) [[unlikely]]
    return finish_at_once();
  backend_->writing_ = this;
  if (!is_held()) backend_->start_write();
}

inline Stream::ReadSome Stream::read_some(std::span<std::byte> buffer) noexcept {
  return ReadSome{backend_, buffer};
}

inline Stream::WriteSome Stream::write_some(std::span<const std::byte> data) noexcept {
  return WriteSome{backend_, data};
}

}  // namespace piccolo
