#pragma once

// The connection of one session of `serve_connections`, and its part in a drain.

#include <list>
#include <memory>

#include "piccolo/core/changes.hpp"
#include "piccolo/core/clock.hpp"
#include "piccolo/core/detail/stream_layer.hpp"

namespace piccolo::detail {

class ServedStream final : public StreamLayer, private Timer {
 public:
  using List = std::list<ServedStream*>;

  // It is in `all` while it exists.
  ServedStream(Clock& clock, const Stream& stream, Closer& closer, List& all);
  ~ServedStream();
  ServedStream(const ServedStream&) = delete;
  ServedStream& operator=(const ServedStream&) = delete;

  // Null unless the stream is that of a session, or is carried by one.
  static ServedStream* below(const Stream& stream) noexcept;

  // Until `follow`, the bytes of the stream are a handshake, and no request.
  void begin_handshake() noexcept { is_in_handshake_ = true; }
  // The session gets this stream, which a wrap has made of the accepted one.
  void follow(const Stream& wrapped, Closer& closer) noexcept;
  // A client that has sent no request yet gets some time for its first one, and the same time again
  // after each step of a handshake. That wait ends by `latest`.
  void drain(TimePoint began, TimePoint latest) noexcept;
  bool is_draining() const noexcept { return is_draining_; }
  // After the session: waits for its orderly close, unless it has given the stream away.
  Task<void> until_closed();

  // Shared with the tasks of `until_draining`, which can outlive the session.
  struct Notice {
    bool is_draining = false;
    bool has_ended = false;
    Changes changed;
  };
  std::shared_ptr<Notice> subscribe();

 private:
  void changed() noexcept override;
  void fire() noexcept override;
  void publish() noexcept;
  void expect_request(TimePoint from) noexcept;

  Clock& clock_;
  List& all_;
  const List::iterator place_;
  std::shared_ptr<Notice> notice_;
  Changes closed_;
  TimePoint first_request_by_;
  TimePoint latest_request_;
  bool is_in_handshake_ = false;
  bool is_draining_ = false;
  bool has_canceled_read_ = false;  // only once, so that a session that tries again does not spin
};

}  // namespace piccolo::detail
