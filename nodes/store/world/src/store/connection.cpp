#include "store/connection.hpp"

#include <span>
#include <stdexcept>
#include <utility>

#include "piccolo/core/error.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::sim {

Task<Result<void>> StoreConnection::open(Endpoint node, Duration patience, const TlsConfig* tls) {
  auto stream = co_await with_timeout(env_.clock, patience, env_.network.connect(node));
  if (stream && tls != nullptr && tls->is_used()) {
    if (!tls_) {
      const auto loaded = tls_.emplace(env_, *tls).load();
      if (!loaded) throw std::runtime_error(loaded.error());
    }
    Task<Result<Stream>> handshake =
        tls_->connect(*std::move(stream), node.address.to_string(), store::TlsPeer::named);
    stream = co_await with_timeout(env_.clock, patience, std::move(handshake));
  }
  if (!stream) co_return failure(stream.error());
  stream_ = std::move(*stream);
  co_return Result<void>();
}

void StoreConnection::close() noexcept {
  stream_.close();
  received_.clear();
}

Task<Result<void>> StoreConnection::exchange(std::string requests, std::size_t count,
                                             Duration patience,
                                             std::vector<store::ReplyValue>* replies) {
  Task<Result<void>> work = converse(std::move(requests), count, replies);
  const Result<void> done = co_await with_timeout(env_.clock, patience, std::move(work));
  co_return done;
}

Task<Result<void>> StoreConnection::converse(std::string requests, std::size_t count,
                                             std::vector<store::ReplyValue>* replies) {
  const Result<void> sent = co_await send(requests);
  if (!sent) co_return sent;
  while (replies->size() < count) {
    store::ReplyValue reply;
    const Result<std::size_t> length = co_await receive(&reply);
    if (!length) co_return failure(length.error());
    received_.erase(0, *length);
    replies->push_back(std::move(reply));
  }
  co_return Result<void>();
}

Task<Result<void>> StoreConnection::send(std::string_view requests) {
  return write_all(stream_, std::as_bytes(std::span(requests)));
}

Task<Result<std::string>> StoreConnection::next_reply() {
  store::ReplyValue reply;
  const Result<std::size_t> length = co_await receive(&reply);
  if (!length) co_return failure(length.error());
  std::string bytes = received_.substr(0, *length);
  received_.erase(0, *length);
  co_return bytes;
}

Task<Result<std::size_t>> StoreConnection::receive(store::ReplyValue* reply) {
  for (;;) {
    const Result<std::size_t> length = store::parse_reply(received_, *reply);
    if (!length || *length > 0) co_return length;
    const auto got = co_await stream_.read_some(buffer_);
    if (!got) co_return failure(got.error());
    if (*got == 0) co_return failure(Errc::end_of_stream);
    received_.append(reinterpret_cast<const char*>(buffer_.data()), *got);
  }
}

}  // namespace piccolo::sim
