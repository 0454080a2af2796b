#include "piccolo/core/stream_io.hpp"

#include "piccolo/core/error.hpp"

namespace piccolo {

Task<Result<void>> read_exactly(Stream& stream, std::span<std::byte> buffer) {
  const Fiber* const fiber = co_await this_fiber();
  for (std::size_t filled = 0; filled < buffer.size();) {
    const auto got = co_await stream.read_some(buffer.subspan(filled));
    if (got && filled + *got < buffer.size()) fiber->undo_effect();
    if (!got || *got == 0) {
      // If another task has closed the stream, it may have destroyed it too.
      const bool is_closed = !got && is_canceled(got.error()) && !fiber->cancel_requested();
      if (filled > 0 && !is_closed) stream.put_back(buffer.first(filled));
      co_return got ? failure(Errc::end_of_stream) : failure(got.error());
    }
    filled += *got;
  }
  co_return Result<void>();
}

Task<Result<void>> write_all(Stream& stream, std::span<const std::byte> data) {
  while (!data.empty()) {
    const auto taken = co_await stream.write_some(data);
    if (!taken) co_return failure(taken.error());
    data = data.subspan(*taken);
  }
  co_return Result<void>();
}

}  // namespace piccolo
