#pragma once

// Reads and writes with Asio's sequences of buffers. Small ones are copied, so that they need only
// one operation, as with `readv` and `writev`.

#include <algorithm>
#include <cstddef>
#include <type_traits>

#include "piccolo/asio/detail/handlers.hpp"

namespace piccolo::bridge::detail {

template <class Buffer, class Buffers>
Buffer first_of(const Buffers& all) {
  const auto end = net::buffer_sequence_end(all);
  for (auto each = net::buffer_sequence_begin(all); each != end; ++each) {
    if (const Buffer buffer(*each); buffer.size() > 0) return buffer;
  }
  return {};
}

// A datagram must be whole, or too large.
inline std::size_t copied_bytes_max(const SocketState& socket) noexcept {
  return socket.is_datagram ? datagram_bytes_max_v6 + 1 : std::size_t{16} << 10U;
}

template <class Buffers>
void set_buffers(const SocketState& socket, Send& send, const Buffers& all) {
  const auto first = detail::first_of<net::const_buffer>(all);
  send.from = {static_cast<const std::byte*>(first.data()), first.size()};
  const std::size_t most = copied_bytes_max(socket);
  if (std::is_convertible_v<Buffers, net::const_buffer> || first.size() >= most) return;
  send.gathered = ByteBuffer(most);
  const net::mutable_buffer space(send.gathered.data(), most);
  send.from = send.gathered.bytes().first(net::buffer_copy(space, all));
}

template <class Buffers>
void set_buffers(const SocketState& socket, Receive& receive, const Buffers& all) {
  const auto first = detail::first_of<net::mutable_buffer>(all);
  receive.into = {static_cast<std::byte*>(first.data()), first.size()};
  const std::size_t size = std::min(net::buffer_size(all), copied_bytes_max(socket));
  if (first.size() >= size) return;
  receive.to_scatter = ByteBuffer(size);
  receive.into = receive.to_scatter.bytes();
}

// Returns the number of bytes.
template <class Buffers>
std::size_t scatter(const Receive& receive, const Buffers& all) {
  if (receive.to_scatter.size() > 0)
    net::buffer_copy(all, net::const_buffer(receive.to_scatter.data(), receive.value()));
  return receive.value();
}

template <class Buffers, class Also = NoValue>
struct TransferOf {
  SocketState& socket;
  const Buffers& buffers;
  Also also = {};
};

// These keep a copy of the sequence, which may own its memory.
template <class Buffers>
class SendBuffers : public Send {
 public:
  explicit SendBuffers(const TransferOf<Buffers>& of) : Send(of.socket), buffers_(of.buffers) {
    detail::set_buffers(socket_, *this, buffers_);
  }

 private:
  Buffers buffers_;
};

template <class Buffers, class Also>
class ReceiveBuffers : public Receive {
 public:
  explicit ReceiveBuffers(const TransferOf<Buffers, Also>& of)
      : Receive(of.socket), buffers_(of.buffers), also_(of.also) {
    detail::set_buffers(socket_, *this, buffers_);
  }

 private:
  // The memory may be gone by the time of the handler, if the socket was closed.
  bool advance(Lane& lane) final {
    if (!Receive::advance(lane)) return false;
    detail::scatter(*this, buffers_);
    also_(*this);
    return true;
  }

  Buffers buffers_;
  Also also_;
};

// These two return the request, which the caller starts.
template <class Buffers, class Handler, class Executor>
Send& make_send(SocketState& socket, const Buffers& all, Handler& handler,
                const Executor& executor) {
  const TransferOf<Buffers> of{socket, all};
  return make_handled<SendBuffers<Buffers>>(of, handler, executor, ByteCount());
}

template <class Buffers, class Handler, class Executor, class Also = NoValue>
Receive& make_receive(SocketState& socket, const Buffers& all, Handler& handler,
                      const Executor& executor, Also also = {}) {
  const TransferOf<Buffers, Also> of{socket, all, also};
  return make_handled<ReceiveBuffers<Buffers, Also>>(of, handler, executor, ByteCount());
}

}  // namespace piccolo::bridge::detail
