#include "channel.hpp"

#include <algorithm>

#include "connection.hpp"

namespace piccolo::rpc::detail {

void ByteQueue::add(std::string_view first, std::string_view second) {
  const std::size_t more = first.size() + second.size();
  if (bytes_.size() + more > bytes_.capacity()) {
    if (begin_ >= size()) bytes_.erase(0, std::exchange(begin_, 0));
    if (bytes_.size() + more > bytes_.capacity())
      bytes_.reserve(std::max(bytes_.size() + more, 2 * bytes_.size()));
  }
  bytes_.append(first).append(second);
  total_ += more;
}

void ByteQueue::remove(std::size_t count) noexcept {
  begin_ += count;
  total_ -= count;
  if (size() > 0) return;
  std::string().swap(bytes_);
  begin_ = 0;
}

// ---- the life of a stream ----

Channel::~Channel() {
  detach();
  if (waits_for_memory_) std::erase(memory_.waiting, &readable);
  release_message();
  memory_.windows.used -= window_ - first_credit_bytes;
}

void Channel::attach(Connection& connection, std::uint64_t id) {
  connection.channels.by_id.emplace(id, this);
  connection_ = &connection;
  id_ = id;
  writable_.notify();
  schedule();
}

void Channel::detach() noexcept {
  if (connection_ == nullptr) return;
  Channels& all = std::exchange(connection_, nullptr)->channels;
  all.by_id.erase(id_);
  if (std::exchange(is_scheduled_, false)) all.scheduled.erase(*this);
}

void Channel::close(const std::error_code& why) noexcept {
  if (why_closed_) return;
  why_closed_ = why;
  if (!input_end_) input_end_ = why;
  detach();
  output_.remove(output_.size());
  release_message();
  readable.notify();
  writable_.notify();
  closed();
}

void Channel::fail(const std::error_code& error) noexcept {
  if (std::exchange(has_failed_, true)) return;
  input_end_ = error;
  input_.remove(input_.size());
  release_message();
  readable.notify();
  writable_.notify();
  failed(error);
}

// ---- input ----

bool Channel::received(const Frame& frame) {
  if (frame.kind == Kind::credit) {
    own_credit_ += frame.credit_bytes;
    schedule();
    return true;
  }
  if (has_failed_) return true;
  if (input_end_ || frame.body.size() > their_credit_) return false;
  their_credit_ -= frame.body.size();
  input_.add(frame.body);
  readable.notify();
  if (frame.kind != Kind::end) return true;
  input_end_ = Errc::end_of_stream;
  if (!connection_->is_server()) close(input_end_);
  return true;
}

std::optional<Result<std::string_view>> Channel::peek() {
  const std::string_view bytes = input_.bytes();
  if (bytes.size() >= length_bytes) {
    const std::size_t size = big_endian(bytes.substr(0, length_bytes));
    if (size > options.message_bytes_max) {
      fail(Errc::message_too_long);
    } else if (bytes.size() - length_bytes >= size) {
      return bytes.substr(length_bytes, size);
    } else if (!input_end_) {
      make_room_for(length_bytes + size);
    }
  }
  if (!input_end_) return std::nullopt;
  if (input_end_ == Errc::end_of_stream && !bytes.empty())
    fail(std::make_error_code(std::errc::bad_message));
  return failure(input_end_);
}

void Channel::pop() {
  input_.remove(length_bytes + big_endian(input_.bytes().substr(0, length_bytes)));
  ++counts_.messages_received;
  release_message();
  if (input_end_ || input_.size() + their_credit_ > window_ / 2) return;
  widen_window();
  give_credit(window_);
}

void Channel::make_room_for(std::size_t bytes) {
  if (input_.size() + their_credit_ >= bytes) return;
  widen_window();
  if (bytes <= window_) return give_credit(window_);
  if (memory_.messages.try_take(bytes)) {
    large_message_ = bytes;
    return give_credit(bytes);
  }
  waits_for_memory_ = true;
  if (std::ranges::count(memory_.waiting, &readable) == 0) memory_.waiting.push_back(&readable);
}

void Channel::widen_window() noexcept {
  if (memory_.windows.try_take(options.stream_window_bytes - window_))
    window_ = options.stream_window_bytes;
}

void Channel::release_message() noexcept {
  if (large_message_ == 0) return;
  memory_.messages.used -= std::exchange(large_message_, 0);
  for (Changes* const each : memory_.waiting) each->notify();
  memory_.waiting.clear();
}

// Lets the input grow to so many bytes.
void Channel::give_credit(std::size_t least) noexcept {
  PICCOLO_ASSERT(input_.size() + their_credit_ <= least, "a credit cannot be taken back");
  const std::size_t more = least - input_.size() - their_credit_;
  their_credit_ += more;
  unsent_credit_ += more;
  schedule();
}

// ---- output ----

Task<Result<void>> Channel::send(std::string message) {
  const Fiber* const fiber = co_await this_fiber();
  for (;;) {
    if (fiber->cancel_requested()) co_return failure(std::errc::operation_canceled);
    if (has_failed_) co_return failure(input_end_);
    if (why_closed_ && why_closed_ != Errc::end_of_stream) co_return failure(why_closed_);
    if (why_closed_ || is_finished_) co_return failure(std::errc::broken_pipe);
    if (connection_ != nullptr && output_.size() < data_bytes_max / 2) break;
    co_await writable_.wait();
  }
  if (message.size() > connection_->theirs().message_bytes_max) {
    fail(Errc::message_too_long);
    co_return failure(Errc::message_too_long);
  }
  std::string length;
  put_big_endian(length, message.size(), length_bytes);
  output_.add(length, message);
  ++counts_.messages_sent;
  connection_->log("To", {.kind = Kind::data, .id = id_, .body = message});
  schedule();
  co_return Result<void>();
}

void Channel::finish_with(const Frame& last) noexcept {
  if (std::exchange(is_finished_, true)) return;
  last_frame_ = last;
  writable_.notify();
  schedule();
}

void Channel::schedule() noexcept {
  const bool has_frames =
      unsent_credit_ > 0 || (output_.size() > 0 ? own_credit_ > 0 : last_frame_.has_value());
  if (!has_frames || connection_ == nullptr || std::exchange(is_scheduled_, true)) return;
  connection_->channels.scheduled.push(*this);
  connection_->wake_writer();
}

void Channel::write_frames(std::string& out) {
  is_scheduled_ = false;
  if (unsent_credit_ > 0) {
    const auto bytes = static_cast<std::uint32_t>(std::exchange(unsent_credit_, 0));
    append_frame(out, {.kind = Kind::credit, .id = id_, .credit_bytes = bytes});
  }
  const std::string_view data =
      output_.bytes().substr(0, std::min<std::uint64_t>(own_credit_, data_bytes_max));
  if (!data.empty()) {
    append_frame(out, {.kind = Kind::data, .id = id_, .body = data});
    own_credit_ -= data.size();
    output_.remove(data.size());
    writable_.notify();
  }
  if (output_.size() > 0 || !last_frame_) return schedule();
  last_frame_->id = id_;
  append_frame(out, *last_frame_);
  connection_->log("To", *last_frame_);
  last_frame_.reset();
  if (connection_->is_server()) close(Errc::end_of_stream);
}

// ---- the streams of a connection ----

Channel* Channels::find(std::uint64_t id) const noexcept {
  const auto found = by_id.find(id);
  return found != by_id.end() ? found->second : nullptr;
}

void Channels::close_after(std::uint64_t id, const std::error_code& why) const noexcept {
  for (auto each = by_id.upper_bound(id); each != by_id.end(); each = by_id.upper_bound(id))
    each->second->close(why);
}

std::string Channels::take_frames() {
  std::string frames;
  while (frames.size() < data_bytes_max / 2 && scheduled.front() != nullptr)
    scheduled.pop()->write_frames(frames);
  return frames;
}

}  // namespace piccolo::rpc::detail
