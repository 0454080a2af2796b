#pragma once

// What the existing programs of a run have printed, to show where two runs of a seed differ.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/time.hpp"

namespace piccolo::sim {

class PrintedLines {
 public:
  // Keeps the first few megabytes.
  void add(TimePoint at, std::string_view program, std::string_view text);

  // A few lines with the first line that differs, as it is in each run. Nothing if all kept lines
  // are equal.
  std::optional<std::string> first_difference(const PrintedLines& other) const;

 private:
  struct Line {
    TimePoint at;
    std::string program;
    std::string text;
    bool operator==(const Line&) const = default;
  };

  bool is_full() const noexcept;
  // `from`: the first byte of the text to show.
  std::string tell(std::size_t index, std::size_t from) const;

  std::vector<Line> lines_;
  std::size_t bytes_ = 0;
};

}  // namespace piccolo::sim
