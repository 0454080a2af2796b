// The input of a terminal: special characters and line editing.

#include <sys/ioctl.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "terminal/line_discipline.hpp"

namespace piccolo::posix {
namespace {

constexpr bool is_part_of_word(cc_t character) noexcept {
  const int letter = character | 040;
  return (letter >= 'a' && letter <= 'z') || (character >= '0' && character <= '9') ||
         character == '_' || character >= 0xc0;
}

}  // namespace

// ---- the slave ----

std::size_t LineDiscipline::read(std::span<std::byte> into) {
  std::size_t count = 0;
  while (available() > 0 && (count < into.size() || input_.front().is_end_of_file())) {
    const Input next = input_.front();
    input_.pop_front();
    if (in_lines_ > 0) --in_lines_;
    if (!next.is_end_of_file()) into[count++] = static_cast<std::byte>(next.value);
    if (next.ends_line) break;
  }
  receive_typed();
  return count;
}

std::size_t LineDiscipline::unread_input() const noexcept {
  const auto end = input_.begin() + static_cast<std::ptrdiff_t>(available());
  return available() - static_cast<std::size_t>(
                           std::ranges::count_if(input_.begin(), end, &Input::is_end_of_file));
}

void LineDiscipline::flush_input() {
  input_.clear();
  in_lines_ = 0;
  takes_literally_ = is_erasing_ = false;
  report_status(TIOCPKT_FLUSHREAD);
}

// ---- the master ----

std::size_t LineDiscipline::type(std::span<const std::byte> data) {
  std::size_t taken = 0;
  for (; taken < data.size() && can_type(); ++taken) {
    typed_ahead_.push_back(static_cast<cc_t>(data[taken]));
    receive_typed();
  }
  return taken;
}

// A line that is too long can still be edited and ended.
void LineDiscipline::receive_typed() {
  while (!typed_ahead_.empty() && (input_.size() < line_bytes || available() == 0)) {
    const cc_t next = typed_ahead_.front();
    typed_ahead_.pop_front();
    receive(next);
  }
}

void LineDiscipline::receive(cc_t character) {
  if (has_input_flag(ISTRIP)) character &= 0177;
  if (has_input_flag(IUCLC) && has_local_flag(IEXTEN) && character >= 'A' && character <= 'Z')
    character |= 040;
  if (has_local_flag(EXTPROC)) return add_input(character, false);
  bool is_mapped = false;
  if (!std::exchange(takes_literally_, false)) {
    if (receive_control(character) || (character == '\r' && has_input_flag(IGNCR))) return;
    is_mapped = character == '\r' && has_input_flag(ICRNL);
    if (character == '\n' && has_input_flag(INLCR)) character = '\r';
    if (is_mapped) character = '\n';
    if (is_canonical() && edit_line(character)) return;
  }
  if (has_local_flag(ECHO)) {
    end_erasure();
    if (input_.size() == in_lines_) line_column_ = column_;
    if (is_mapped) {
      print(character);
    } else {
      echo(character);
    }
  }
  if (character == 0377 && has_input_flag(PARMRK)) add_input(character, false);
  add_input(character, false);
}

// Flow control and signals. True if the character is one of these.
bool LineDiscipline::receive_control(cc_t character) {
  if (has_input_flag(IXON)) {
    const bool starts = is(character, VSTART);
    const bool stops = !starts && is(character, VSTOP);
    if (starts || stops || has_input_flag(IXANY)) set_flow(is_suspended_, stops);
    if (starts || stops) return true;
  }
  if (!has_local_flag(ISIG)) return false;
  constexpr std::array signals{std::pair{VINTR, SIGINT}, std::pair{VQUIT, SIGQUIT},
                               std::pair{VSUSP, SIGTSTP}};
  const auto found =
      std::ranges::find_if(signals, [&](const auto& each) { return is(character, each.first); });
  if (found == signals.end()) return false;
  events_.signals.push_back(found->second);
  if (!has_local_flag(NOFLSH)) {
    flush_input();
    flush_output();
  }
  set_flow(is_suspended_, false);
  if (has_local_flag(ECHO)) echo(character);
  return true;
}

// True if the character edits or ends the line.
bool LineDiscipline::edit_line(cc_t character) {
  const bool is_extended = has_local_flag(IEXTEN);
  const bool echoes = has_local_flag(ECHO);
  if (is(character, VERASE)) {
    erase(character, Erase::character);
  } else if (is_extended && is(character, VWERASE)) {
    erase(character, Erase::word);
  } else if (is(character, VKILL)) {
    erase(character, Erase::line);
  } else if (is_extended && is(character, VLNEXT)) {
    takes_literally_ = true;
    end_erasure();
    if (echoes && has_local_flag(ECHOCTL)) print("^\b");
  } else if (is_extended && echoes && is(character, VREPRINT)) {
    end_erasure();
    echo(character);
    print("\n");
    for (std::size_t i = in_lines_; i < input_.size(); ++i) echo(input_[i].value);
  } else if (character == '\n') {
    if (has_local_flag(ECHO | ECHONL)) print(character);
    add_input(character, true);
  } else if (is(character, VEOF)) {
    add_input(0, true);
  } else if (is(character, VEOL) || (is_extended && is(character, VEOL2))) {
    if (echoes) echo(character);
    add_input(character, true);
  } else {
    return false;
  }
  return true;
}

void LineDiscipline::add_input(cc_t character, bool ends_line) {
  if (input_.size() >= line_bytes && !ends_line) return;
  input_.push_back({character, ends_line});
  if (ends_line) in_lines_ = input_.size();
  if (ends_line || !is_canonical()) events_.has_input = true;
}

void LineDiscipline::erase(cc_t character, Erase what) {
  if (input_.size() == in_lines_) return;
  constexpr tcflag_t visibly = ECHO | ECHOE | ECHOK | ECHOKE;
  if (what == Erase::line && (settings_.local & visibly) != visibly) {
    input_.resize(in_lines_);
    if (!has_local_flag(ECHO)) return;
    end_erasure();
    echo(character);
    if (has_local_flag(ECHOK)) print("\n");
    return;
  }
  bool is_in_word = false;
  while (input_.size() > in_lines_) {
    std::size_t begin = input_.size() - 1;
    while (begin > in_lines_ && is_continuation(input_[begin].value)) --begin;
    const bool is_letter = is_part_of_word(input_[begin].value);
    if (what == Erase::word && is_in_word && !is_letter) break;
    is_in_word = is_letter;
    std::vector<cc_t> erased;
    for (std::size_t i = begin; i < input_.size(); ++i) erased.push_back(input_[i].value);
    input_.resize(begin);
    if (has_local_flag(ECHO))
      echo_erasure(erased, what == Erase::character && !has_local_flag(ECHOE), character);
    if (what == Erase::character) break;
  }
  if (input_.size() == in_lines_) end_erasure();
}

// `erased` has the bytes of one character.
void LineDiscipline::echo_erasure(const std::vector<cc_t>& erased, bool echoes_itself, cc_t typed) {
  const auto width = [this](cc_t character) -> std::size_t {
    if (is_control_character(character)) return has_local_flag(ECHOCTL) ? 2 : 0;
    return is_continuation(character) ? 0 : 1;
  };
  if (has_local_flag(ECHOPRT)) {
    if (!std::exchange(is_erasing_, true)) print("\\");
    for (const cc_t each : erased) echo(each);
  } else if (echoes_itself) {
    echo(typed);
  } else if (erased.front() == '\t') {
    std::size_t column = line_column_;
    for (std::size_t i = in_lines_; i < input_.size(); ++i)
      column = input_[i].value == '\t' ? 0 : column + width(input_[i].value);
    for (column %= 8; column < 8; ++column) print("\b");
  } else {
    for (std::size_t i = 0; i < width(erased.front()); ++i) print("\b \b");
  }
}

void LineDiscipline::end_erasure() {
  if (std::exchange(is_erasing_, false)) print("/");
}

}  // namespace piccolo::posix
