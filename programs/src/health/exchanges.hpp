#pragma once

// The latest requests of test suites and of the nodes behind them, with their replies. A failure
// quotes them as evidence, and no verdict depends on them.

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "connections.hpp"
#include "fault_blame.hpp"
#include "trace/traffic/decoder.hpp"

namespace piccolo::programs {

// A request and its reply, or a connect that has failed. Its texts have no secrets.
struct Exchange {
  // What the requests of one connection share.
  struct Link {
    ProcessId caller = 0;
    HostPair hosts;
    ConnectionId connection = 0;          // 0 for a connect
    TimePoint worked;                     // when its latest request with a reply was sent
    std::optional<TimePoint> ended = {};  // when the caller closed it, or found it broken
    std::uint64_t read_by_server = 0;     // bytes
  };

  std::shared_ptr<const Link> link;
  TimePoint at;
  std::string request;
  std::uint64_t end_offset = 0;  // of the request, in its stream
  std::string reply = {};        // as far as the caller has read it
  std::optional<TimePoint> answered_at = {};

  bool has_reached_server() const noexcept {
    return link->connection != 0 && link->read_by_server >= end_offset;
  }
  Wait wait(TimePoint now) const;
};

class Exchanges final : public Observer {
 public:
  // Records the requests of these processes to other hosts. The arguments must outlive this.
  Exchanges(World& world, const Connections& connections, std::set<ProcessId> callers);

  const std::deque<Exchange>& all() const noexcept { return exchanges_; }  // the latest last

 private:
  struct Stream {
    std::shared_ptr<Exchange::Link> link;
    std::unique_ptr<sim::traffic::Decoder> decoder = sim::traffic::make_decoder();
    std::array<std::uint64_t, 2> offsets{};            // by `Role`
    std::map<std::uint64_t, std::uint64_t> open = {};  // positions, by the decoder's number
    // In a protocol that the decoder does not know, each write counts as a request. The next read
    // is the reply to the last one, and shows that the others have arrived.
    std::vector<std::uint64_t> writes = {};
    bool is_decoded = false;
  };

  void connecting(ProcessId process, const Endpoint& remote) override;
  void connect_failed(ProcessId process, const Endpoint& remote,
                      const std::error_code& error) override;
  void connected(const StreamEnd& end) override;
  void wrote(const StreamEnd& end, std::span<const std::byte> data) override;
  void read(const StreamEnd& end, std::span<const std::byte> data) override;
  void stream_failed(const StreamEnd& end, const std::error_code& error) override;
  void closed(const StreamEnd& end) override;

  std::shared_ptr<Exchange::Link> link_to(ProcessId process, const Endpoint& remote) const;
  static std::vector<sim::traffic::Message> decode(Stream& stream, Role from,
                                                   std::span<const std::byte> data);
  // Returns its position, which counts those that were dropped, too.
  std::uint64_t add(Exchange exchange);
  void take_reply(Stream& stream, std::uint64_t position, std::string reply, bool is_whole);
  Exchange* find(std::uint64_t position);

  World& world_;
  const Connections& connections_;
  std::set<ProcessId> callers_;
  std::map<ProcessId, TimePoint> last_connect_;
  std::map<ConnectionId, Stream> streams_;
  std::deque<Exchange> exchanges_;
  std::uint64_t dropped_ = 0;
};

// A message in at most 120 characters. The body of an HTTP message says more than its headers.
std::string shown_message(const sim::traffic::Message& message);

}  // namespace piccolo::programs
