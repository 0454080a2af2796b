#pragma once

// What lies between the two ends of a terminal (termios(3)): line editing, echo, signal characters,
// flow control and output processing.

#include <termios.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <span>
#include <string_view>
#include <vector>

namespace piccolo::posix {

// struct termios of the kernel, with the defaults of a pseudo-terminal.
struct TerminalSettings {
  tcflag_t input = ICRNL | IXON;
  tcflag_t output = OPOST | ONLCR;
  tcflag_t control = B38400 | CS8 | CREAD;
  tcflag_t local = ISIG | ICANON | ECHO | ECHOE | ECHOK | ECHOCTL | ECHOKE | IEXTEN;
  cc_t line = 0;
  std::array<cc_t, 19> characters{003, 034, 0177, 025, 004, 0,   1,   0,
                                  021, 023, 032,  0,   022, 017, 027, 026};
};

class LineDiscipline {
 public:
  // What has happened since the last `take_events`.
  struct Events {
    bool has_input = false;
    bool has_output = false;
    std::vector<int> signals;  // for the foreground group
  };

  const TerminalSettings& settings() const noexcept { return settings_; }
  void set_settings(const TerminalSettings& settings);
  bool is_canonical() const noexcept { return (settings_.local & (ICANON | EXTPROC)) == ICANON; }
  Events take_events() noexcept;

  // ---- the master: keyboard and screen ----
  std::size_t type(std::span<const std::byte> data);
  bool can_type() const noexcept { return typed_ahead_.size() < buffered_bytes; }
  std::size_t read_output(std::span<std::byte> into);
  std::size_t unread_output() const noexcept;
  void discard_typed_ahead() noexcept { typed_ahead_.clear(); }
  void discard_output() noexcept;

  // ---- the slave ----
  // At most one line in canonical mode. 0 for an end of file, and if there is no input.
  std::size_t read(std::span<std::byte> into);
  // The characters that `read` can take, with those that mark an end of file.
  std::size_t available() const noexcept { return is_canonical() ? in_lines_ : input_.size(); }
  std::size_t unread_input() const noexcept;
  std::size_t write(std::span<const std::byte> data);
  bool can_write() const noexcept { return !is_stopped() && output_.size() < most_output; }
  void flush_input();
  void flush_output();
  void suspend_output(bool on);  // tcflow(3)
  void send_control(int index);  // VSTOP or VSTART, to the master

  int packet_status = 0;  // the TIOCPKT_ bits that the master has not read

 private:
  static constexpr std::size_t line_bytes = 4095;
  static constexpr std::size_t buffered_bytes = 8192;  // on their way to either end
  static constexpr std::size_t most_output = line_bytes + buffered_bytes;
  enum class Erase : std::uint8_t { character, word, line };
  struct Input {
    cc_t value = 0;
    bool ends_line = false;

    bool is_end_of_file() const noexcept { return ends_line && value == 0; }
  };

  bool has_input_flag(tcflag_t flag) const noexcept { return (settings_.input & flag) != 0; }
  bool has_output_flag(tcflag_t flag) const noexcept { return (settings_.output & flag) != 0; }
  bool has_local_flag(tcflag_t flag) const noexcept { return (settings_.local & flag) != 0; }
  bool is(cc_t character, int index) const noexcept;
  bool is_continuation(cc_t character) const noexcept;
  bool is_stopped() const noexcept { return is_suspended_ || has_stop_character_; }

  // ---- line_input.cpp ----
  void receive_typed();
  void receive(cc_t character);
  bool receive_control(cc_t character);
  bool edit_line(cc_t character);
  void add_input(cc_t character, bool ends_line);
  void erase(cc_t character, Erase what);
  void echo_erasure(const std::vector<cc_t>& erased, bool echoes_itself, cc_t typed);
  void end_erasure();

  // ---- line_discipline.cpp ----
  void set_flow(bool is_suspended, bool has_stop_character);
  void report_status(int added, int removed = 0) noexcept;
  void echo(cc_t character);
  void print(std::string_view text);
  void print(cc_t character);
  void emit(cc_t character);

  TerminalSettings settings_;
  Events events_;
  std::deque<cc_t> typed_ahead_;  // while the input is full
  std::deque<Input> input_;
  std::size_t in_lines_ = 0;  // of the input; the rest can still be edited
  std::deque<cc_t> output_;
  std::vector<cc_t> held_echo_;  // while the output is stopped
  std::size_t column_ = 0;
  std::size_t line_column_ = 0;  // where the line that is being typed began
  bool takes_literally_ = false;
  bool is_erasing_ = false;  // ECHOPRT
  bool is_suspended_ = false;
  bool has_stop_character_ = false;
};

constexpr bool is_control_character(cc_t character) noexcept {
  return character < ' ' || character == 0177;
}

}  // namespace piccolo::posix
