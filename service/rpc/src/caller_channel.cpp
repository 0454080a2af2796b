#include "caller_channel.hpp"

#include "piccolo/rpc/streams.hpp"

namespace piccolo::rpc::detail {

CallerChannel::CallerChannel(std::shared_ptr<void> peer, CallQueue& queue, const Options& how,
                             StreamAccount& account, CallCounts& counts, std::string_view name,
                             std::string body)
    : SharedPeerState{std::move(peer)},
      Channel(how, account, counts, false),
      queue_(queue),
      name_(name),
      body_(std::move(body)),
      began_(queue.env.clock.now()),
      place_(queue.waiting_streams.insert(queue.waiting_streams.end(), this)) {
  counts.is_stream = true;
}

void CallerChannel::set_timeout(Duration timeout) {
  deadline_ = saturating_add(began_, timeout);
  if (deadline_ != TimePoint::max()) return queue_.env.clock.arm(*this, deadline_);
  // Only for the hint of `never_sent`.
  if (!queue_.has_started)
    queue_.env.clock.arm(*this, saturating_add(began_, options.silence_timeout));
}

void CallerChannel::leave_queue() noexcept {
  if (place_) queue_.waiting_streams.erase(*std::exchange(place_, std::nullopt));
}

void CallerChannel::open(Link& link) noexcept {
  leave_queue();
  Connection& connection = link.connection();
  const TimePoint now = queue_.env.clock.now();
  const std::string body = std::move(body_);
  try {
    if ((connection.theirs().features & feature_streams) == 0) {
      queue_.env.log.log(queue_.old_server.count(now),
                         "Cannot open the stream {:?}: [{}] only takes calls; upgrade it to "
                         "Piccolo 0.5.0 or later",
                         name_, queue_.address);
      return close(StreamError::streams_not_supported);
    }
    if (body.size() > connection.theirs().message_bytes_max) return close(Error::request_too_long);
    attach(connection, ++queue_.last_id);
    connection.send({.kind = Kind::open,
                     .id = id_,
                     .timeout_ms = whole_milliseconds(deadline_ - now),
                     .name = name_,
                     .body = body});
    link_ = &link;
  } catch (const std::bad_alloc&) {
    close(std::make_error_code(std::errc::not_enough_memory));
  }
}

void CallerChannel::give_up(const std::error_code& why) noexcept {
  if (link_ != nullptr) link_->give_up(id_);
  close(why);
}

void CallerChannel::failed(const std::error_code& error) noexcept {
  // If the end has arrived already, `closed` has counted the stream as a success.
  if (why_closed_ == Errc::end_of_stream) counts_.add_error(error);
  give_up(error);
}

void CallerChannel::closed() noexcept {
  Clock& clock = queue_.env.clock;
  leave_queue();
  if (queued()) clock.disarm(*this);
  counts_.add(clock.now() - began_,
              why_closed_ == Errc::end_of_stream ? std::error_code() : why_closed_);
  if (link_ != nullptr) std::exchange(link_, nullptr)->buffers_changed();
}

void CallerChannel::fire() noexcept {
  const std::error_code why =
      place_ ? queue_.never_sent() : std::make_error_code(std::errc::timed_out);
  if (deadline_ != TimePoint::max()) give_up(why);
}

}  // namespace piccolo::rpc::detail
