#include "last_error.hpp"

#include <array>
#include <optional>
#include <utility>

#include "panic_scanner.hpp"
#include "piccolo/sim/detail/error_words.hpp"
#include "secrets/masking.hpp"

namespace piccolo::programs {
namespace {

constexpr std::size_t kept_output_bytes = std::size_t{32} << 10U;
constexpr std::size_t error_characters_max = 300;

std::string line_without_digits(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

bool tells_of_failure(std::string_view line) {
  constexpr std::array<std::string_view, 11> words{"fail",    "cannot",    "can't",    "could not",
                                                   "unable",  "denied",    "refused",  "invalid",
                                                   "no such", "not found", "timed out"};
  return detail::mentions_any(line, words);
}

bool is_only_warning(std::string_view line) {
  constexpr std::array<std::string_view, 1> words{"warn"};
  return detail::mentions_any(line, words);
}

// It announces the exit, and gives no reason.
bool is_farewell(std::string_view line) {
  constexpr std::array<std::string_view, 1> words{"exiting"};
  return detail::mentions_any(line, words) && !line.contains(": ") && !tells_of_failure(line);
}

}  // namespace

void LastError::started() {
  first_.clear();
  recent_.clear();
}

void LastError::printed(std::string_view line) {
  constexpr std::size_t utf8_bytes_max = 4;
  line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
  line = line.substr(0, utf8_bytes_max * (error_characters_max + 1));
  if (routine_.empty() && first_.size() < kept_output_bytes) first_.append(line) += '\n';
  if (recent_.size() > 2 * kept_output_bytes)
    recent_.erase(0, recent_.find('\n', kept_output_bytes) + 1);
  recent_.append(line) += '\n';
}

void LastError::killed() {
  if (!has_failed_ && routine_.empty() && !first_.empty())
    routine_ = '\n' + line_without_digits(first_);
}

bool LastError::is_routine(std::string_view line) const {
  return routine_.contains('\n' + line_without_digits(std::string(line)) + '\n');
}

// Frames of a stack can mention errors, too. Most are indented. Those of Go are not, but they
// follow a panic, and have no colon.
std::string LastError::failed() {
  has_failed_ = true;
  PanicScanner scanner;
  bool has_panicked = false;
  std::string error;
  std::string_view failure;
  for (std::string_view rest = recent_; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(line.size() + 1);
    if (std::optional<Panic> panic = scanner.scan(line); panic && !is_routine(line)) {
      has_panicked = true;
      error = std::move(panic->message);
      continue;
    }
    if (line.starts_with(' ') || line.starts_with('\t')) continue;
    const bool is_error = detail::mentions_error(line) && (!has_panicked || line.contains(": "));
    if ((!is_error && !tells_of_failure(line)) || is_only_warning(line) || is_routine(line))
      continue;
    if (is_error && (error.empty() || !is_farewell(line)))
      error = sim::cut_line(line, error_characters_max);
    failure = line;
  }
  return error.empty() ? sim::cut_line(failure, error_characters_max) : error;
}

}  // namespace piccolo::programs
