// Reading requests, executing them, and sending replies and messages.

#include "clients/client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "clients/discovery.hpp"
#include "piccolo/node/store/tls.hpp"
#include "protocol/glob.hpp"
#include "protocol/parts.hpp"

namespace piccolo::store {
namespace {

// Idle connections may stay, but those of machines that are gone end after some minutes.
KeepAlive keep_alive() noexcept {
  KeepAlive how;
  how.enabled = true;
  how.idle = std::chrono::minutes(5);
  how.interval = std::chrono::minutes(1);
  how.probes = 3;
  return how;
}

// `pattern`: null if the subscription is for the channel.
void push_publication(Reply reply, const std::string_view* pattern, const Publication& message) {
  reply.push(pattern != nullptr ? 4 : 3);
  reply.bulk(pattern != nullptr ? "pmessage" : "message");
  if (pattern != nullptr) reply.bulk(*pattern);
  reply.bulk(message.channel);
  reply.bulk(message.text);
}

}  // namespace

Client::Client(Port& port, Stream stream, Fiber& fiber)
    : port_(port),
      fiber_(fiber),
      stream_(std::move(stream)),
      client_(port.env, stream_, *this),
      session_(port.sessions, *this, ++port.counters.accepted, stream_.remote_endpoint()),
      pace_(port.turns, port.env.clock),
      share_(port.buffers, session_.id, [this] { exceeded_total(); }),
      login_alarm_(port.env.clock, [this] { missed_login(); }),
      message_alarm_(port.env.clock, [this] { interrupt_read(); }),
      staleness_(port.stale, fiber,
                 [this] { return session_.subscriber.size() > 0 && !is_executing_write_; }) {
  ++port.counters.connected;
}

Task<void> Client::serve() {
  const Result<void> kept_alive = stream_.set_keep_alive(keep_alive());
  static_cast<void>(kept_alive);  // fails only if the client is gone
  Tls* const tls = port_.options.tls;
  take_place(session_.is_authenticated && tls == nullptr);
  if (tls != nullptr) {
    Result<Stream> secure = co_await tls->accept_client(std::move(stream_));
    is_gone_ = !secure;
    if (secure) stream_ = *std::move(secure);
  }
  co_await converse();
  co_await leave();
}

Task<void> Client::converse() {
  const bool sends_each_run = port_.env.probes.buggify("replies sent after each run");
  const bool always_stalls = port_.env.probes.buggify("each run stalls");
  const std::size_t enough = sends_each_run ? 0 : short_part_bytes;
  while (is_served()) {
    if (session_.is_authenticated != is_logged_in_) take_place(session_.is_authenticated);
    account();
    const bool is_idle = connection_.needs_input() || session_.has_ended;
    if (connection_.replies().size() > (is_idle ? 0 : enough)) co_await send();
    if (session_.has_ended || !is_served()) co_return;
    if (pace_.is_due()) co_await pace_.pause();
    if (is_idle) {
      const std::span<std::byte> space = connection_.space();
      begin_read();
      const auto got = co_await client_.read_some(space);
      end_read(got);
    }
    if (session_.subscriber.waiting() > 0) co_await deliver();
    port_.database.check_contact();
    if (!is_served()) co_return;
    const Run run = connection_.next_run(2 * pace_.step() / Pace::work_per_request);
    port_.counters.commands += run.answered + run.count;
    pace_.add((run.answered + run.count) * Pace::work_per_request);
    if (run.count > 0) co_await execute(run);
    if (run.count > 0 && always_stalls) pace_.add_stall(std::chrono::microseconds(500));
    if (pace_.has_stalled()) co_await pause_after_stall();
  }
}

void Client::begin_read() {
  account();
  is_reading_ = true;
  if (session_.subscriber.waiting() > 0) message_alarm_.set(Duration::zero());
}

void Client::end_read(const Result<std::size_t>& got) {
  is_reading_ = false;
  message_alarm_.stop();
  if (std::exchange(is_interrupted_, false)) fiber_.retract_cancel();
  // A full read belongs to the same turn as the previous one.
  constexpr std::size_t full_read = 16 << 10;
  const std::size_t bytes = got ? *got : 0;
  if (connection_.is_drained() && bytes < full_read) pace_.end_turn();
  if (bytes == 0) {
    is_gone_ = got || !is_canceled(got.error());
    return;
  }
  connection_.received(bytes);
  pace_.add(bytes);
  place_->used();
}

Task<void> Client::execute(const Run& run) {
  std::string& bytes = connection_.replies();
  const std::size_t begin = bytes.size();
  Reply replies = connection_.reply();
  const bool is_on_data = run.access == Access::read || run.access == Access::write;
  if (is_on_data && redirect(session_, run.requests, replies)) co_return;
  owes_reply_ = true;
  if (run.access == Access::read) {
    replies.allow_parts();
    co_await port_.database.execute(run.access, run.requests, run.count, replies);
    count_reads(run.count, replies, begin);
    if (bytes.ends_with(put_off_mark)) co_await finish_reads(run.requests, run.count);
  } else if (run.access == Access::write) {
    if (!begin_write()) co_return;
    const Subscriptions& subscriptions = port_.sessions.subscriptions;
    std::vector<std::size_t> receivers;
    if (!subscriptions.empty()) receivers = subscriptions.receivers_of(run.requests);
    co_await port_.database.execute(run.access, run.requests, run.count, replies);
    pace_.executed(run.count, run.requests.size(), replies.work());
    if (!receivers.empty()) put_receivers(receivers, bytes, begin);
  } else if (run.access == Access::backup) {
    co_await send();  // the replies before it
    if (!is_served()) co_return;
    const TimePoint began = port_.env.clock.now();
    co_await port_.database.backup(stream_, replies);
    pace_.add_stall(port_.env.clock.now() - began);
    is_in_reply_ = !is_served();
  } else {
    co_await do_errand();
  }
  is_executing_write_ = false;
  owes_reply_ = !is_served() && bytes.size() == begin;
  if (bytes.size() > begin && bytes[begin] == '-')
    leave_if_cut_off(std::string_view(bytes).substr(begin));
}

// Returns whether it may be executed.
bool Client::begin_write() noexcept {
  staleness_.before_write();
  is_executing_write_ = true;
  return is_served();
}

// The others may have a leader. A library that uses discovery finds it when it has to connect
// again.
void Client::leave_if_cut_off(std::string_view error) {
  if (port_.options.sentinel_name.empty()) return;
  if (!error.starts_with("-TRYAGAIN") && !error.starts_with("-UNKNOWN")) return;
  if (leader_in(port_.database.topology()) == nullptr) session_.has_ended = true;
}

Task<void> Client::do_errand() {
  Errand& errand = connection_.errand();
  account();
  if (errand.logs_in) {
    const Duration delay = port_.logins.delay(session_.peer.address, port_.env.clock.now());
    if (delay > Duration::zero()) co_await port_.env.clock.sleep_for(delay);
  }
  if (errand.catches_up) {
    const std::string error = co_await port_.database.catch_up();
    if (!error.empty()) Reply(errand.answer).error(error);
    co_await deliver();
  }
  port_.database.check_contact();
  if (!is_served()) co_return;
  Reply replies(errand.answer, session_.protocol);
  if (!errand.request.empty() && errand.answer.empty() &&
      !redirect(session_, errand.request, replies)) {
    if (errand.access == Access::read) {
      co_await read_one(errand.request, errand.answer);
      account();
      if (!is_served()) co_return;
    } else {
      if (!begin_write()) co_return;
      co_await port_.database.execute(Access::write, errand.request, 1, replies);
      pace_.executed(1, errand.request.size(), replies.work());
    }
  }
  count_failed_logins(connection_.finish_errand());
}

// The work of copying values is left out: it is counted when they are sent.
void Client::count_reads(std::size_t count, const Reply& replies, std::size_t begin) noexcept {
  const std::uint64_t copied = replies.bytes().size() - begin;
  pace_.executed(count, 0, replies.work() - std::min(replies.work(), copied));
}

void Client::count_failed_logins(std::size_t count) {
  for (; count > 0; --count) {
    const TimePoint now = port_.env.clock.now();
    port_.logins.failed(session_.peer.address, now);
    const LogLevel level = port_.failed_login.count(now);
    port_.env.log.log(level, "Failed login from [{}]: wrong password (failed so far: {})",
                      session_.peer, ++port_.counters.failed_logins);
  }
}

// Before the reply, so that it also slows down a client that connects for each request.
Task<void> Client::pause_after_stall() {
  account();
  return pace_.pause_after_stall();
}

Task<void> Client::send() {
  const std::span<const std::byte> replies = std::as_bytes(std::span(connection_.replies()));
  const std::size_t backlog_max = session_.is_authenticated ? port_.options.backlog_bytes : 0;
  while (sent_ < replies.size()) {
    if (sent_ > 0 && pace_.is_due()) co_await pace_.pause();
    const std::size_t size = std::min(replies.size() - sent_, 2 * pace_.step());
    std::span<const std::byte> left = replies.subspan(sent_, size);
    const auto written = co_await client_.write(left, backlog_max);
    sent_ += size - left.size();
    pace_.add(size);
    if (written) continue;
    is_gone_ = is_gone_ || !is_canceled(written.error());
    co_return;
  }
  sent_ = 0;
  connection_.sent();
}

Task<void> Client::send_if_due() {
  if (pace_.has_stalled()) co_await pause_after_stall();
  account();
  if (connection_.replies().size() >= short_part_bytes) co_await send();
  if (pace_.is_due()) co_await pace_.pause();
}

// Only the messages that wait now, so that the client's requests get their turn.
Task<void> Client::deliver() {
  constexpr std::size_t work_per_pattern = 16;
  Subscriber& subscriber = session_.subscriber;
  const auto is_due = [this] {
    return pace_.is_due() || connection_.replies().size() >= short_part_bytes;
  };
  for (std::size_t left = subscriber.waiting(); left > 0 && is_served(); --left) {
    const std::shared_ptr<const Publication> message = subscriber.take();
    place_->used();
    if (subscriber.has(Topic::channel, message->channel)) {
      push_publication(connection_.reply(), nullptr, *message);
    }
    const std::vector<std::string_view> patterns = subscriber.patterns_for(message->channel);
    for (const std::string_view& pattern : patterns) {
      std::int64_t steps_left = Subscriber::match_steps_max;
      const std::optional<bool> matches = match_glob(pattern, message->channel, steps_left);
      if (!matches) {
        co_return subscriber.dismiss(fmt::format(
            "matching one of its patterns takes more than {} steps", Subscriber::match_steps_max));
      }
      if (*matches) push_publication(connection_.reply(), &pattern, *message);
      pace_.add(work_per_pattern +
                static_cast<std::size_t>(Subscriber::match_steps_max - steps_left));
      if (is_due()) co_await send_if_due();
      if (!is_served()) co_return;
    }
    if (is_due()) co_await send_if_due();
  }
}

void Client::message_queued() {
  account();
  if (is_reading_) message_alarm_.set(Duration::zero());
}

void Client::interrupt_read() noexcept {
  if (!std::exchange(is_interrupted_, true)) fiber_.request_cancel();
}

}  // namespace piccolo::store
