// The limits of a connection, and how it ends.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "clients/client.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::store {
namespace {

// Connections that can log in although `connections_max` others already have.
constexpr std::size_t places_for_strangers = 16;
// How long a client has to read its last error.
constexpr Duration farewell_time = std::chrono::seconds(10);
// The same if its place has been given to another one: its descriptor is no longer counted.
constexpr Duration evicted_farewell_time = std::chrono::milliseconds(1);

}  // namespace

void Client::take_place(bool is_logged_in) {
  if (place_ && place_->is_leaving()) return;
  place_.reset();
  is_logged_in_ = is_logged_in;
  ConnectionTable& table = is_logged_in ? port_.logged_in : port_.strangers;
  std::size_t places = port_.options.connections_max;
  if (is_logged_in) {
    login_alarm_.stop();
  } else {
    login_alarm_.set(port_.options.login_timeout);
    places = std::max(places_for_strangers, places - std::min(places, port_.logged_in.size()));
  }
  if (table.size() >= places) table.make_room();
  place_.emplace(table, session_.peer.address, fiber_);
}

void Client::account() {
  if (!farewell_.empty() && !is_leaving_) return;  // its memory is about to be freed
  share_.set(connection_.bytes() + client_.backlog() + session_.transaction.bytes +
             session_.subscriber.bytes() + part_bytes_);
}

void Client::dismiss(std::string error) {
  if (is_leaving_) return fiber_.request_cancel();
  if (!farewell_.empty()) return;
  farewell_ = std::move(error);
  fiber_.request_cancel();
  session_.subscriber.stop();
  const bool is_subscriber = session_.subscriber.size() > 0 || session_.subscriber.is_dismissed();
  ++(is_subscriber ? port_.counters.disconnected_subscribers : port_.counters.rejected);
  RareLine& others = is_logged_in_ ? port_.dismissed_client : port_.dismissed_stranger;
  RareLine& line = is_subscriber ? port_.dismissed_subscriber : others;
  const LogLevel level = line.count(port_.env.clock.now());
  port_.env.log.log(level, "Closing the connection from [{}]: {} (closed so far: {})",
                    session_.peer, farewell_, line.times());
}

Clock::Sleep Client::read_ahead(std::size_t bytes) {
  account();
  pace_.add(bytes);
  return pace_.pause();
}

void Client::backlog_overflowed() {
  dismiss(fmt::format(
      "ERR This client has sent more than {} bytes of commands, and then read no replies for {}. "
      "No further command was executed.",
      port_.options.backlog_bytes, format_duration(ClientStream::full_backlog_time)));
}

void Client::exceeded_total() {
  dismiss(fmt::format(
      "OOM The buffers of all clients exceed `client_buffer_bytes`, which is {}, and this client "
      "has the largest. No further command was executed.",
      port_.options.buffer_bytes));
}

void Client::missed_login() {
  dismiss(fmt::format("NOAUTH No login within `login_timeout`, which is {}.",
                      format_duration(port_.options.login_timeout)));
}

Task<void> Client::leave() {
  login_alarm_.stop();
  const bool is_evicted = place_->is_leaving();
  if (is_evicted) {
    dismiss(fmt::format(
        "ERR max number of clients reached: `connections_max` is {}, and this connection was idle "
        "for longest.",
        port_.options.connections_max));
    fiber_.retract_cancel();
  }
  if (!farewell_.empty()) fiber_.retract_cancel();
  if (!is_served() || is_in_reply_) co_return;

  is_leaving_ = true;
  // Libraries would take any other error for the reply to their next request.
  const bool is_asked = (owes_reply_ || !connection_.is_drained() || client_.backlog() > 0) &&
                        !session_.subscriber.is_dismissed();
  session_.reset();
  connection_.drop_input();
  client_.drop_backlog();
  std::string& last = connection_.replies();
  last.erase(0, sent_);
  if (!farewell_.empty() && is_asked) connection_.reply().error(farewell_);
  if (last.size() <= BufferTotal::small_share) last.shrink_to_fit();
  part_bytes_ = 0;
  account();
  Deadline deadline(fiber_, port_.env.clock, is_evicted ? evicted_farewell_time : farewell_time);
  const std::span<const std::byte> bytes = std::as_bytes(std::span(last));
  co_await client_.finish(bytes);
}

}  // namespace piccolo::store
