#pragma once

// The end of what each program of a run has logged or printed, with its starts and ends.

#include <deque>
#include <map>
#include <string>
#include <string_view>

#include "piccolo/net_sim/world.hpp"

namespace piccolo::sim {

class OutputTails final : public Observer {
 public:
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;  // for each program

  explicit OutputTails(const World& world) : world_(world) {}

  // One line for each of its lines, with the time.
  std::string text_of(ProcessId process) const;

 private:
  struct Tail {
    std::deque<std::string> lines;
    std::size_t bytes = 0;
    std::uint64_t dropped = 0;  // lines
  };

  void process_started(ProcessId process) override { add(process, "-- process started"); }
  void process_ended(ProcessId process, bool killed) override {
    add(process, killed ? "-- process killed" : "-- process ended");
  }
  void logged(ProcessId process, LogLevel /*level*/, std::string_view text) override {
    add(process, text);
  }
  void add(ProcessId process, std::string_view text);

  const World& world_;
  std::map<ProcessId, Tail> tails_;
};

}  // namespace piccolo::sim
