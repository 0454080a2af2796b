#pragma once

// The key `drains`: at a clean stop, a node must answer each request that it had read.

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "health_facts.hpp"

namespace piccolo::programs {

class DroppedRequests final : public Observer {
 public:
  // The arguments must outlive this. Create it before `ClientErrors`, whose verdict says less.
  DroppedRequests(sim::Simulation& simulation, const HealthFacts& facts);

 private:
  struct Request {
    TimePoint read_at;
    std::string text;
  };
  // A connection that such a node has accepted.
  struct Served {
    ProcessId node = 0;
    std::unique_ptr<sim::traffic::Decoder> decoder = sim::traffic::make_decoder();
    std::array<std::uint64_t, 2> offsets{};  // by `Role`
    // By exchange. In a protocol that is not decoded, the last read counts as exchange 0.
    std::map<std::uint64_t, Request> unanswered = {};
    std::set<std::uint64_t> answered_early = {};  // before the request was complete
    bool is_decoded = false;
    bool ends_with_close = false;  // its last reply has no length
  };
  struct Drop {
    ProcessId node = 0;
    TimePoint at;
    std::string text;
    bool needs_reply = false;              // otherwise, only an error of the caller shows that
    std::optional<ProcessId> caller = {};  // once it has noticed
  };

  void accepted(const StreamEnd& end) override;
  void read(const StreamEnd& end, std::span<const std::byte> data) override;
  void wrote(const StreamEnd& end, std::span<const std::byte> data) override;
  void stream_failed(const StreamEnd& end, const std::error_code& error) override;
  void closed(const StreamEnd& end) override;
  void program_exited(ProcessId process, int code) override;

  Served* find(const StreamEnd& end);
  static std::vector<sim::traffic::Message> decode(Served& served, Role from,
                                                   std::span<const std::byte> data);
  const BegunFault* stop_after(ProcessId node, const Request& request) const;
  void judge_unanswered(ConnectionId connection, const Served& served);
  void caller_noticed(const StreamEnd& end);
  void report(const Drop& drop, std::string_view consequence);
  std::string invariant_of(ProcessId node) const { return world_.process_name(node) + " drains"; }

  sim::Simulation& simulation_;
  World& world_;
  const HealthFacts& facts_;
  std::map<ConnectionId, Served> served_;
  std::map<ConnectionId, Drop> drops_;
  std::set<ProcessId> with_tls_;
  std::set<ProcessId> tested_;
};

}  // namespace piccolo::programs
