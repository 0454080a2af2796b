#include "piccolo/config/text_input.hpp"

#include <algorithm>
#include <istream>
#include <utility>

#include "piccolo/config/printable.hpp"

namespace piccolo {
namespace {

bool is_line_end(char c) noexcept { return c == '\n' || c == '\r'; }

// For UTF-16 without a byte order mark. The high byte of ASCII and of most alphabets is a control
// character that text does not contain. `high`: where it is in a code unit, 0 or 1.
bool looks_like_utf16(std::string_view bytes, std::size_t high) noexcept {
  constexpr std::size_t sample_bytes = 256;
  const std::string_view sample = bytes.substr(0, sample_bytes);
  std::size_t narrow = 0;
  bool begins_so = false;
  for (std::size_t at = 0; at + 1 < sample.size(); at += 2) {
    const char low = sample[at + 1 - high];
    if (sample[at + high] == '\0' && low == '\0') return false;  // a binary file
    if (static_cast<unsigned char>(sample[at + high]) >= '\t') continue;
    // Other scripts show in the first line end, after bytes that are not UTF-8.
    if (narrow++ == 0) {
      begins_so = at == 0 || (is_line_end(low) && has_control_characters(sample.substr(0, at)));
    }
  }
  return begins_so || 2 * narrow > sample.size() / 2;
}

// The length of the byte order mark at the start of a file, or 0.
std::expected<std::size_t, std::string> text_begin(std::string_view bytes) {
  using namespace std::string_view_literals;
  constexpr std::string_view utf8_mark = "\xEF\xBB\xBF";
  if (bytes.starts_with(utf8_mark)) return utf8_mark.size();
  if (bytes.starts_with("\xFF\xFE\0\0"sv) || bytes.starts_with("\0\0\xFE\xFF"sv)) {
    return std::unexpected("the file is encoded as UTF-32; save it as UTF-8");
  }
  if (bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF") ||
      looks_like_utf16(bytes, 0) || looks_like_utf16(bytes, 1)) {
    return std::unexpected("the file is encoded as UTF-16; save it as UTF-8");
  }
  return 0;
}

}  // namespace

std::expected<std::string, std::string> clean_text(std::string_view bytes) {
  const auto begin = text_begin(bytes);
  if (!begin) return std::unexpected(begin.error());
  std::string text;
  char previous = '\0';
  for (const char c : bytes.substr(*begin)) {
    if (c != '\n' || previous != '\r') text += c == '\r' ? '\n' : c;
    previous = c;
  }
  return text;
}

LineReader::LineReader(std::istream& from, std::size_t bytes_max, std::string too_long)
    : from_(&from), bytes_max_(bytes_max), too_long_(std::move(too_long)) {}

std::expected<bool, std::string> LineReader::next(std::string& line) {
  line.clear();
  ++number_;
  for (;;) {
    auto has_bytes = fill();
    if (!has_bytes) return has_bytes;
    if (!*has_bytes) break;
    if (std::exchange(line_end_, '\0') == '\r' && block_[at_] == '\n') {
      ++at_;
      continue;
    }
    const std::string_view rest = std::string_view(block_).substr(at_);
    const std::string_view part(rest.begin(), std::ranges::find_if(rest, is_line_end));
    if (part.size() > bytes_max_ - line.size()) return std::unexpected(too_long_);
    line += part;
    at_ += part.size();
    if (at_ == block_.size()) continue;
    line_end_ = block_[at_++];
    return true;
  }
  if (line.empty()) --number_;
  return !line.empty();
}

// Reads the next block if this one is used up. Returns false at the end of the stream.
std::expected<bool, std::string> LineReader::fill() {
  constexpr std::size_t block_bytes = 16 << 10;
  if (at_ < block_.size()) return true;
  block_.resize(block_bytes);
  from_->read(block_.data(), static_cast<std::streamsize>(block_.size()));
  block_.resize(static_cast<std::size_t>(from_->gcount()));
  at_ = 0;
  if (from_->bad()) return std::unexpected("the file cannot be read; use a readable file");
  if (!std::exchange(has_begun_, true)) {
    const auto begin = text_begin(block_);
    if (!begin) return std::unexpected(begin.error());
    at_ = *begin;
  }
  return at_ < block_.size();
}

}  // namespace piccolo
