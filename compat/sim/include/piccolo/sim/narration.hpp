#pragma once

#include <functional>
#include <utility>

#include "piccolo/compat/deprecated_header.hpp"
#include "piccolo/sim/detail/log_printer.hpp"
#include "piccolo/sim/recorded_line.hpp"

PICCOLO_DEPRECATED_HEADER(sim_narration, "use the command `replay`")

namespace piccolo::sim {

using StoryDetail [[deprecated("use `replay --detail`")]] = LogDetail;
using NarrationOptions [[deprecated("use the options of `replay`")]] = LogOptions;

// Selects and prints lines of the log of a run.
class [[deprecated("use the command `replay`")]] Narration {
 public:
  using Sink = LogPrinter::Sink;

  Narration(Sink sink, LogOptions options) : sink_(std::move(sink)), options_(std::move(options)) {}

  const LogOptions& options() const noexcept { return options_; }
  bool is_told(const World& world, const LogLine& line) const {
    return printer(world).selects(line);
  }
  void tell(const World& world, const LogLine& line) const { printer(world).line(line); }
  void tell(const World& world, const PacketView& packet) const { printer(world).packet(packet); }

 private:
  struct Printer final : LogPrinter {
    using LogPrinter::line;
    using LogPrinter::LogPrinter;
    using LogPrinter::selects;
  };

  Printer printer(const World& world) const {
    Printer result(std::cref(sink_), options_);
    result.LogObserver::follow(const_cast<World&>(world));  // it only reads names
    return result;
  }

  Sink sink_;
  LogOptions options_;
};

}  // namespace piccolo::sim
