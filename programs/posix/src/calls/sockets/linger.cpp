#include "calls/sockets/linger.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include "calls/io/waiting.hpp"
#include "sockets/tcp_socket.hpp"

namespace piccolo::posix {
namespace {

// A signal and the timeout only end the wait.
Task<SysResult> linger_on(Call call, std::shared_ptr<TcpSocket> socket) {
  const int seconds = socket->options.linger_seconds;
  const Timeout timeout = seconds < 0 ? Timeout() : std::chrono::seconds(seconds);
  socket->begin_close();
  while (!socket->has_delivered()) {
    const SysResult woken = co_await await_file(call, socket.get(), timeout);
    if (woken != 0) break;
  }
  co_return 0;
}

}  // namespace

std::optional<SysResult> close_if_lingering(const Call& call, Fd fd) {
  DescriptorTable& files = call.process.files;
  const auto* const found = dynamic_cast<const TcpSocket*>(files.find(fd.number));
  if (found == nullptr || found->options.lingers == 0 || found->options.linger_seconds == 0)
    return std::nullopt;
  auto socket = std::static_pointer_cast<TcpSocket>(files.share(fd.number));
  files.close(fd.number);
  return socket.use_count() > 1 ? 0 : call.later(linger_on(call, std::move(socket)));
}

}  // namespace piccolo::posix
