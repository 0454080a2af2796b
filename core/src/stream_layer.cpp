#include "piccolo/core/detail/stream_layer.hpp"

#include <utility>

#include "piccolo/core/detail/closer.hpp"
#include "read_ahead.hpp"

namespace piccolo::detail {

void StreamLayer::close_now(Stream& stream) noexcept {
  for (StreamLayer* each = of(stream); each != nullptr; each = each->lower_)
    each->closer_ = nullptr;
  stream.close();
}

void StreamLayer::attach(StreamBackend& backend, Closer& closer, StreamLayer* lower) noexcept {
  PICCOLO_ASSERT(backend.layer_ == nullptr, "a stream has two layers");
  backend.layer_ = this;
  backend_ = &backend;
  closer_ = &closer;
  if (lower != nullptr) lower->carry(*this);
}

void StreamLayer::carry(StreamLayer& upper) noexcept {
  if (upper_ != nullptr) upper_->lower_ = nullptr;
  upper_ = &upper;
  upper.lower_ = this;
}

void StreamLayer::detach() noexcept {
  if (backend_ != nullptr) std::exchange(backend_, nullptr)->layer_ = nullptr;
  if (lower_ != nullptr) std::exchange(lower_, nullptr)->upper_ = nullptr;
  if (upper_ != nullptr) std::exchange(upper_, nullptr)->lower_ = nullptr;
}

void StreamLayer::begin_close(const Stream& stream) noexcept {
  if (StreamLayer* const layer = of(stream)) layer->closer_ = nullptr;
}

bool StreamLayer::is_idle() const noexcept {
  if (!is_attached() || is_closing()) return false;
  StreamBackend& stream = *highest().backend_;
  if (stream.read_ahead_ != nullptr && !stream.read_ahead_->unread().empty()) return false;
  return stream.reading_ != nullptr && stream.writing_ == nullptr &&
         stream.last_transfer_ != StreamBackend::Transfer::read && stream.progress().undecoded == 0;
}

bool StreamLayer::handle_closed() noexcept {
  if (closer_ != nullptr) {
    std::exchange(closer_, nullptr)->close(Stream(*backend_));  // which can destroy this layer
    return true;
  }
  StreamLayer& watching = lowest();
  detach();
  watching.changed();
  return false;
}

}  // namespace piccolo::detail
