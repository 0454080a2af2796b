// The lines and messages of `Stream`.

#include <cstdint>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/stream_io.hpp"
#include "read_ahead.hpp"

namespace piccolo {
namespace {

constexpr std::size_t prefix_bytes = 4;

// One read gets them all, because they were read ahead. As an operation, it notices a cancellation
// and lets other fibers run.
Task<Result<std::string>> take_buffered(Stream& stream, std::size_t skipped, std::size_t bytes,
                                        std::size_t dropped) {
  std::string text(skipped + bytes + dropped, '\0');
  const auto got = co_await stream.read_some(std::as_writable_bytes(std::span(text)));
  if (!got) co_return failure(got.error());
  text.resize(skipped + bytes);
  text.erase(0, skipped);
  co_return std::move(text);
}

Task<Result<void>> write_owned(Stream& stream, std::string bytes) {
  co_return co_await write_all(stream, std::as_bytes(std::span(bytes)));
}

Task<Result<void>> refuse_message() { co_return failure(Errc::message_too_long); }

}  // namespace

Task<Result<void>> Stream::read_ahead(std::size_t bytes) {
  if (backend_ == nullptr) co_return failure(std::errc::bad_file_descriptor);
  if (backend_->read_ahead_ == nullptr) backend_->read_ahead_ = new detail::ReadAhead();
  detail::ReadAhead& ahead = *backend_->read_ahead_;
  while (ahead.unread().size() < bytes) {
    const auto got = co_await read_some(ahead.inbox());
    if (!got) co_return failure(got.error());
    const Fiber* const fiber = co_await this_fiber();
    fiber->undo_effect();
    if (backend_ == nullptr) co_return failure(std::errc::operation_canceled);  // closed meanwhile
    if (*got == 0) co_return failure(Errc::end_of_stream);
    ahead.keep(*got);
  }
  co_return Result<void>();
}

void Stream::put_back(std::span<const std::byte> bytes) {
  if (backend_ == nullptr) return;
  if (backend_->read_ahead_ == nullptr) backend_->read_ahead_ = new detail::ReadAhead();
  backend_->read_ahead_->put_back(bytes);
}

Task<Result<std::string>> Stream::read_line(std::size_t bytes_max) {
  for (std::size_t searched = 0;;) {
    const auto filled = co_await read_ahead(searched + 1);
    if (!filled) co_return failure(filled.error());
    if (backend_ == nullptr) co_return failure(std::errc::operation_canceled);
    const std::string_view unread = backend_->read_ahead_->unread();
    const std::size_t newline = unread.find('\n', searched);
    std::string_view line = unread.substr(0, newline);
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.size() > bytes_max) co_return failure(Errc::line_too_long);
    if (newline != std::string_view::npos) {
      co_return co_await take_buffered(*this, 0, line.size(), newline + 1 - line.size());
    }
    searched = unread.size();
  }
}

Task<Result<std::string>> Stream::read_message(std::size_t bytes_max) {
  auto filled = co_await read_ahead(prefix_bytes);
  if (!filled) co_return failure(filled.error());
  if (backend_ == nullptr) co_return failure(std::errc::operation_canceled);
  std::size_t bytes = 0;
  for (const char byte : backend_->read_ahead_->unread().substr(0, prefix_bytes)) {
    bytes = bytes << 8U | static_cast<unsigned char>(byte);
  }
  if (bytes > bytes_max) co_return failure(Errc::message_too_long);
  filled = co_await read_ahead(prefix_bytes + bytes);
  if (!filled) co_return failure(filled.error());
  co_return co_await take_buffered(*this, prefix_bytes, bytes, 0);
}

Task<Result<void>> Stream::write_text(std::string_view text) {
  return write_owned(*this, std::string(text));
}

Task<Result<void>> Stream::write_line(std::string_view text) {
  return write_owned(*this, std::string(text) + '\n');
}

Task<Result<void>> Stream::write_message(std::string_view message) {
  if (message.size() > UINT32_MAX) return refuse_message();
  std::string bytes;
  bytes.reserve(prefix_bytes + message.size());
  for (const unsigned shift : {24U, 16U, 8U, 0U})
    bytes += static_cast<char>(message.size() >> shift);
  bytes += message;
  return write_owned(*this, std::move(bytes));
}

Task<Result<void>> Stream::write_message(std::span<const std::byte> message) {
  return write_message(
      std::string_view(reinterpret_cast<const char*>(message.data()), message.size()));
}

}  // namespace piccolo
