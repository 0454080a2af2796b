#pragma once

// Shows the progress of `shrink` on standard error, in the same way as `Progress`.

#include "piccolo/sim/detail/shrink.hpp"

namespace piccolo::sim {

class ShrinkProgressLine {
 public:
  ShrinkProgressLine();
  ~ShrinkProgressLine();  // clears the line
  ShrinkProgressLine(const ShrinkProgressLine&) = delete;
  ShrinkProgressLine& operator=(const ShrinkProgressLine&) = delete;

  void show(const ShrinkProgress& progress);

 private:
  bool redraws_;
  bool drawn_ = false;
  Duration next_{0};
};

}  // namespace piccolo::sim
