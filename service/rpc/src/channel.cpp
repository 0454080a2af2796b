#include "channel.hpp"

#include <algorithm>

#include "connection.hpp"

namespace piccolo::rpc::detail {

namespace {

// Charges a stream for a message while that waits to be queued.
class PendingMessage {
 public:
  PendingMessage(StreamCharge& charge, std::size_t bytes) noexcept
      : charge_(charge), bytes_(bytes) {
    charge_.add(bytes_);
  }
  ~PendingMessage() { charge_.remove(bytes_); }
  PendingMessage(const PendingMessage&) = delete;
  PendingMessage& operator=(const PendingMessage&) = delete;

 private:
  StreamCharge& charge_;
  const std::size_t bytes_;
};

}  // namespace

void ByteQueue::update_charge() noexcept {
  const std::size_t now = size() == 0 ? 0 : bytes_.capacity();
  const std::size_t before = std::exchange(charged_, now);
  if (now > before) charge_.add(now - before);
  if (now < before) charge_.remove(before - now);
}

void ByteQueue::add(std::string_view more) {
  if (bytes_.size() + more.size() > bytes_.capacity() && begin_ >= size())
    bytes_.erase(0, std::exchange(begin_, 0));
  bytes_ += more;
  update_charge();
}

void ByteQueue::add(std::string&& more, std::size_t spare) {
  if (size() > 0) return add(std::string_view(more).substr(spare));
  bytes_ = std::move(more);
  begin_ = spare;
  update_charge();
}

std::string ByteQueue::take_after(std::string_view header) noexcept {
  if (begin_ != header.size()) return {};
  std::ranges::copy(header, bytes_.begin());
  std::string taken = std::exchange(bytes_, {});
  begin_ = 0;
  update_charge();
  return taken;
}

void ByteQueue::remove(std::size_t count) noexcept {
  begin_ += count;
  if (size() > 0) return;
  std::string().swap(bytes_);
  begin_ = 0;
  update_charge();
}

// ---- the life of a stream ----

Channel::~Channel() {
  detach();
  if (waits_for_memory_) std::erase(account_.all.waiting, &readable);
  release_message();
  account_.all.windows.used -= window_ - first_credit_bytes;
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

void Channel::send_empty_credit() {
  is_held_back_ = false;
  if (connection_ != nullptr) connection_->send({.kind = Kind::credit, .id = id_});
}

bool Channel::received(const Frame& frame, std::string whole) {
  if (!std::exchange(has_heard_, true)) first_heard();
  if (frame.kind == Kind::credit) {
    is_held_back_ = frame.credit_bytes == 0 && !is_served_;
    if (is_held_back_ && has_reader_) send_empty_credit();
    own_credit_ += frame.credit_bytes;
    schedule();
    return true;
  }
  if (has_failed_) return true;
  if (input_end_ || frame.body.size() > their_credit_) return false;
  their_credit_ -= frame.body.size();
  if (whole.empty()) {
    input_.add(frame.body);
  } else {
    input_.add(std::move(whole), data_header_bytes);
  }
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
  if (!input_end_) {
    has_reader_ = true;
    if (is_held_back_) send_empty_credit();
    return std::nullopt;
  }
  if (input_end_ == Errc::end_of_stream && !bytes.empty())
    fail(std::make_error_code(std::errc::bad_message));
  return failure(input_end_);
}

bool Channel::try_pop(std::size_t /*decoded_bytes*/) {
  const std::size_t bytes = length_bytes + big_endian(input_.bytes().substr(0, length_bytes));
  input_.remove(bytes);
  ++counts_.messages_received;
  release_message();
  if (input_end_ || input_.size() + their_credit_ > window_ / 2) return true;
  widen_window();
  give_credit(window_for(bytes));
  return true;
}

// A credit that ends within a message splits it, which costs copies and system calls. The next ones
// often have the same size.
std::size_t Channel::window_for(std::size_t message_bytes) const noexcept {
  return message_bytes > window_ ? window_ : window_ - window_ % message_bytes;
}

void Channel::make_room_for(std::size_t bytes) {
  if (input_.size() + their_credit_ >= bytes) return;
  widen_window();
  if (bytes <= window_) return give_credit(window_for(bytes));
  if (account_.try_take_message(bytes)) {
    large_message_ = bytes;
    return give_credit(bytes);
  }
  waits_for_memory_ = true;
  if (std::ranges::count(account_.all.waiting, &readable) == 0)
    account_.all.waiting.push_back(&readable);
}

void Channel::widen_window() noexcept {
  if (account_.try_take_window(options.stream_window_bytes - window_))
    window_ = options.stream_window_bytes;
}

void Channel::release_message() noexcept {
  if (large_message_ == 0) return;
  account_.messages -= large_message_;
  account_.all.messages.used -= std::exchange(large_message_, 0);
  for (Changes* const each : account_.all.waiting) each->notify();
  account_.all.waiting.clear();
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

// Makes room for a header while the message is in the cache, so that most need no more copies.
Task<Result<void>> Channel::send(std::string message) {
  constexpr std::size_t prefix_bytes = data_header_bytes + length_bytes;
  const std::size_t size = message.size();
  const std::size_t spare = message.capacity() - size;
  if (spare >= prefix_bytes && spare <= size / 8) {
    std::string length;
    put_big_endian(length, size, length_bytes);
    message.insert(0, prefix_bytes, '\0');
    length.copy(message.data() + data_header_bytes, length_bytes);
    return enqueue(std::move(message));
  }
  std::string prefixed;
  prefixed.reserve(prefix_bytes + size);
  prefixed.resize(data_header_bytes);
  put_big_endian(prefixed, size, length_bytes);
  prefixed += message;
  return enqueue(std::move(prefixed));
}

Task<Result<void>> Channel::enqueue(std::string prefixed) {
  const auto message = std::string_view(prefixed).substr(data_header_bytes + length_bytes);
  Fiber* const fiber = co_await this_fiber();
  for (;;) {
    if (fiber->is_held()) co_await piccolo::detail::Turn();
    if (fiber->gives_up()) co_return failure(std::errc::operation_canceled);
    if (has_failed_) co_return failure(input_end_);
    if (why_closed_ && why_closed_ != Errc::end_of_stream) co_return failure(why_closed_);
    if (why_closed_ || is_finished_) co_return failure(std::errc::broken_pipe);
    if (connection_ != nullptr && output_.size() < data_bytes_max / 2) break;
    // Only on a server, where the tasks of a handler always end before their stream.
    std::optional<PendingMessage> pending;
    if (is_served_) pending.emplace(charge_, prefixed.capacity());
    send_waits();
    co_await writable_.wait();
  }
  if (message.size() > connection_->theirs().message_bytes_max) {
    fail(Errc::message_too_long);
    co_return failure(Errc::message_too_long);
  }
  fiber->took_effect();
  connection_->log("To", {.kind = Kind::data, .id = id_, .body = message});
  connection_->channels.new_bytes += length_bytes + message.size();
  output_.add(std::move(prefixed), data_header_bytes);
  ++counts_.messages_sent;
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

void Channel::write_data(std::string& out, std::size_t size) {
  own_credit_ -= size;
  writable_.notify();
  if (out.empty() && size == output_.size()) {
    std::string header;
    put_big_endian(header, data_header_bytes - length_bytes + size, length_bytes);
    header += static_cast<char>(Kind::data);
    put_big_endian(header, id_, sizeof id_);
    out = output_.take_after(header);
    if (!out.empty()) return;
  }
  append_frame(out, {.kind = Kind::data, .id = id_, .body = output_.bytes().substr(0, size)});
  output_.remove(size);
}

void Channel::write_frames(std::string& out) {
  is_scheduled_ = false;
  if (unsent_credit_ > 0) {
    const auto bytes = static_cast<std::uint32_t>(std::exchange(unsent_credit_, 0));
    append_frame(out, {.kind = Kind::credit, .id = id_, .credit_bytes = bytes});
  }
  const auto size = std::min<std::uint64_t>({output_.size(), own_credit_, data_bytes_max});
  if (size > 0) write_data(out, size);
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
