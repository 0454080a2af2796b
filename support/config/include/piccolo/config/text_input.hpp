#pragma once

// Text files as editors save them. Every text input goes through `clean_text` or `LineReader`. Both
// drop a UTF-8 byte order mark, accept LF, CRLF and CR as line ends in any mix, and refuse UTF-16.
// An error is one line with the cause and the fix, but without the name of the file.

#include <cstddef>
#include <expected>
#include <iosfwd>
#include <string>
#include <string_view>

namespace piccolo {

// The content of a whole file, with LF as line end.
std::expected<std::string, std::string> clean_text(std::string_view bytes);

// Reads a stream of any length with bounded memory.
class LineReader {
 public:
  // `from` must outlive the reader. `too_long`: the error for a line of more than `bytes_max`
  // bytes.
  LineReader(std::istream& from, std::size_t bytes_max, std::string too_long);

  // Stores the next line, without its end. Returns false at the end of the stream. Do not call it
  // again after an error.
  std::expected<bool, std::string> next(std::string& line);

  // Of the last line or error, from 1.
  std::size_t number() const noexcept { return number_; }
  // Only the last line of a stream can lack it.
  bool has_line_end() const noexcept { return line_end_ != '\0'; }

 private:
  std::expected<bool, std::string> fill();

  std::istream* from_;
  std::size_t bytes_max_;
  std::string too_long_;
  std::string block_;
  std::size_t at_ = 0;  // in `block_`
  std::size_t number_ = 0;
  char line_end_ = '\0';  // of the last line; CR also stands for CRLF
  bool has_begun_ = false;
};

}  // namespace piccolo
