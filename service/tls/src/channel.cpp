#include "piccolo/tls/detail/channel.hpp"

#include <algorithm>
#include <new>
#include <span>
#include <utility>

#include "piccolo/core/detail/lasting_closers.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/stream_io.hpp"

namespace piccolo::tls::detail {
namespace {

// Four full records. A write takes no more.
constexpr std::size_t unsent_bytes_max = std::size_t{64} << 10U;
// An idle connection keeps no larger buffers.
constexpr std::size_t idle_bytes_max = std::size_t{8} << 10U;

piccolo::detail::LastingClosers& closers_of(const Env& env) noexcept {
  PICCOLO_ASSERT(env.executor.closers() != nullptr,
                 "TLS needs the executor of a `RealWorld` or of a simulated process");
  return *env.executor.closers();
}

}  // namespace

Channel::Owner::Owner(Env& env, piccolo::detail::CloseTimes times, std::size_t closing_max)
    : streams(closers_of(env).create(times, closing_max)), refused(env, times, refused_max) {}

Channel::Owner::~Owner() {
  while (Channel* const each = channels.pop()) each->owner_ = nullptr;
}

Channel::~Channel() {
  if (owner_ != nullptr) owner_->channels.erase(*this);
}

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

// An error code cannot carry the reason and still compare equal to its `Error`.
void Channel::log_reason(Owner& owner) noexcept {
  const char* const reason = session_.take_reason();
  if (reason == nullptr) return;
  try {
    RareLine& line = owner.reasons.try_emplace(reason, LogLevel::warn).first->second;
    env_.log.log(line.count(env_.clock.now()), "TLS with [{}] failed (OpenSSL: {})",
                 remote_endpoint(), reason);
  } catch (...) {  // NOLINT(bugprone-empty-catch): no memory for the line
  }
}

Task<void> Channel::refuse(std::string_view text, Owner& owner) {
  log_reason(owner);
  session_.output() += text;
  const Result<void> sent = co_await send();
  if (sent) owner.refused.close(std::move(below_));
}

Stream Channel::open(std::unique_ptr<Channel> channel, Owner& owner) {
  channel->fibers_.spawn(channel->guard_memory(channel->keep_reading()));
  channel->fibers_.spawn(channel->guard_memory(channel->keep_writing()));
  channel->owner_ = &owner;
  owner.channels.push(*channel);
  channel->kept_closer_ = owner.streams;
  channel->attach(*channel, *owner.streams, StreamLayer::of(channel->below_));
  return Stream(*channel.release());
}

Task<Result<Stream>> Channel::secure(Env& env, Stream stream, SSL_CTX* context, Demand demand,
                                     Owner& owner) {
  auto channel = std::make_unique<Channel>(env, std::move(stream));
  const Result<void> done = co_await channel->handshake(context, std::move(demand));
  if (done) co_return open(std::move(channel), owner);
  if (is_tls_error(done.error()) && done.error() != Error::not_tls) {
    co_await channel->refuse(std::string_view(), owner);
  }
  co_return failure(done.error());
}

Task<void> Channel::guard_memory(Task<void> task) {
  try {
    co_await std::move(task);
  } catch (const std::bad_alloc&) {
    input_end_ = output_error_ = std::make_error_code(std::errc::not_enough_memory);
    try_read();
    try_write();
  }
}

void Channel::start_read() {
  try_read();
  has_space_.notify();
}

// The connection has ended before the peer's closing notice, so the peer was killed or someone has
// cut the connection. Linux reports a killed peer with a FIN or with a reset, depending on its
// unread input, and both give the same error here. A graceful close discards the input, so it has
// no need for the notice.
Result<std::size_t> Channel::read_at_end() const noexcept {
  if (const std::error_code error = input_end_.value_or(std::error_code())) return failure(error);
  if (session_.is_encrypted() && !is_closing()) return failure(std::errc::connection_reset);
  return 0U;
}

void Channel::try_read() noexcept {
  if (reading() == nullptr) return;
  // OpenSSL answers some records by itself, also those of a peer that never reads.
  if (session_.output().size() > 4 * unsent_bytes_max)
    return complete_read(failure(std::errc::no_buffer_space));
  auto got = session_.read(reading()->buffer());
  if (!session_.output().empty()) has_output_.notify();
  if (!got && input_end_) got = read_at_end();
  if (!got) return;
  if (!*got && owner_ != nullptr) log_reason(*owner_);
  undecoded_ = 0;
  complete_read(*got);
}

// Fills the session's buffer even if the program does not read. Session tickets that stayed in the
// kernel would turn the end of this process into a reset.
Task<void> Channel::keep_reading() {
  while (!input_end_) {
    const std::span<std::byte> space = session_.space();
    if (space.empty()) {
      co_await has_space_.wait();
      continue;
    }
    const auto got = co_await below_.read_some(space);
    if (!got || *got == 0) input_end_ = got ? std::error_code() : got.error();
    session_.received(got.value_or(0));
    undecoded_ += got.value_or(0);
    try_read();
  }
}

void Channel::start_write() {
  committed_ = 0;
  try_write();
}

void Channel::try_write() noexcept {
  if (writing() == nullptr) return;
  const bool is_sent = sent_end_ >= payload_end_;
  if (is_sent && committed_ > 0) return complete_write(committed_);
  if (output_error_) return complete_write(failure(output_error_));
  if (is_shut_down_ && committed_ == 0) return complete_write(failure(std::errc::broken_pipe));
  if (!is_sent) return;
  const std::span<const std::byte> data = writing()->data();
  const std::size_t bytes = std::min(data.size(), unsent_bytes_max);
  const Result<void> written = session_.write(data.first(bytes));
  has_output_.notify();
  if (!written) return complete_write(failure(written.error()));
  payload_end_ = output_end();
  committed_ = bytes;
  writing()->commit(bytes);
}

Task<void> Channel::keep_writing() {
  std::string& output = session_.output();
  std::string sending;
  for (bool has_sent_end = false;;) {
    sending.swap(output);
    sending_end_ += sending.size();
    for (auto rest = std::as_bytes(std::span(sending)); !rest.empty() && !output_error_;) {
      const auto taken = co_await below_.write_some(rest);
      // Linux reports a reset once, and the reader may have got it.
      if (!taken) output_error_ = input_end_ && *input_end_ ? *input_end_ : taken.error();
      rest = rest.subspan(taken.value_or(0));
      sent_end_ += taken.value_or(0);
    }
    sending.clear();
    if (sending.capacity() > idle_bytes_max) sending.shrink_to_fit();
    try_write();
    if (!output.empty()) continue;
    if (is_shut_down_ && !std::exchange(has_sent_end, true)) {
      static_cast<void>(below_.shutdown_send());  // a read finds out if the peer is gone
    }
    co_await has_output_.wait();
  }
}

Result<void> Channel::shutdown_send() noexcept {
  if (output_error_) return failure(output_error_);
  is_shut_down_ = true;
  session_.finish();
  try_write();
  has_output_.notify();
  return {};
}

// Counts only the program's bytes: a peer that has closed need not take our close_notify.
StreamBackend::Progress Channel::progress() noexcept {
  const Progress below = below_.backend()->progress();
  const std::uint64_t acknowledged = sent_end_ - std::min(sent_end_, below.unacknowledged);
  const std::uint64_t missing = payload_end_ - std::min(payload_end_, acknowledged);
  // Until the writer resumes, `sent_end_` lacks the bytes of its last write.
  const bool is_exact = sent_end_ == sending_end_;
  return {.unacknowledged = missing,
          .is_lost = missing > 0 && (output_error_ || (below.is_lost && is_exact)),
          .is_buffered = !output_error_ && sent_end_ < output_end(),
          .undecoded = undecoded_,
          .unanswered_for = below.unanswered_for};
}

}  // namespace piccolo::tls::detail
