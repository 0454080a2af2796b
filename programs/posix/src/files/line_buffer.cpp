#include "files/line_buffer.hpp"

#include <algorithm>
#include <cstddef>

namespace piccolo::posix {

LineBuffer::~LineBuffer() {
  for (const OpenLine& line : open_) give_up(line);
}

void LineBuffer::write(Writer writer, std::string_view text) {
  while (!text.empty()) {
    OpenLine& line = line_for(writer, text.front());
    const std::string_view part = text.substr(0, text.find('\n'));
    append(line, part);
    if (part.size() == text.size()) return;
    text.remove_prefix(part.size() + 1);
    const OpenLine ended = std::move(line);
    open_.pop_back();
    if (!ended.is_too_long) sink_(ended.text, ProgramLine::End::newline);
  }
}

void LineBuffer::append(OpenLine& line, std::string_view text) {
  const std::string_view kept = text.substr(0, ProgramLine::bytes_max - line.text.size());
  line.text += kept;
  line.dropped += text.size() - kept.size();
  if (line.dropped > 0 && !std::exchange(line.is_too_long, true))
    sink_(line.text, ProgramLine::End::too_long);
  for (; line.dropped >= ProgramLine::bytes_max; line.dropped -= ProgramLine::bytes_max)
    sink_({}, ProgramLine::End::too_long);
}

LineBuffer::OpenLine& LineBuffer::line_for(Writer writer, char first) {
  constexpr std::size_t open_lines_max = 32;
  if (open_.empty()) return open_.emplace_back(OpenLine{writer});
  const auto own = std::ranges::find(open_, writer, &OpenLine::writer);
  OpenLine& last = open_.back();
  const bool is_reserved = last.text.starts_with('@') && last.writer.process == writer.process;
  if (own == open_.end() && first != '@' && !last.is_interrupted && !is_reserved) {
    last.writer = writer;
    return last;
  }
  last.is_interrupted = true;
  if (own != open_.end()) {
    std::rotate(own, own + 1, open_.end());
    open_.back().is_interrupted = false;
    return open_.back();
  }
  if (open_.size() == open_lines_max) {
    give_up(open_.front());
    open_.erase(open_.begin());
  }
  return open_.emplace_back(OpenLine{writer});
}

void LineBuffer::give_up(const OpenLine& line) {
  if (line.is_too_long) return;
  sink_(line.text, line.is_interrupted ? ProgramLine::End::interrupted : ProgramLine::End::closed);
}

}  // namespace piccolo::posix
