// ioctl_tty(2).

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "files/ioctl.hpp"
#include "process/process.hpp"
#include "terminal/requests.hpp"
#include "terminal/terminal.hpp"

namespace piccolo::posix {
namespace {

// struct termios2.
struct SettingsWithSpeeds {
  TerminalSettings settings;
  speed_t input_speed = 0;
  speed_t output_speed = 0;
};

// struct termio.
struct ShortSettings {
  std::array<std::uint16_t, 4> flags{};
  cc_t line = 0;
  std::array<cc_t, 9> characters{};  // the last one is padding
};

speed_t bits_per_second(tcflag_t code) noexcept {
  constexpr std::array<speed_t, 32> speeds{
      0,      50,     75,      110,     134,     150,     200,     300,     600,     1200,   1800,
      2400,   4800,   9600,    19200,   38400,   38400,   57600,   115200,  230400,  460800, 500000,
      576000, 921600, 1000000, 1152000, 1500000, 2000000, 2500000, 3000000, 3500000, 4000000};
  return speeds[(code & 017) + ((code & CBAUDEX) != 0 ? 16 : 0)];
}

std::array<tcflag_t*, 4> flags_of(TerminalSettings& settings) noexcept {
  return {&settings.input, &settings.output, &settings.control, &settings.local};
}

ShortSettings shortened(TerminalSettings settings) noexcept {
  ShortSettings made;
  for (std::size_t i = 0; i < 4; ++i)
    made.flags[i] = static_cast<std::uint16_t>(*flags_of(settings)[i]);
  made.line = settings.line;
  std::copy_n(settings.characters.begin(), 8, made.characters.begin());
  return made;
}

TerminalSettings changed_by(TerminalSettings settings, const ShortSettings& changes) noexcept {
  for (std::size_t i = 0; i < 4; ++i) {
    tcflag_t& flags = *flags_of(settings)[i];
    flags = (flags & 0xffff'0000) | changes.flags[i];
  }
  settings.line = changes.line;
  std::copy_n(changes.characters.begin(), 8, settings.characters.begin());
  return settings;
}

}  // namespace

std::int64_t Terminal::ioctl(const Ioctl& request, const File& end) {
  if (master == nullptr) return request.request == TIOCSPGRP ? -ENOTTY : -EIO;
  std::int64_t result = settings_request(request);
  if (result == -ENOTTY) result = session_request(request, end);
  if (result == -ENOTTY) result = queue_request(request, end);
  if (result == -ENOTTY && &end == master) result = master_request(request);
  publish();
  return result;
}

std::int64_t Terminal::settings_request(const Ioctl& request) {
  const TerminalSettings& settings = line.settings();
  if (sets_terminal_settings(request.request)) {
    std::optional<TerminalSettings> wanted;
    if (request.request < TCSETA || request.request > TCSETAF) {
      wanted = request.input<TerminalSettings>();
    } else if (const auto changes = request.input<ShortSettings>()) {
      wanted = changed_by(settings, *changes);
    }
    if (!wanted) return -EFAULT;
    if (request.request == TCSETSF || request.request == TCSETAF || request.request == tcsetsf2)
      line.flush_input();
    line.set_settings(*wanted);
    return 0;
  }
  switch (request.request) {
    case TCGETS:
      return request.output(settings);
    case TCGETA:
      return request.output(shortened(settings));
    case tcgets2: {
      const speed_t speed = bits_per_second(settings.control);
      const tcflag_t input_code = (settings.control & CIBAUD) >> 16U;
      return request.output(SettingsWithSpeeds{
          settings, input_code == 0 ? speed : bits_per_second(input_code), speed});
    }
    case TIOCGWINSZ:
      return request.output(size_);
    case TIOCSWINSZ:
      return set_size(request);
    case TIOCEXCL:
    case TIOCNXCL:
      is_exclusive = request.request == TIOCEXCL;
      return 0;
    case TIOCGEXCL:
      return request.output(int{is_exclusive});
    case TIOCGDEV:
      return request.output(static_cast<unsigned>(device()));
    case TIOCGETD:
      return request.output(int{N_TTY});
    case TIOCSETD: {
      const std::optional<int> wanted = request.input<int>();
      if (!wanted) return -EFAULT;
      return *wanted == N_TTY ? 0 : request.refuse(EINVAL, "TIOCSETD");
    }
    default:
      return -ENOTTY;
  }
}

std::int64_t Terminal::set_size(const Ioctl& request) {
  const std::optional<winsize> wanted = request.input<winsize>();
  if (!wanted) return -EFAULT;
  if (std::memcmp(&*wanted, &size_, sizeof size_) != 0) signal_foreground(SIGWINCH);
  size_ = *wanted;
  return 0;
}

std::int64_t Terminal::session_request(const Ioctl& request, const File& end) {
  Process& process = request.process;
  const bool may_ask = &end == master || controls(process);
  switch (request.request) {
    case TIOCSCTTY:
      return take_control(process, end.flags);
    case TIOCNOTTY:
      if (&end == master || !controls(process)) return -ENOTTY;
      if (process.id == session_) {
        signal_foreground(SIGHUP);
        signal_foreground(SIGCONT);
        end_session();
      }
      process.terminal.reset();
      return 0;
    case TIOCGPGRP:
      return may_ask ? request.output(foreground_) : -ENOTTY;
    case TIOCGSID:
      return may_ask && session_ != 0 ? request.output(session_) : -ENOTTY;
    case TIOCSPGRP:
      return set_foreground(request);
    case TIOCCONS:
    case TIOCVHANGUP:
      return -EPERM;
    default:
      return -ENOTTY;
  }
}

std::int64_t Terminal::set_foreground(const Ioctl& request) {
  const ProcessTable& table = request.process.table;
  const std::optional<int> group = request.input<int>();
  if (!group) return -EFAULT;
  if (*group < 0) return -EINVAL;
  if (!controls(request.process)) return -ENOTTY;
  int session = table.session_of(*group);
  if (const Process* const member = table.find(*group); session == 0 && member != nullptr)
    session = member->session;
  if (session != session_) return session == 0 ? -ESRCH : -EPERM;
  foreground_ = *group;
  return 0;
}

std::int64_t Terminal::queue_request(const Ioctl& request, const File& end) {
  const bool is_master = &end == master;
  const std::uint64_t action = request.argument;
  switch (request.request) {
    case TCFLSH:
      if (action > TCIOFLUSH) return -EINVAL;
      if (is_master && action != TCOFLUSH) line.discard_output();
      if (is_master != (action == TCIFLUSH) || action == TCIOFLUSH) line.discard_typed_ahead();
      if (!is_master && action != TCOFLUSH) line.flush_input();
      if (!is_master && action != TCIFLUSH) line.flush_output();
      return 0;
    case TCXONC:
      if (action > TCION) return -EINVAL;
      if (is_master) return request.refuse(EINVAL, "TCXONC on a master");
      if (action == TCOOFF || action == TCOON) line.suspend_output(action == TCOOFF);
      if (action == TCIOFF || action == TCION) line.send_control(action == TCIOFF ? VSTOP : VSTART);
      return 0;
    // A pseudo-terminal has no wire, so its output is always drained, and a break does nothing.
    case TCSBRK:
    case TCSBRKP:
    case TIOCSBRK:
    case TIOCCBRK:
      return 0;
    case TIOCOUTQ:
      return request.output(0);
    case TIOCSTI: {
      if (is_master || !controls(request.process)) return -EPERM;
      const std::optional<std::byte> character = request.input<std::byte>();
      if (character) line.type(std::span(&*character, 1));
      return character ? 0 : -EFAULT;
    }
    default:
      return -ENOTTY;
  }
}

std::int64_t Terminal::master_request(const Ioctl& request) {
  switch (request.request) {
    case TIOCGPTN:
      return request.output(number);
    case TIOCGPTLCK:
      return request.output(int{is_locked});
    case TIOCGPKT:
      return request.output(int{sends_packets});
    case TIOCSPTLCK:
    case TIOCPKT: {
      const std::optional<int> on = request.input<int>();
      if (!on) return -EFAULT;
      (request.request == TIOCPKT ? sends_packets : is_locked) = *on != 0;
      return 0;
    }
    case TIOCSIG: {
      const auto signal = static_cast<int>(request.argument);
      if (signal != SIGINT && signal != SIGQUIT && signal != SIGTSTP) return -EINVAL;
      signal_foreground(signal);
      return 0;
    }
    default:
      return -ENOTTY;
  }
}

}  // namespace piccolo::posix
