// A search of the memory for text would also find scripts, string constants, and lines that were
// written long ago. So this looks for the records with which libraries manage their output buffers.

#include "process/buffered_lines.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "files/pipe.hpp"
#include "memory/memory_use.hpp"
#include "piccolo/net_sim/detail/kernel_events.hpp"
#include "process/process_tree.hpp"

namespace piccolo::posix {
namespace {

constexpr std::uint64_t smallest_buffer = 256;
constexpr std::uint64_t largest_buffer = std::uint64_t{1} << 24U;
constexpr std::uint64_t default_buffer = 8192;  // of Perl, Rust and Java
constexpr std::size_t record_words = 16;

// More checks than this are not printed in one go.
constexpr int checks_at_once_max = 3;

// Counts the lines that begin with `@`, up to one more than that.
int marked_lines(std::string_view text) noexcept {
  int count = text.starts_with('@') ? 1 : 0;
  for (auto at = text.find("\n@"); at != std::string_view::npos && count <= checks_at_once_max;
       at = text.find("\n@", at + 1))
    ++count;
  return count;
}

bool can_carry_checks(File* file) noexcept {
  return file != nullptr && (file->is_sink() || pipe_of(*file) != nullptr);
}

// The layer is a PerlIOUnix. This reads only the lowest byte of its descriptor.
File* file_of_perl_layer(const Process& process, std::uint64_t layer) {
  constexpr std::uint64_t descriptor = 32;
  const std::string number = text_in(*process.memory, {layer + descriptor, layer + descriptor + 1});
  return number.empty() ? nullptr : process.files.find(static_cast<unsigned char>(number.front()));
}

// The addresses of the unwritten bytes if a record begins at `word`, which is not 0.
Extent pending_output(const Process& process, const std::uint64_t* word) {
  // glibc's FILE: the flags, three pointers for input, and the start and position for output.
  constexpr std::size_t descriptor = 14;
  if (static_cast<std::uint32_t>(word[0]) >> 16U == 0xfbad && word[4] == word[7] &&
      can_carry_checks(process.files.find(static_cast<int>(word[descriptor])))) {
    return {word[4], word[5]};
  }
  // std::filebuf: an empty input area, then the start, position and end for output.
  if (word[0] == word[1] && word[0] == word[2] && word[0] == word[3] && word[4] <= word[5] &&
      std::has_single_bit(word[5] - word[3] + 1)) {
    return {word[3], word[4]};
  }
  // Go's bufio.Writer: a slice, the number of bytes in it, and an interface.
  if (word[1] == word[2] && word[3] <= word[1] && word[1] >= smallest_buffer &&
      word[1] <= largest_buffer && word[4] >= layout::lowest && word[5] > largest_buffer) {
    return {word[0], word[0] + word[3]};
  }
  // PerlIOBuf: two links, the flags, another link, the buffer's start, end and position, an offset,
  // and the size.
  constexpr std::uint64_t is_writing = 0x2'0200;  // PERLIO_F_WRBUF | PERLIO_F_CANWRITE
  if (word[8] == default_buffer && (word[2] & is_writing) == is_writing &&
      can_carry_checks(file_of_perl_layer(process, word[0]))) {
    return {word[4], word[6]};
  }
  // Rust's BufWriter: a Vec, in either order of its pointer and capacity. A BufReader has
  // another length after it. Moves leave stale copies of the record.
  if ((word[0] == default_buffer || word[1] == default_buffer) && word[2] <= default_buffer &&
      !process.has_written_check && (word[3] == 0 || word[3] > default_buffer)) {
    const std::uint64_t begin = std::max(word[0], word[1]);
    return {begin, begin + word[2]};
  }
  return {};
}

// A Java array has its length before its elements, which have one byte or two. It does not say
// whether it was flushed.
std::string text_of_java_array(std::span<const std::byte> elements) {
  const std::size_t step = elements[1] == std::byte{0} ? 2 : 1;
  std::string text;
  for (std::size_t at = 0;
       at < elements.size() && elements[at] != std::byte{0} && text.size() < default_buffer;
       at += step)
    text += static_cast<char>(elements[at]);
  return text;
}

void find_pending_text(Process& process, Extent pages, std::set<std::string>& found) {
  const bool is_silent_java = process.name() == "java" && !process.has_written_check;
  // A program that flushes its lines can be killed just before it does.
  const int excused = std::min(process.flushed_checks, checks_at_once_max);
  const auto keep = [&found, excused](std::string text) {
    if (marked_lines(text) > excused) found.insert(std::move(text));
  };
  const auto* const end = std::bit_cast<const std::uint64_t*>(pages.end);
  std::array<std::uint64_t, record_words> last{};  // the pages after these are zeros
  for (const auto* word = std::bit_cast<const std::uint64_t*>(pages.begin); word != end; ++word) {
    if (*word == 0) continue;
    const bool is_cut = word + record_words > end;
    if (is_cut) std::fill(std::copy(word, end, last.begin()), last.end(), 0);
    const Extent pending = pending_output(process, is_cut ? last.data() : word);
    if (pending.size() > 0 && pending.size() <= largest_buffer) {
      keep(text_in(*process.memory, pending));
    } else if (is_silent_java && !is_cut && *word >> 32U == default_buffer) {
      keep(text_of_java_array(std::as_bytes(std::span(word + 1, end))));
    }
  }
}

}  // namespace

void note_read_lines(Process& process, File& file, std::span<const std::byte> data) {
  const std::string_view text(reinterpret_cast<const char*>(data.data()), data.size());
  if (text.starts_with('@') && process.held_input.first.empty() && can_carry_checks(&file) &&
      marked_lines(text) == 1)
    process.held_input = {std::string(text), process.env.clock.now()};
}

void report_late_lines(Process& process, File& file, std::span<const std::byte> data) {
  const std::string_view text(reinterpret_cast<const char*>(data.data()), data.size());
  const int lines = text.contains('@') && can_carry_checks(&file) ? marked_lines(text) : 0;
  if (lines == 0) return;
  process.has_written_check = true;
  if (text.ends_with('\n')) process.flushed_checks = std::max(process.flushed_checks, lines);
  const HeldInput input = std::exchange(process.held_input, {});
  const bool has_held =
      !input.first.empty() && input.since < process.env.clock.now() && text.contains(input.first);
  if (lines > 1 && (has_held || process.has_sent_request || process.has_slept))
    program_events::buffered(process.env, text, false);
}

void report_lost_lines(Process& process) {
  if (!process.tree.settings.line_buffered || process.memory == nullptr) return;
  std::set<std::string> found;
  // These collect their input before they print. Other filters may have dropped it on purpose.
  constexpr std::array<std::string_view, 4> collectors{"awk", "mawk", "sort", "tail"};
  if (!process.held_input.first.empty() && std::ranges::count(collectors, process.name()) > 0)
    found.insert(process.held_input.first);
  for (const Extent pages : data_pages(*process.memory)) find_pending_text(process, pages, found);
  for (const std::string& text : found) program_events::buffered(process.env, text, true);
}

}  // namespace piccolo::posix
