#pragma once

// Runs a world step by step: prints its log, and pauses to read commands from the user.

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "piccolo/sim/detail/log_printer.hpp"

namespace piccolo::sim {

class Stepper final : public LogPrinter, public TraceSink {
 public:
  using Print = std::function<void(std::string_view text)>;  // with newlines
  using Ask = std::function<std::optional<std::string>()>;   // a line of input; none at the end

  Stepper(LogOptions options, Print print, Ask ask);

  void follow(World& world) override;
  void recorded(std::uint64_t number, const TraceEvent& event) noexcept override;
  // Whether the user stopped the run.
  bool quit() const noexcept { return stop_at_ == StopAt::quit; }

 private:
  enum class StopAt : std::uint8_t { line, fault, event, time, never, quit };

  void line(LogLine line) override;
  void pause(std::uint64_t event);
  bool execute(std::string_view command);  // whether the run continues
  bool go_to_event(std::string_view number);
  bool go_to_time(std::string_view time);
  bool show_host(std::string_view name) const;
  void leave();

  Print print_;
  Ask ask_;
  StopAt stop_at_ = StopAt::line;
  std::uint64_t event_ = 0;  // the last one
  std::uint64_t target_event_ = 0;
  TimePoint target_time_;
  std::string last_;  // the last command, which an empty line repeats
};

}  // namespace piccolo::sim
