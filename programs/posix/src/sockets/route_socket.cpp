#include "sockets/route_socket.hpp"

#include <algorithm>
#include <cstring>
#include <deque>
#include <utility>

#include "sockets/route_messages.hpp"
#include "sockets/socket.hpp"

namespace piccolo::posix {
namespace {

class RouteSocket final : public Socket {
 public:
  RouteSocket(Env& env, int process, int of_type, int status_flags)
      : Socket(env, AF_NETLINK, of_type, status_flags),
        network_(env.network),
        process_(static_cast<std::uint32_t>(process)) {}

  // Joining a group is allowed, but nothing ever happens to the interfaces.
  std::int64_t bind(const SocketAddress& local) override {
    const auto wanted = local.as<sockaddr_nl>();
    if (!wanted || wanted->nl_family != AF_NETLINK) return -EINVAL;
    if (port_ != 0 && wanted->nl_pid != port_) return -EINVAL;
    port_ = wanted->nl_pid != 0 ? wanted->nl_pid : process_;
    groups_ = wanted->nl_groups;
    return 0;
  }
  std::int64_t connect(const SocketAddress& remote) override {
    const auto wanted = remote.as<sockaddr_nl>();
    if (!wanted || wanted->nl_family != AF_NETLINK) return -EINVAL;
    if (wanted->nl_pid != 0 || wanted->nl_groups != 0) return -EPERM;
    if (port_ == 0) port_ = process_;
    return 0;
  }
  std::int64_t disconnect() override { return 0; }

  std::int64_t send(std::span<const std::byte> data, int how, const Message& message) override {
    if ((how & MSG_OOB) != 0) return -EOPNOTSUPP;
    const auto to = message.peer.as<sockaddr_nl>();
    if (!message.peer.empty() && (!to || to->nl_family != AF_NETLINK)) return -EINVAL;
    if (to && to->nl_pid != 0) return -ECONNREFUSED;
    if (port_ == 0) port_ = process_;
    std::span<const std::byte> rest = data;
    while (rest.size() >= sizeof(nlmsghdr)) {
      RouteRequest request;
      std::memcpy(&request.header, rest.data(), sizeof request.header);
      const std::size_t length = request.header.nlmsg_len;
      if (length < sizeof request.header || length > rest.size()) break;
      request.body = rest.subspan(sizeof request.header, length - sizeof request.header);
      request.port = port_;
      const bool is_request = (request.header.nlmsg_flags & NLM_F_REQUEST) != 0;
      if (is_request && request.header.nlmsg_type >= NLMSG_MIN_TYPE) {
        if (!has_answer(request))
          refuse(EOPNOTSUPP, "rtnetlink request other than for links, addresses and routes");
        std::ranges::move(answer(network_, request), std::back_inserter(packets_));
      }
      rest = rest.subspan(std::min<std::size_t>(NLMSG_ALIGN(length), rest.size()));
    }
    if (!packets_.empty()) watchers.notify(input_events);
    return static_cast<std::int64_t>(data.size());
  }

  std::int64_t receive(std::span<std::byte> into, int how, Message& message) override {
    if ((how & MSG_OOB) != 0) return -EOPNOTSUPP;
    if (packets_.empty()) return -EAGAIN;
    const RoutePacket& packet = packets_.front();
    const std::size_t bytes = std::min(into.size(), packet.size());
    std::copy_n(packet.begin(), bytes, into.begin());
    message.peer = address(0);  // the kernel
    message.whole_bytes = packet.size();
    if ((how & MSG_PEEK) == 0) packets_.pop_front();
    return static_cast<std::int64_t>(bytes);
  }

  std::int64_t unread_bytes() override { return -ENOTTY; }
  int ready() override { return output_events | (packets_.empty() ? 0 : POLLIN); }
  SocketAddress local() const override { return address(port_, groups_); }
  SocketAddress remote() const override { return address(0); }

 private:
  static SocketAddress address(std::uint32_t port, std::uint32_t groups = 0) noexcept {
    return SocketAddress::of(sockaddr_nl{AF_NETLINK, 0, port, groups});
  }

  Network& network_;
  const std::uint32_t process_;
  std::uint32_t port_ = 0;  // 0: not bound
  std::uint32_t groups_ = 0;
  std::deque<RoutePacket> packets_;
};

}  // namespace

FilePtr make_route_socket(Env& env, int process, int type, int status_flags) {
  return std::make_shared<RouteSocket>(env, process, type, status_flags);
}

}  // namespace piccolo::posix
