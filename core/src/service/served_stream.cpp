#include "served_stream.hpp"

#include <algorithm>
#include <chrono>
#include <new>

#include "piccolo/core/serve_options.hpp"

namespace piccolo {
namespace detail {
namespace {

// A client that has just connected expects an answer. HTTP clients only retry on a connection that
// they have used before.
constexpr Duration first_request_wait = std::chrono::milliseconds(500);

Task<Result<void>> wait_for_notice(std::shared_ptr<ServedStream::Notice> notice) {
  Result<void> waited;
  while (waited && (!notice || !notice->is_draining)) {
    if (!notice || notice->has_ended) co_return failure(std::errc::operation_canceled);
    waited = co_await notice->changed.wait();
  }
  co_return waited;
}

}  // namespace

ServedStream::ServedStream(Clock& clock, const Stream& stream, Closer& closer, List& all)
    : clock_(clock), all_(all), place_(all.insert(all.end(), this)) {
  attach(*stream.backend(), closer, nullptr);
}

ServedStream::~ServedStream() {
  if (queued()) clock_.disarm(*this);
  all_.erase(place_);
  detach();
  publish();
}

ServedStream* ServedStream::below(const Stream& stream) noexcept {
  StreamLayer* const layer = of(stream);
  return layer != nullptr ? dynamic_cast<ServedStream*>(&layer->lowest()) : nullptr;
}

// TLS has stacked its layer on this one, but a user's own backend has not.
void ServedStream::follow(const Stream& wrapped, Closer& closer) noexcept {
  is_in_handshake_ = false;
  expect_request(clock_.now());
  if (!wrapped.is_open() || below(wrapped) != nullptr) return;
  if (StreamLayer* const layer = of(wrapped)) return carry(layer->lowest());
  detach();
  attach(*wrapped.backend(), closer, nullptr);
}

void ServedStream::expect_request(TimePoint from) noexcept {
  first_request_by_ = std::min(from + first_request_wait, latest_request_);
}

void ServedStream::drain(TimePoint began, TimePoint latest) noexcept {
  latest_request_ = latest;
  expect_request(began);
  is_draining_ = true;
  changed();
}

Task<void> ServedStream::until_closed() {
  for (Result<void> waited; waited && is_closing();) waited = co_await closed_.wait();
}

std::shared_ptr<ServedStream::Notice> ServedStream::subscribe() {
  if (!notice_) notice_ = std::make_shared<Notice>();
  publish();
  return notice_;
}

void ServedStream::publish() noexcept {
  if (!notice_) return;
  notice_->is_draining = is_draining_;
  notice_->has_ended = !is_attached() || is_closing();
  if (notice_->is_draining || notice_->has_ended) notice_->changed.notify();
}

// The timer lets a request that has arrived already reach the read.
void ServedStream::changed() noexcept {
  publish();
  if (!is_attached()) closed_.notify();
  if (!is_draining_ || !is_idle()) return;
  if (queued()) clock_.disarm(*this);
  if (is_in_handshake_) expect_request(clock_.now());
  const bool has_had_request = has_read() && !is_in_handshake_;
  try {
    clock_.arm(*this, has_had_request ? clock_.now() : std::max(clock_.now(), first_request_by_));
  } catch (const std::bad_alloc&) {
    fire();
  }
}

void ServedStream::fire() noexcept {
  if (notice_ || has_canceled_read_ || !is_idle()) return;
  has_canceled_read_ = true;
  cancel_read();
}

}  // namespace detail

bool is_draining(const Stream& stream) noexcept {
  const detail::ServedStream* const served = detail::ServedStream::below(stream);
  return served != nullptr && served->is_draining();
}

Task<Result<void>> until_draining(const Stream& stream) {
  detail::ServedStream* const served = detail::ServedStream::below(stream);
  return detail::wait_for_notice(served != nullptr ? served->subscribe() : nullptr);
}

}  // namespace piccolo
