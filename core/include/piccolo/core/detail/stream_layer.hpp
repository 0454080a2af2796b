#pragma once

// What a server or TLS attaches to a stream, in order to close it gracefully and to see it go idle.

#include "piccolo/core/stream.hpp"

namespace piccolo::detail {

class Closer;

class StreamLayer {
 public:
  StreamLayer(const StreamLayer&) = delete;
  StreamLayer& operator=(const StreamLayer&) = delete;

  // Null if the stream is closed or has none.
  static StreamLayer* of(const Stream& stream) noexcept {
    return stream.is_open() ? stream.backend()->layer_ : nullptr;
  }
  // Closes the stream and those below it as Linux does, without their closers.
  static void close_now(Stream& stream) noexcept;
  // The stream is being closed gracefully, and so needs its closer no more.
  static void begin_close(const Stream& stream) noexcept;
  // Whether the program has ever written to the stream, which must be open.
  static bool has_written(const Stream& stream) noexcept { return stream.backend()->has_written_; }

  StreamLayer& lowest() noexcept { return lower_ != nullptr ? lower_->lowest() : *this; }
  // The program still has the stream, or its peer has not acknowledged all bytes.
  bool is_unfinished() const noexcept {
    return is_attached() && (!is_closing() || highest().backend_->progress().unacknowledged > 0);
  }
  // A read has to wait, or this layer or one above has been closed.
  virtual void changed() noexcept {}

 protected:
  StreamLayer() noexcept = default;
  ~StreamLayer() { detach(); }

  // `closer` gets the stream when its handle is closed. `lower` is null, or the layer of the stream
  // that carries this one.
  void attach(StreamBackend& backend, Closer& closer, StreamLayer* lower) noexcept;
  void carry(StreamLayer& upper) noexcept;
  void detach() noexcept;
  bool is_attached() const noexcept { return backend_ != nullptr; }

  // These concern the highest layer, which is the one that the program uses.
  bool is_closing() const noexcept { return is_attached() && highest().closer_ == nullptr; }
  // It waits in a read, and has read nothing since its last write.
  bool is_idle() const noexcept;
  bool has_read() const noexcept { return highest().backend_->has_read_; }
  void cancel_read() const noexcept { highest().backend_->reading_->cancel(); }

 private:
  friend class piccolo::Stream;
  const StreamLayer& highest() const noexcept {
    return upper_ != nullptr ? upper_->highest() : *this;
  }
  // Returns true if the closer has taken the stream.
  bool handle_closed() noexcept;

  StreamBackend* backend_ = nullptr;
  Closer* closer_ = nullptr;  // null once the program has closed the stream
  StreamLayer* lower_ = nullptr;
  StreamLayer* upper_ = nullptr;
};

}  // namespace piccolo::detail
