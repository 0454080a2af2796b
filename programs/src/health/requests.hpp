#pragma once

// The requests of a command's current attempt, and how they were answered.

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/net_sim/world.hpp"
#include "trace/traffic/decoder.hpp"

namespace piccolo::programs {

struct SentRequest {
  TimePoint at;
  TimePoint connected_at;
  Endpoint server;
  std::string text = {};  // with secrets masked; empty for a connect
  bool is_refused = false;
  std::string reply = {};               // as far as it has been read
  std::optional<TimePoint> ended = {};  // when its connection was closed, or found to be broken
};

struct AttemptTraffic {
  std::uint64_t replies = 0;           // in protocols that are decoded
  std::uint64_t text_replies = 0;      // in other protocols of text
  bool has_broken_connection = false;  // or a lookup without an answer
  bool has_server_error = false;       // in a reply
  bool is_opaque = false;              // some replies cannot be judged
  std::string last_exchange = {};      // "GET /a => 404 Not Found"
  // By connection and exchange. In a protocol that is not decoded, the last write is a request.
  std::map<std::pair<ConnectionId, std::uint64_t>, SentRequest> unanswered = {};
  std::vector<SentRequest> connects = {};  // that have not succeeded
  std::vector<Endpoint> half_read = {};    // servers, of whose reply it has not taken the rest

  bool is_waiting() const noexcept { return !unanswered.empty() || !connects.empty(); }
  bool is_answered() const noexcept {
    return replies > 0 && !has_broken_connection && !is_opaque && !is_waiting();
  }
  bool has_only_regular_replies() const noexcept { return is_answered() && !has_server_error; }
};

class Requests final : public Observer {
 public:
  explicit Requests(World& world) : world_(world) { world_.add_observer(*this); }

  void watch(ProcessId process) { attempts_[process]; }
  // Since the last start of the process; null unless it is watched.
  const AttemptTraffic* of(ProcessId process) const;

 private:
  struct Stream {
    AttemptTraffic* attempt = nullptr;
    TimePoint connected_at;
    std::unique_ptr<sim::traffic::Decoder> decoder = sim::traffic::make_decoder();
    std::array<std::uint64_t, 2> offsets{};  // by `Role`
    std::uint64_t served_bytes = 0;          // that the server has written
    std::uint64_t last_answered = 0;
    bool is_decoded = false;
  };

  void program_started(ProcessId process) override;
  void connecting(ProcessId process, const Endpoint& remote) override;
  void connect_failed(ProcessId process, const Endpoint& remote,
                      const std::error_code& error) override;
  void lookup_unanswered(ProcessId process) override;
  void connected(const StreamEnd& end) override;
  void wrote(const StreamEnd& end, std::span<const std::byte> data) override;
  void read(const StreamEnd& end, std::span<const std::byte> data) override;
  void stream_failed(const StreamEnd& end, const std::error_code& error) override;
  void closed(const StreamEnd& end) override;
  void datagram_received(ProcessId process, const Endpoint& from, const Endpoint& to,
                         std::span<const std::byte> data) override;

  using Unanswered = decltype(AttemptTraffic::unanswered)::iterator;

  static void answered(Stream& stream, Unanswered request);
  void end_waits(AttemptTraffic& attempt, ConnectionId connection);
  AttemptTraffic* find(ProcessId process);
  Stream* find(const StreamEnd& end);
  static std::vector<sim::traffic::Message> decode(Stream& stream, Role from,
                                                   std::span<const std::byte> data);

  World& world_;
  std::map<ProcessId, AttemptTraffic> attempts_;
  std::map<ConnectionId, Stream> streams_;
};

}  // namespace piccolo::programs
