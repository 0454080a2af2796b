// What sockets of the family AF_UNIX send and receive.

#include <algorithm>
#include <bit>
#include <utility>

#include "sockets/unix_socket.hpp"

namespace piccolo::posix {
namespace {

constexpr std::size_t queued_messages_max = 10;  // net.unix.max_dgram_qlen

// What a packet costs its sender (`skb->truesize`): a descriptor, a head with bookkeeping that is
// rounded up to a power of two, and whole pages for the rest.
std::size_t charge_of(std::size_t bytes) noexcept {
  constexpr std::size_t descriptor = 256;
  constexpr std::size_t bookkeeping = 320;
  constexpr std::size_t page = 4096;
  const std::size_t in_pages = (bytes + bookkeeping - 1) / page * page;
  return descriptor + in_pages + std::bit_ceil(bytes - std::min(bytes, in_pages) + bookkeeping);
}

bool is_same_sender(const std::optional<ucred>& a, const std::optional<ucred>& b) noexcept {
  return a.value_or(nobody).pid == b.value_or(nobody).pid;
}

}  // namespace

std::size_t UnixSocket::send_buffer() const noexcept {
  return static_cast<std::size_t>(options.send_buffer > 0 ? options.send_buffer
                                                          : default_buffer_bytes);
}

// The sockets of a pair are only limited by their buffers.
bool UnixSocket::is_full_for(const UnixSocket& sender) const noexcept {
  return queue_.size() > queued_messages_max && &sender != this && peer_.lock().get() != &sender;
}

// As soon as there is some.
void UnixSocket::tell_about_room(UnixSocket& sender) {
  const auto is_sender = [&](const auto& each) { return each.lock().get() == &sender; };
  if (std::ranges::none_of(senders_, is_sender)) senders_.push_back(sender.weak_from_this());
}

void UnixSocket::wake_senders() noexcept {
  for (const std::weak_ptr<UnixSocket>& each : std::exchange(senders_, {})) {
    const auto sender = each.lock();
    if (sender == nullptr) continue;
    // The readiness of a sender only depends on the queue of the socket that it is connected to.
    const bool is_connected_here = !sender->peer_.owner_before(weak_from_this()) &&
                                   !weak_from_this().owner_before(sender->peer_);
    sender->watchers.notify(is_connected_here ? output_events | without_signal : no_event);
  }
}

void UnixSocket::announce_room() noexcept {
  if (is_writable() && !is_listening_) notify_room();
}

// ---- sending ----

std::int64_t UnixSocket::send(std::span<const std::byte> data, int how, const Message& message) {
  if ((how & MSG_OOB) != 0)
    return keeps_messages() ? -EOPNOTSUPP : refuse(EOPNOTSUPP, "MSG_OOB on a Unix socket");
  const std::int64_t sent =
      keeps_messages() ? send_message(data, how, message) : send_stream(data, message);
  if (sent == -EAGAIN || (sent >= 0 && std::cmp_less(sent, data.size()))) lacks_room_ = true;
  return sent;
}

// A file of a program ends with that program, which the receiver may outlive.
bool UnixSocket::may_pass(const Message& message, const UnixSocket& receiver) {
  const auto can_move = [](const FilePtr& file) { return file->can_change_owner(); };
  if (env_ == receiver.env_ || std::ranges::all_of(message.files, can_move)) return true;
  refuse(EOPNOTSUPP, "SCM_RIGHTS with such a file to a program that was started separately");
  return false;
}

void UnixSocket::deliver(UnixSocket& receiver, std::span<const std::byte> data,
                         const Message& message, bool with_files) {
  Packet& packet = receiver.queue_.emplace_back();
  packet.bytes.assign(data.begin(), data.end());
  packet.from = weak_from_this();
  packet.name = name_;
  if (with_files) packet.files = message.files;
  // maybe_add_creds()
  if (message.has_explicit_sender || options.pass_credentials != 0 ||
      receiver.options.pass_credentials != 0 || !receiver.is_accepted_) {
    packet.sender = message.sender.value_or(owner_);
  }
  packet.time = message.time;
  charged_ += charge_of(data.size());
  receiver.queued_bytes_ += data.size();
  receiver.watchers.notify(input_events);
}

// unix_stream_sendmsg()
std::int64_t UnixSocket::send_stream(std::span<const std::byte> data, const Message& message) {
  constexpr std::size_t packet_bytes_max = 36'544;  // a head, and UNIX_SKB_FRAGS_SZ
  if (!message.peer.empty()) return is_connected_ ? -EISCONN : -EOPNOTSUPP;
  if (!is_connected_) return -ENOTCONN;
  const auto receiver = peer_.lock();
  if (sends_no_more_ || receiver == nullptr) return -EPIPE;
  if (!may_pass(message, *receiver)) return -EOPNOTSUPP;
  const std::size_t step = std::min(send_buffer() / 2 - 64, packet_bytes_max);
  std::size_t sent = 0;
  while (sent < data.size() && charged_ < send_buffer()) {
    const auto part = data.subspan(sent, std::min(step, data.size() - sent));
    deliver(*receiver, part, message, sent == 0);
    sent += part.size();
  }
  return sent == 0 && !data.empty() ? -EAGAIN : static_cast<std::int64_t>(sent);
}

OrErrno<std::shared_ptr<UnixSocket>> UnixSocket::receiver_of(const Message& message) {
  if (message.receiver != nullptr) {
    auto named = std::static_pointer_cast<UnixSocket>(message.receiver);
    if (named->type != type) return std::unexpected(-EPROTOTYPE);
    return named;
  }
  if (auto peer = peer_.lock()) return peer;
  leave_peer();
  return std::unexpected(-ECONNREFUSED);  // reported once
}

// unix_dgram_sendmsg()
std::int64_t UnixSocket::send_message(std::span<const std::byte> data, int how,
                                      const Message& message) {
  if (has_connections() && error_ != 0) return -take_error();
  if (message.receiver == nullptr && !is_connected_) return -ENOTCONN;
  if (data.size() > send_buffer() - 32) return -EMSGSIZE;
  if (error_ != 0) return -take_error();
  if (sends_no_more_) return -EPIPE;
  if (charged_ >= send_buffer()) return -EAGAIN;
  const std::int64_t sent = offer_message(data, message);
  // Linux has charged the message to the send buffer by now, so dropping it makes room. A call that
  // waits keeps its message.
  if (sent < 0 && (sent != -EAGAIN || (how & MSG_DONTWAIT) != 0)) announce_room();
  return sent;
}

std::int64_t UnixSocket::offer_message(std::span<const std::byte> data, const Message& message) {
  const auto to = receiver_of(message);
  if (!to) return to.error();
  UnixSocket& receiver = **to;
  if (!receiver.takes_from(*this)) return -EPERM;
  if (receiver.receives_no_more_) return -EPIPE;
  if (receiver.is_full_for(*this)) {
    receiver.tell_about_room(*this);
    return -EAGAIN;
  }
  if (!may_pass(message, receiver)) return -EOPNOTSUPP;
  deliver(receiver, data, message, true);
  return static_cast<std::int64_t>(data.size());
}

// ---- receiving ----

void UnixSocket::drop_first_packet() noexcept {
  const Packet packet = std::move(queue_.front());
  queue_.pop_front();
  queued_bytes_ -= packet.bytes.size() - packet.read;
  if (const auto sender = packet.from.lock()) {
    sender->charged_ -= charge_of(packet.bytes.size());
    sender->announce_room();
  }
}

std::int64_t UnixSocket::receive(std::span<std::byte> into, int how, Message& message) {
  if (has_connections() && !is_connected_) return type == SOCK_STREAM ? -EINVAL : -ENOTCONN;
  if ((how & MSG_OOB) != 0) return keeps_messages() ? -EOPNOTSUPP : -EINVAL;
  if (error_ != 0 && (keeps_messages() || queue_.empty())) return -take_error();
  if (queue_.empty()) {
    const bool sees_end = has_connections() || (how & MSG_DONTWAIT) == 0;
    return receives_no_more_ && sees_end ? 0 : -EAGAIN;
  }
  const bool peeks = (how & MSG_PEEK) != 0;
  return keeps_messages() ? receive_message(into, peeks, message)
                          : receive_stream(into, peeks, message);
}

std::int64_t UnixSocket::receive_message(std::span<std::byte> into, bool peeks, Message& message) {
  const Packet& packet = queue_.front();
  const std::size_t bytes = std::min(into.size(), packet.bytes.size());
  std::copy_n(packet.bytes.begin(), bytes, into.begin());
  message.peer = packet.name;
  message.files = packet.files;
  message.sender = packet.sender;
  message.time = packet.time;
  message.whole_bytes = packet.bytes.size();
  if (!peeks) {
    drop_first_packet();
    wake_senders();
  }
  return static_cast<std::int64_t>(bytes);
}

// Joins packets, but nothing follows the bytes that came with files. With SO_PASSCRED, all bytes
// have the same sender.
std::int64_t UnixSocket::receive_stream(std::span<std::byte> into, bool peeks, Message& message) {
  message.peer = queue_.front().name;
  message.sender = queue_.front().sender;
  std::size_t copied = 0;
  std::size_t next = 0;
  do {
    Packet& packet = queue_[next];
    message.is_boundary =
        options.pass_credentials != 0 && !is_same_sender(packet.sender, message.sender);
    if (message.is_boundary) break;
    const std::size_t bytes = std::min(into.size() - copied, packet.bytes.size() - packet.read);
    std::ranges::copy(std::span(packet.bytes).subspan(packet.read, bytes),
                      into.subspan(copied).begin());
    copied += bytes;
    message.files = peeks ? packet.files : std::exchange(packet.files, {});
    message.is_boundary = !message.files.empty();
    if (peeks) {
      ++next;
    } else {
      queued_bytes_ -= bytes;
      packet.read += bytes;
      if (packet.read == packet.bytes.size()) drop_first_packet();
    }
  } while (!message.is_boundary && next < queue_.size() && copied < into.size());
  return static_cast<std::int64_t>(copied);
}

std::int64_t UnixSocket::unread_bytes() {
  if (is_listening_) return -EINVAL;
  if (has_connections()) return static_cast<std::int64_t>(queued_bytes_);
  return queue_.empty() ? 0 : static_cast<std::int64_t>(queue_.front().bytes.size());
}

}  // namespace piccolo::posix
