#include "piccolo/tls/detail/channel.hpp"

#include <algorithm>
#include <chrono>
#include <span>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::tls::detail {
namespace {

// Four full records. Writes wait while this much is not sent.
constexpr std::size_t unsent_bytes_max = std::size_t{64} << 10U;
// An idle connection keeps no larger buffers.
constexpr std::size_t idle_bytes_max = std::size_t{8} << 10U;
constexpr Duration linger_time = std::chrono::seconds(10);
constexpr Duration refusal_time = std::chrono::milliseconds(500);

}  // namespace

Task<Result<void>> Channel::receive() {
  const std::span<std::byte> space = session_.space();
  const auto got = co_await below_.read_some(space);
  if (!got) co_return failure(got.error());
  if (*got == 0) co_return failure(Errc::end_of_stream);
  session_.received(*got);
  co_return Result<void>();
}

Task<Result<void>> Channel::send() {
  const std::string bytes = std::exchange(session_.output(), {});
  const Result<void> sent = co_await write_all(below_, std::as_bytes(std::span(bytes)));
  co_return sent;
}

Task<Result<bool>> Channel::peer_begins_tls() {
  while (!session_.peer_begins_tls().has_value()) {
    const Result<void> got = co_await receive();
    if (!got) co_return failure(got.error());
  }
  co_return *session_.peer_begins_tls();
}

Task<Result<void>> Channel::handshake(SSL_CTX* context, Demand demand) {
  session_.begin(context, std::move(demand), env_.clock.wall_now());
  for (;;) {
    const Result<bool> is_complete = session_.handshake();
    if (!is_complete) co_return failure(is_complete.error());
    Result<void> step = co_await send();
    if (!step || *is_complete) co_return step;
    step = co_await receive();
    if (!step) co_return step;
  }
}

Task<void> Channel::refuse(std::string_view text) {
  session_.output() += text;
  const Result<void> drained = co_await with_timeout(env_.clock, refusal_time, drain());
  static_cast<void>(drained);  // the connection ends either way
}

Task<Result<void>> Channel::drain() {
  Result<void> step = co_await send();
  if (step) step = below_.shutdown_send();
  if (!step) co_return step;
  const ByteBuffer ignored(idle_bytes_max);
  for (std::size_t bytes = 0; bytes < unsent_bytes_max;) {
    const auto got = co_await below_.read_some(ignored.bytes());
    if (!got || *got == 0) break;
    bytes += *got;
  }
  co_return step;
}

Stream Channel::open(std::unique_ptr<Channel> channel, Owner& owner) {
  Channel& self = *channel;
  self.reader_ = self.start(self.keep_reading(), 1);
  self.writer_ = self.start(self.keep_writing(), 2);
  self.place_ = owner.channels.insert(owner.channels.end(), std::move(channel));
  self.owner_ = &owner;
  return Stream(self);
}

Task<Result<Stream>> Channel::secure(Env& env, Stream stream, SSL_CTX* context, Demand demand,
                                     Owner& owner) {
  auto channel = std::make_unique<Channel>(env, std::move(stream));
  const Result<void> done = co_await channel->handshake(context, std::move(demand));
  if (done) co_return open(std::move(channel), owner);
  if (is_tls_error(done.error()) && done.error() != Error::not_tls) {
    co_await channel->refuse(std::string_view());
  }
  co_return failure(done.error());
}

std::unique_ptr<Fiber> Channel::start(Task<void> task, std::uint64_t number) {
  piccolo::Executor& executor = env_.executor;
  executor.reserve_for_new_fiber();
  const std::uint64_t id = mix(mix(executor.current()->id(), site_hash("tls")), number);
  auto fiber =
      std::make_unique<Fiber>(executor, static_cast<FiberOwner&>(*this), std::move(task), id);
  executor.post(*fiber);
  return fiber;
}

void Channel::start_read() {
  if (!try_read() && std::exchange(is_reader_idle_, false)) reader_wake_.try_send(Wake());
}

