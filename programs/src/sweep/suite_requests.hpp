#pragma once

// Reports the requests that test suites send to nodes, and nodes to each other, at the write that
// sends them. So a listener can still have them lost.

#include <array>
#include <deque>
#include <map>
#include <memory>

#include "health/health_facts.hpp"
#include "request_marks.hpp"

namespace piccolo::programs {

class SuiteRequests final : public Observer {
 public:
  // The bytes that each end of a connection has written, and those of them that the other has read.
  struct Offsets {
    std::array<std::uint64_t, 2> written{};  // by `Role`
    std::array<std::uint64_t, 2> read{};
  };
  // A write that is being made. `offsets` do not include it yet.
  struct Write {
    const StreamEnd& end;
    std::shared_ptr<const Offsets> offsets;
  };
  class Listener {
   public:
    // `suite` has sent it, or a node has, in a run with only this suite.
    virtual void sends(ProcessId suite, SuiteRequest request, const Write& write) = 0;
    // The first write of the server after it has read that request. `reply` is its number.
    virtual void replies(ProcessId suite, std::uint64_t id, std::uint64_t reply,
                         const Write& write) = 0;
    // Each write of a caller, except one that only proves a password.
    virtual void wrote_bytes(ProcessId /*suite*/, std::string_view /*bytes*/) {}

   protected:
    ~Listener() = default;
  };

  // The arguments must outlive this.
  SuiteRequests(sim::Simulation& simulation, const HealthFacts& facts, Listener& listener);

 private:
  struct Unanswered {
    std::uint64_t id = 0;
    std::uint64_t end = 0;  // of its first write
  };
  struct Stream {
    ProcessId suite = 0;
    HostPair hosts;
    std::shared_ptr<Offsets> offsets = std::make_shared<Offsets>();
    std::unique_ptr<sim::traffic::Decoder> decoder = sim::traffic::make_decoder();
    std::uint32_t requests = 0;
    bool is_waiting = false;     // the caller has not read since its last write
    bool is_in_message = false;  // that write has not completed one
    std::uint64_t exchange = 0;  // of the last message of the caller
    std::deque<Unanswered> unanswered = {};
  };

  void connected(const StreamEnd& end) override;
  void wrote(const StreamEnd& end, std::span<const std::byte> data) override;
  void read(const StreamEnd& end, std::span<const std::byte> data) override;
  void closed(const StreamEnd& end) override;

  void caller_wrote(Stream& stream, const StreamEnd& end, std::size_t bytes,
                    std::span<const sim::traffic::Message> messages);
  void server_wrote(Stream& stream, const StreamEnd& end);

  sim::Simulation& simulation_;
  const HealthFacts& facts_;
  Listener& listener_;
  std::map<ProcessId, ProcessId> suites_;  // by caller
  std::set<HostId> servers_;
  std::map<ConnectionId, Stream> streams_;
  std::uint64_t requests_ = 0;
};

}  // namespace piccolo::programs
