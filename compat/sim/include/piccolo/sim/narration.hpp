#pragma once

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
    return Printer(*this, world).selects(line);
  }
  void tell(const World& world, const LogLine& line) const { Printer(*this, world).line(line); }
  void tell(const World& world, const PacketView& packet) const {
    Printer(*this, world).packet(packet);
  }

 private:
  struct Printer final : LogPrinter {
    Printer(const Narration& narration, const World& world)
        : LogPrinter([&narration](std::string_view text) { narration.sink_(text); },
                     narration.options_) {
      // Not the override, which would tap the world. This one only keeps it, to read its names.
      LogObserver::follow(const_cast<World&>(world));  // NOLINT(bugprone-parent-virtual-call)
    }
    using LogPrinter::line;
    using LogPrinter::selects;
  };

  Sink sink_;
  LogOptions options_;
};

}  // namespace piccolo::sim
