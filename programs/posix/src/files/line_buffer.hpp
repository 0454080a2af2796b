#pragma once

// Splits what programs write into lines. Its memory is bounded.
//
// Several writers can share a line, as in `printf 'value: '; cat file`. But a line that begins with
// `@` may be a verdict, and Python, for example, writes each argument of `print` by itself. So such
// a line never continues that of another writer, and no other thread of its process continues it.

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/net_sim/observer.hpp"

namespace piccolo::posix {

class LineBuffer {
 public:
  struct Writer {
    int process = 0;
    int thread = 0;
    bool operator==(const Writer&) const = default;
  };
  using Sink = std::function<void(std::string_view line, ProgramLine::End end)>;

  explicit LineBuffer(Sink sink) noexcept : sink_(std::move(sink)) {}
  ~LineBuffer();  // passes on the lines that have no end
  LineBuffer(const LineBuffer&) = delete;
  LineBuffer& operator=(const LineBuffer&) = delete;

  void write(Writer writer, std::string_view text);

 private:
  struct OpenLine {
    Writer writer;  // the last one
    std::string text = {};
    bool is_interrupted = false;  // then only its writer can continue it
    bool is_too_long = false;     // then it has been passed on
    std::size_t dropped = 0;      // bytes that the sink has not been told of
  };

  void append(OpenLine& line, std::string_view text);
  OpenLine& line_for(Writer writer, char first);
  void give_up(const OpenLine& line);

  Sink sink_;
  std::vector<OpenLine> open_;  // the last one was written last
};

}  // namespace piccolo::posix
