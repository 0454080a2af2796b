// The settings and the output of a terminal. line_input.cpp has its input.

#include "terminal/line_discipline.hpp"

#include <sys/ioctl.h>

#include <algorithm>
#include <utility>

namespace piccolo::posix {
namespace {

bool has_standard_flow(const TerminalSettings& settings) noexcept {
  return (settings.input & IXON) != 0 && settings.characters[VSTOP] == 023 &&
         settings.characters[VSTART] == 021;
}

}  // namespace

void LineDiscipline::set_settings(const TerminalSettings& settings) {
  const bool was_canonical = is_canonical();
  const TerminalSettings old = std::exchange(settings_, settings);
  settings_.control = (settings.control & ~static_cast<tcflag_t>(CSIZE | PARENB)) | CS8 | CREAD;
  if (has_standard_flow(old) != has_standard_flow(settings)) {
    report_status(has_standard_flow(settings) ? TIOCPKT_DOSTOP : TIOCPKT_NOSTOP,
                  TIOCPKT_DOSTOP | TIOCPKT_NOSTOP);
  }
  if (((old.local | settings.local) & EXTPROC) != 0) report_status(TIOCPKT_IOCTL);
  if (was_canonical != is_canonical()) {
    // What was typed so far becomes one line, or plain bytes.
    for (Input& each : input_) each.ends_line = false;
    in_lines_ = is_canonical() ? input_.size() : 0;
    if (in_lines_ > 0) input_.back().ends_line = true;
    takes_literally_ = is_erasing_ = false;
  }
  if (!has_input_flag(IXON)) set_flow(is_suspended_, false);
  if (available() > 0) events_.has_input = true;
  receive_typed();
}

LineDiscipline::Events LineDiscipline::take_events() noexcept { return std::exchange(events_, {}); }

bool LineDiscipline::is(cc_t character, int index) const noexcept {
  return character != 0 && character == settings_.characters[static_cast<std::size_t>(index)];
}

bool LineDiscipline::is_continuation(cc_t character) const noexcept {
  return has_input_flag(IUTF8) && (character & 0xc0) == 0x80;
}

void LineDiscipline::report_status(int added, int removed) noexcept {
  packet_status = (packet_status & ~removed) | added;
}

// ---- flow control ----

void LineDiscipline::suspend_output(bool on) {
  if (on != is_suspended_) set_flow(on, false);
}

void LineDiscipline::set_flow(bool is_suspended, bool has_stop_character) {
  const bool was_stopped = is_stopped();
  is_suspended_ = is_suspended;
  has_stop_character_ = has_stop_character;
  if (was_stopped == is_stopped()) return;
  report_status(is_stopped() ? TIOCPKT_STOP : TIOCPKT_START, TIOCPKT_STOP | TIOCPKT_START);
  for (const cc_t each : std::exchange(held_echo_, {})) emit(each);
}

void LineDiscipline::send_control(int index) {
  const cc_t character = settings_.characters[static_cast<std::size_t>(index)];
  if (character == 0) return;
  output_.push_back(character);
  events_.has_output = true;
}

// ---- output ----

std::size_t LineDiscipline::write(std::span<const std::byte> data) {
  std::size_t taken = 0;
  for (; taken < data.size() && can_write(); ++taken) print(static_cast<cc_t>(data[taken]));
  return taken;
}

std::size_t LineDiscipline::unread_output() const noexcept {
  return std::min(output_.size(), line_bytes);
}

std::size_t LineDiscipline::read_output(std::span<std::byte> into) {
  const std::size_t count = std::min(into.size(), unread_output());
  for (std::byte& each : into.first(count)) {
    each = static_cast<std::byte>(output_.front());
    output_.pop_front();
  }
  return count;
}

void LineDiscipline::discard_output() noexcept { output_.clear(); }

// What has reached the buffer of the master stays there.
void LineDiscipline::flush_output() {
  output_.resize(unread_output());
  held_echo_.clear();
  report_status(TIOCPKT_FLUSHWRITE);
}

void LineDiscipline::echo(cc_t character) {
  if (!has_local_flag(ECHOCTL) || !is_control_character(character) || character == '\t')
    return print(character);
  print("^");
  print(static_cast<cc_t>(character ^ 0100));
}

void LineDiscipline::print(std::string_view text) {
  for (const char each : text) print(static_cast<cc_t>(each));
}

void LineDiscipline::print(cc_t character) {
  if (!has_output_flag(OPOST)) return emit(character);
  if (character == '\n') {
    if (has_output_flag(ONLCR)) emit('\r');
    if (has_output_flag(ONLCR | ONLRET)) column_ = 0;
    line_column_ = column_;
  } else if (character == '\r') {
    if (has_output_flag(ONOCR) && column_ == 0) return;
    if (has_output_flag(OCRNL)) character = '\n';
    if (character == '\r' || has_output_flag(ONLRET)) line_column_ = column_ = 0;
  } else if (character == '\t') {
    const std::size_t spaces = 8 - column_ % 8;
    column_ += spaces;
    if ((settings_.output & TABDLY) == XTABS) {
      for (std::size_t i = 0; i < spaces; ++i) emit(' ');
      return;
    }
  } else if (character == '\b') {
    if (column_ > 0) --column_;
  } else if (!is_control_character(character)) {
    if (has_output_flag(OLCUC) && character >= 'a' && character <= 'z') character ^= 040;
    if (!is_continuation(character)) ++column_;
  }
  emit(character);
}

// An echo that finds no room is lost.
void LineDiscipline::emit(cc_t character) {
  if (is_stopped()) {
    if (held_echo_.size() < line_bytes) held_echo_.push_back(character);
  } else if (output_.size() < most_output + line_bytes) {
    output_.push_back(character);
    events_.has_output = true;
  }
}

}  // namespace piccolo::posix