// False if the read needs more bytes. An end without TLS' own notice is an ordinary end: many
// clients send none, and the protocols above know where their messages end.
bool Channel::try_read() noexcept {
  if (reading() == nullptr) return true;
  // OpenSSL answers some records by itself, also those of a peer that never reads.
  if (session_.output().size() > 4 * unsent_bytes_max) {
    complete_read(failure(std::errc::no_buffer_space));
    return true;
  }
  auto got = session_.read(reading()->buffer());
  wake_writer();
  if (!got && input_end_) got = *input_end_ ? Result<std::size_t>(failure(*input_end_)) : 0U;
  if (got) complete_read(*got);
  return got.has_value();
}

// Reads only for a pending read, so that a peer cannot send more than the program takes.
Task<void> Channel::keep_reading() {
  while (!is_released_) {
    if (try_read()) {
      is_reader_idle_ = true;
      const auto woken = co_await reader_wake_.receive();
      static_cast<void>(woken);  // only `release` cancels it
      continue;
    }
    const std::span<std::byte> space = session_.space();
    const auto got = co_await below_.read_some(space);
    if (got && *got > 0) {
      session_.received(*got);
    } else {
      input_end_ = got ? std::error_code() : got.error();
    }
  }
  reader_->retract_cancel();
  const auto slept = co_await env_.clock.sleep_for(linger_time);
  static_cast<void>(slept);  // nothing cancels it
}

void Channel::start_write() { try_write(); }

void Channel::try_write() noexcept {
  if (writing() == nullptr) return;
  if (output_error_) return complete_write(failure(output_error_));
  if (is_shut_down_) return complete_write(failure(std::errc::broken_pipe));
  if (session_.output().size() + sending_.size() >= unsent_bytes_max) return;
  const std::span<const std::byte> data = writing()->data();
  const std::size_t bytes = std::min(data.size(), unsent_bytes_max);
  const Result<void> written = session_.write(data.first(bytes));
  wake_writer();
  complete_write(written ? Result<std::size_t>(bytes) : failure(written.error()));
}

void Channel::wake_writer() noexcept {
  const bool has_work = !session_.output().empty() || is_shut_down_;
  if (has_work && std::exchange(is_writer_idle_, false)) writer_wake_.try_send(Wake());
}

Task<void> Channel::keep_writing() {
  std::string& output = session_.output();
  for (bool has_sent_end = false;;) {
    sending_.swap(output);
    for (auto rest = std::as_bytes(std::span(sending_)); !rest.empty() && !output_error_;) {
      const auto taken = co_await below_.write_some(rest);
      if (!taken) output_error_ = taken.error();
      rest = rest.subspan(taken.value_or(0));
    }
    sending_.clear();
    try_write();
    if (!output.empty()) continue;
    if (is_released_) co_return;
    if (is_shut_down_ && !std::exchange(has_sent_end, true)) {
      static_cast<void>(below_.shutdown_send());  // a read finds out if the peer is gone
    }
    if (sending_.capacity() > idle_bytes_max) sending_.shrink_to_fit();
    if (output.capacity() > idle_bytes_max) output.shrink_to_fit();
    is_writer_idle_ = true;
    const auto woken = co_await writer_wake_.receive();
    static_cast<void>(woken);  // nothing cancels it
  }
}

Result<void> Channel::shutdown_send() noexcept {
  if (output_error_) return failure(output_error_);
  is_shut_down_ = true;
  session_.finish();
  try_write();
  wake_writer();
  return {};
}

void Channel::release() noexcept {
  if (!reader_) {
    owner_->channels.erase(place_);
    return;
  }
  ++owner_->closing;
  is_released_ = is_shut_down_ = true;
  session_.finish();
  wake_writer();
  reader_->request_cancel();
}

// After `release`: the writer has sent the rest, or the reader has waited long enough for that.
// Before, a fiber ends only if a backend below has run out of memory.
void Channel::fiber_finished(Fiber& /*fiber*/) noexcept {
  if (is_released_) {
    --owner_->closing;
    owner_->ended.notify();
    owner_->channels.erase(place_);
    return;
  }
  is_reader_idle_ = is_writer_idle_ = false;
  reader_.reset();
  writer_.reset();
  input_end_ = output_error_ = std::make_error_code(std::errc::not_enough_memory);
  try_read();
  try_write();
}

}  // namespace piccolo::tls::detail
