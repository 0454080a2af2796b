#pragma once

// Records a run while it runs.

#include <cstdint>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include "piccolo/net_sim/detail/fault_effects.hpp"
#include "piccolo/sim/detail/log_observer.hpp"
#include "piccolo/sim/detail/recording.hpp"

namespace piccolo::sim {

Recording empty_recording(const WorldDescription& world, const Scenario& scenario, LogLevel level);

class Recorder final : public LogObserver, public TraceSink, public PacketTap {
 public:
  // `recording` must outlive the recorder.
  Recorder(Recording& recording, LogLevel level, const RecordLimits& limits)
      : LogObserver(level), recording_(recording), limits_(limits) {}

  // ---- RunObserver ----
  void follow(World& world) override;
  void started(const FaultScene& scene) override;
  void fault_began(const Fault& fault, const FaultScene& scene, TimePoint until) override;
  void performed(const std::vector<ClientOperation>& operations) override {
    recording_.operations = operations;
  }

  // ---- TraceSink, PacketTap ----
  void recorded(std::uint64_t number, const TraceEvent& event) noexcept override;
  void woke(ProcessId process, const Executor& executor) noexcept override;
  void packet(const PacketView& packet) noexcept override;

 private:
  // The data already sent in one direction of a connection.
  struct Sent {
    bool syn = false;
    std::uint64_t up_to = 0;  // offset after the last byte; a FIN counts as one byte
  };

  void line(LogLine line) override;
  void copy_remarks();
  void begin(const PacketView& packet);
  void end(const PacketView& packet);
  bool sent_before(const PacketView& packet);

  Recording& recording_;
  RecordLimits limits_;
  std::uint64_t last_event_ = 0;
  std::size_t text_bytes_ = 0;                                // of all lines and messages
  std::unordered_map<std::uint64_t, std::size_t> in_flight_;  // index of each packet, by its id
  std::unordered_map<std::uint64_t, Sent> sent_;              // by direction
  // The hang-ups that have no remark yet, with their indices in the recording.
  std::vector<std::pair<std::size_t, std::shared_ptr<const piccolo::detail::WatchedFault>>>
      waiting_;
};

}  // namespace piccolo::sim
