// What sockets send and receive.

#include <sys/mman.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstddef>

#include "calls/io/buffers.hpp"
#include "calls/io/open_files.hpp"
#include "calls/io/waiting.hpp"
#include "calls/sockets/control_messages.hpp"
#include "calls/sockets/socket_arguments.hpp"
#include "calls/sockets/sockets.hpp"
#include "calls/sockets/unix_names.hpp"
#include "files/times.hpp"

namespace piccolo::posix {
namespace {

// One message of a call.
struct MessageTransfer {
  const Call& call;
  Socket& socket;
  int how = 0;  // the flags
  // The bytes of a stream that were transferred before the call had to wait. Null for the calls
  // with several messages, which only wait before the first byte of each.
  std::uint64_t* progress = nullptr;

  MessageTransfer(const Call& in, Socket& on, int flags, std::uint64_t* kept) noexcept
      : call(in), socket(on), how(is_blocking(on) ? flags : flags | MSG_DONTWAIT), progress(kept) {}

  bool has(int flag) const noexcept { return (how & flag) != 0; }
};

template <class T, class Pointer>
GuestPtr<T> guest_pointer(Pointer* pointer) noexcept {
  return {reinterpret_cast<std::uint64_t>(pointer)};
}

// MSG_CMSG_COMPAT is for 32-bit programs.
bool is_compat(SocketMessageFlags flags) noexcept { return flags.value < 0; }

// ---- sending ----

SysResult address_unix_message(const Call& call, UnixSocket& socket, Message& message) {
  if (!message.has_explicit_sender) message.sender = credentials_of(call);
  if (socket.type == SOCK_STREAM) return 0;
  message.time = call.process.env.clock.wall_now();
  name_if_needed(call, socket);
  if (socket.type != SOCK_DGRAM || message.peer.empty()) return 0;
  const auto receiver = find_unix(call, socket, message.peer);
  if (!receiver) return receiver.error();
  message.receiver = *receiver;
  return 0;
}

// Sends some of the bytes after `done`.
SysResult send_step(const MessageTransfer& transfer, const GuestBuffers& data, std::size_t done,
                    const Message& message) {
  constexpr std::size_t later_step = std::size_t{64} << 10U;  // a datagram needs only the first
  const std::size_t left = data.size() - done;
  const auto part = scratch_buffer(std::min(left, done == 0 ? transfer_step : later_step));
  if (data.gather(transfer.call.process, done, part) < part.size()) return -EFAULT;
  int how = transfer.how;
  if (done > 0 || (transfer.call.thread.is_repeated && !transfer.socket.remote().empty()))
    how &= ~MSG_FASTOPEN;
  if (part.size() < left && transfer.socket.is_tcp()) how &= ~MSG_OOB;  // for the last byte
  return with_refusal(transfer.call, transfer.socket, transfer.socket.send(part, how, message));
}

SysResult send_message(const MessageTransfer& transfer, const GuestBuffers& data,
                       Message& message) {
  const Call& call = transfer.call;
  Socket& socket = transfer.socket;
  if (socket.family == AF_UNIX) {
    const SysResult error = address_unix_message(call, static_cast<UnixSocket&>(socket), message);
    if (error < 0) return error;
  }
  if (!message.peer.empty()) note_destination(call, message.peer);
  std::uint64_t unkept = 0;
  std::uint64_t& done = transfer.progress != nullptr ? *transfer.progress : unkept;
  do {
    if (done > 0) {
      message.files.clear();                       // they went with the first bytes
      if ((socket.ready() & POLLERR) != 0) break;  // for the next call
    }
    SysResult sent = send_step(transfer, data, done, message);
    if (sent == -EAGAIN && !transfer.has(MSG_DONTWAIT) && unkept == 0)
      sent = wait_for_file(call, socket, socket.write_patience);
    if (sent == -EPIPE && done == 0 && socket.type == SOCK_STREAM && !transfer.has(MSG_NOSIGNAL))
      call.process.send_signal(SIGPIPE, call.thread.id);
    if (sent == call_waits || (sent < 0 && done == 0)) return sent;
    if (sent < 0) break;
    done += static_cast<std::uint64_t>(sent);
  } while (done < data.size() && socket.type == SOCK_STREAM && !transfer.has(MSG_DONTWAIT));
  return static_cast<SysResult>(done);
}

OrErrno<GuestBuffers> buffers_of(const Call& call, const msghdr& header) {
  if (header.msg_name != nullptr && static_cast<int>(header.msg_namelen) < 0)
    return std::unexpected(-EINVAL);
  if (header.msg_iovlen > UIO_MAXIOV) return std::unexpected(-EMSGSIZE);
  if (header.msg_iovlen == 0) return GuestBuffers::one(0, 0);
  return GuestBuffers::from(call, guest_pointer<const iovec>(header.msg_iov), header.msg_iovlen);
}

// `is_whole` tells whether all bytes were sent.
SysResult send_with_header(const MessageTransfer& transfer, GuestPtr<const msghdr> from,
                           bool& is_whole) {
  const Call& call = transfer.call;
  const std::optional<msghdr> header = call.read(from);
  if (!header) return -EFAULT;
  const OrErrno<GuestBuffers> data = buffers_of(call, *header);
  if (!data) return data.error();
  Message message;
  if (header->msg_name != nullptr) {
    const auto size = std::min<socklen_t>(header->msg_namelen, sizeof(sockaddr_storage));
    const auto to = read_socket_address(call, guest_pointer<const sockaddr>(header->msg_name),
                                        static_cast<int>(size));
    if (!to) return to.error();
    message.peer = *to;
  }
  // After the first bytes, the program may have closed the descriptors that went with them.
  if (transfer.progress == nullptr || *transfer.progress == 0) {
    const SysResult error = read_control(call, transfer.socket, *header, message);
    if (error < 0) return error;
  }
  const SysResult sent = send_message(transfer, *data, message);
  is_whole = sent == static_cast<SysResult>(data->size());
  return sent;
}

// ---- receiving ----

// Receives some bytes after `done`, and returns their number.
SysResult receive_step(const MessageTransfer& transfer, const GuestBuffers& into, std::size_t done,
                       Message& message) {
  Process& process = transfer.call.process;
  Socket& socket = transfer.socket;
  const bool discards = socket.is_tcp() && transfer.has(MSG_TRUNC);
  const std::size_t size = std::min(into.size() - done, transfer_step);
  if (socket.type == SOCK_STREAM && !discards && size > 0) {
    // A bad buffer takes nothing from a stream.
    const std::size_t usable = into.accessible(process, PROT_WRITE, done + size) - done;
    if (usable < size && socket.unread_bytes() > static_cast<SysResult>(usable)) return -EFAULT;
  }
  const std::span<std::byte> buffer = scratch_buffer(size);
  const SysResult got = socket.receive(buffer, transfer.how, message);
  if (got <= 0 || discards) return got;
  const auto bytes = buffer.first(static_cast<std::size_t>(got));
  return into.scatter(process, done, bytes) < bytes.size() ? -EFAULT : got;
}

// How many bytes a call that can wait needs: sock_rcvlowat().
std::size_t bytes_to_await(const MessageTransfer& transfer, std::size_t size) noexcept {
  const Socket& socket = transfer.socket;
  if (socket.type != SOCK_STREAM || transfer.has(MSG_DONTWAIT | MSG_OOB)) return 0;
  if (transfer.has(MSG_PEEK) && !socket.is_tcp()) return 0;
  if (transfer.has(MSG_WAITALL)) return size;
  return std::min(size, static_cast<std::size_t>(socket.options.receive_low_water));
}

// Returns the number of bytes in the buffers.
SysResult receive_message(const MessageTransfer& transfer, const GuestBuffers& into,
                          Message& message) {
  const Call& call = transfer.call;
  Socket& socket = transfer.socket;
  const bool waits =
      !transfer.has(MSG_DONTWAIT) && !(socket.is_internet() && transfer.has(MSG_ERRQUEUE));
  const std::size_t wanted = bytes_to_await(transfer, into.size());
  // These cannot collect the bytes, so they wait until all are there.
  const bool takes_at_once = transfer.has(MSG_PEEK) || transfer.progress == nullptr;
  if (waits && takes_at_once && wanted > 1 && socket.awaits_bytes(wanted) &&
      wait_for_file(call, socket, socket.read_patience) == call_waits) {
    return call_waits;
  }
  std::uint64_t unkept = 0;
  std::uint64_t& done = takes_at_once ? unkept : *transfer.progress;
  do {
    if (done > 0 && socket.unread_bytes() == 0 && (socket.ready() & (POLLERR | POLLPRI)) != 0)
      break;  // for the next call
    SysResult got = receive_step(transfer, into, done, message);
    if (got == -EAGAIN && waits) got = wait_for_file(call, socket, socket.read_patience);
    if (got == call_waits || (got < 0 && done == 0)) return got;
    if (got <= 0) break;
    done += static_cast<std::uint64_t>(got);
  } while (done < wanted && !takes_at_once && !message.is_boundary);
  return static_cast<SysResult>(done);
}

// What the call returns for a message of which `got` bytes are in the buffers.
SysResult length_of(const MessageTransfer& transfer, const Message& message, SysResult got) {
  return transfer.has(MSG_TRUNC) ? std::max(got, static_cast<SysResult>(message.whole_bytes)) : got;
}

SysResult receive_with_header(const MessageTransfer& transfer, GuestPtr<msghdr> at) {
  const Call& call = transfer.call;
  std::optional<msghdr> header = call.read(at);
  if (!header) return -EFAULT;
  const OrErrno<GuestBuffers> into = buffers_of(call, *header);
  if (!into) return into.error();
  Message message;
  const SysResult got = receive_message(transfer, *into, message);
  if (got < 0) return got;
  header->msg_flags = message.flags | (transfer.how & MSG_CMSG_CLOEXEC);
  if (message.whole_bytes > static_cast<std::size_t>(got)) header->msg_flags |= MSG_TRUNC;
  if (write_control(call, transfer.socket, message, transfer.how, *header) < 0) return -EFAULT;
  if (header->msg_name != nullptr) {
    const SysResult error =
        write_socket_address(call, message.peer, guest_pointer<sockaddr>(header->msg_name),
                             {at.address + offsetof(msghdr, msg_namelen)});
    if (error < 0) return error;
    header->msg_namelen = static_cast<socklen_t>(message.peer.bytes().size());
  }
  return call.write(at, *header) < 0 ? -EFAULT : length_of(transfer, message, got);
}

SysResult write_length(const Call& call, GuestPtr<mmsghdr> entry, SysResult length) {
  const GuestPtr<unsigned> field{entry.address + offsetof(mmsghdr, msg_len)};
  return length < 0 ? length : call.write(field, static_cast<unsigned>(length));
}

// Linux looks at the timeout of recvmmsg(2) only after each message. Writes back what is left.
bool has_time_left(const Call& call, GuestPtr<timespec> timeout, TimePoint end) {
  const Duration left = std::max(end - call.process.env.clock.now(), Duration(0));
  call.write(timeout, to_timespec(left));
  return left.count() > 0;
}

}  // namespace

SysResult sys_sendto(const Call& call, Fd fd, GuestPtr<const std::byte> data, std::size_t size,
                     SocketMessageFlags flags, GuestPtr<const sockaddr> to, int address_size) {
  const OrErrno<GuestBuffers> buffers = GuestBuffers::one(data.address, size);
  if (!buffers) return buffers.error();
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  Message message;
  if (to) {
    const OrErrno<SocketAddress> receiver = read_socket_address(call, to, address_size);
    if (!receiver) return receiver.error();
    message.peer = *receiver;
  }
  return send_message({call, **socket, flags.value, &call.thread.written}, *buffers, message);
}

SysResult sys_recvfrom(const Call& call, Fd fd, GuestPtr<std::byte> into, std::size_t size,
                       SocketMessageFlags flags, GuestPtr<sockaddr> from,
                       GuestPtr<int> address_size) {
  const OrErrno<GuestBuffers> buffers = GuestBuffers::one(into.address, size);
  if (!buffers) return buffers.error();
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  const MessageTransfer transfer(call, **socket, flags.value, &call.thread.written);
  Message message;
  const SysResult got = receive_message(transfer, *buffers, message);
  if (got < 0) return got;
  const SysResult named = from ? write_socket_address(call, message.peer, from, address_size) : 0;
  return named < 0 ? named : length_of(transfer, message, got);
}

SysResult sys_sendmsg(const Call& call, Fd fd, GuestPtr<const msghdr> message,
                      SocketMessageFlags flags) {
  if (is_compat(flags)) return -EINVAL;
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  bool is_whole = false;
  return send_with_header({call, **socket, flags.value, &call.thread.written}, message, is_whole);
}

SysResult sys_recvmsg(const Call& call, Fd fd, GuestPtr<msghdr> message, SocketMessageFlags flags) {
  if (is_compat(flags)) return -EINVAL;
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  return receive_with_header({call, **socket, flags.value, &call.thread.written}, message);
}

SysResult sys_sendmmsg(const Call& call, Fd fd, GuestPtr<mmsghdr> messages, unsigned count,
                       SocketMessageFlags flags) {
  if (is_compat(flags)) return -EINVAL;
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  std::uint64_t& sent = call.thread.written;
  for (bool is_whole = true; is_whole && sent < std::min<unsigned>(count, UIO_MAXIOV); ++sent) {
    const GuestPtr<mmsghdr> entry = messages + sent;
    const SysResult result = write_length(
        call, entry,
        send_with_header({call, **socket, flags.value, nullptr}, {entry.address}, is_whole));
    if (result == call_waits || (result < 0 && sent == 0)) return result;
    if (result < 0) break;
  }
  return static_cast<SysResult>(sent);
}

SysResult sys_recvmmsg(const Call& call, Fd fd, GuestPtr<mmsghdr> messages, unsigned count,
                       SocketMessageFlags flags, GuestPtr<timespec> timeout) {
  if (is_compat(flags)) return -EINVAL;
  const OrErrno<Timeout> limit = read_timeout(call, timeout.as_const());
  if (!limit) return limit.error();
  const OrErrno<Socket*> socket = find_open_socket(call, fd);
  if (!socket) return socket.error();
  // With SO_RCVTIMEO, the deadline of the call is needed for that.
  const bool has_limit = limit->has_value();
  const TimePoint end = has_limit && !(*socket)->read_patience
                            ? call.thread.deadline_after(**limit)
                            : call.process.env.clock.now() + limit->value_or(Duration(0));
  std::uint64_t& received = call.thread.written;
  while (received < count) {
    // The error is for the next call.
    if (received > 0 && !flags.has(MSG_ERRQUEUE) && ((*socket)->ready() & POLLERR) != 0) break;
    const int hurry = received > 0 && flags.has(MSG_WAITFORONE) ? MSG_DONTWAIT : 0;
    const GuestPtr<mmsghdr> entry = messages + received;
    const SysResult result = write_length(
        call, entry,
        receive_with_header({call, **socket, flags.value | hurry, nullptr}, {entry.address}));
    if (result == call_waits || (result < 0 && received == 0)) return result;
    if (result < 0) break;
    ++received;
    if ((has_limit && !has_time_left(call, timeout, end)) || flags.has(MSG_OOB)) break;
  }
  return static_cast<SysResult>(received);
}

}  // namespace piccolo::posix
