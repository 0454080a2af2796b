#include "python_tracebacks.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <ranges>
#include <span>
#include <utility>

#include "checks/fail_line.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view implicit_chain =
    "During handling of the above exception, another exception occurred:";
constexpr std::string_view explicit_chain =
    "The above exception was the direct cause of the following exception:";

struct PythonFrame {
  std::string_view file;
  std::string_view function;
  // The lines that begin the blocks around its current line, such as `finally:`. Only pytest's long
  // form has that much source.
  TextLines blocks = {};

  bool operator==(const PythonFrame& other) const noexcept {
    return file == other.file && function == other.function;
  }
};

// One exception of a chain.
struct PythonException {
  TextLines lines = {};
  std::vector<PythonFrame> frames = {};  // from where it was caught to where it was raised
  bool is_explicit_cause = false;        // the next one was raised `from` it
};

// `  File "lib.py", line 4, in call`
std::optional<PythonFrame> native_frame(std::string_view line) {
  constexpr std::string_view start = "File \"";
  constexpr std::string_view before_function = ", in ";
  line.remove_prefix(std::min(line.find_first_not_of(" |"), line.size()));
  const std::size_t quote = line.rfind("\", line ");
  const std::size_t function = line.rfind(before_function);
  if (!line.starts_with(start) || quote == std::string_view::npos || quote < start.size() ||
      function == std::string_view::npos)
    return std::nullopt;
  return PythonFrame{line.substr(start.size(), quote - start.size()),
                     without_blanks(line.substr(function + before_function.size()))};
}

// pytest writes `lib.py:4: in call` before the source of a frame. In its long form, it writes
// `lib.py:4:` after the source, and only the source has the name of the function.
std::optional<PythonFrame> pytest_frame(std::string_view line, std::string_view last_defined) {
  constexpr std::string_view extension = ".py:";
  const std::size_t end = line.find(extension);
  if (end == std::string_view::npos || begins_with_blank(line) || line.starts_with("E ") ||
      line.starts_with('>') || line.substr(0, end).contains(" = "))
    return std::nullopt;
  const std::string_view rest = line.substr(end + extension.size());
  const std::size_t after_number = rest.find_first_not_of("0123456789");
  if (after_number == 0 || after_number == std::string_view::npos || rest[after_number] != ':')
    return std::nullopt;
  const std::string_view tail = without_blanks(rest.substr(after_number + 1));
  return PythonFrame{line.substr(0, end + extension.size() - 1),
                     tail.starts_with("in ") ? tail.substr(3) : last_defined};
}

std::string_view defined_function(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of(" >"), line.size()));
  for (const std::string_view start : {"def ", "async def "}) {
    if (line.starts_with(start)) return line.substr(0, line.find('(')).substr(start.size());
  }
  return {};
}

// `source` ends with the line that pytest has marked with `>`. The blocks are found by indentation.
TextLines blocks_around(std::span<const std::string_view> source) {
  TextLines blocks;
  std::size_t indent = source.back().find_first_not_of(" >");
  for (const std::string_view line : source | std::views::reverse) {
    const std::size_t own_indent = line.find_first_not_of(" >");
    // Neither a comment nor the bracket that closes a long header begins a block.
    if (own_indent >= indent || line[own_indent] == '#' || line[own_indent] == ')') continue;
    if (own_indent == 0 || !defined_function(line).empty()) break;
    blocks.push_back(line.substr(own_indent));
    indent = own_indent;
  }
  return blocks;
}

std::vector<PythonException> split_chain(const TextLines& lines) {
  std::vector<PythonException> chain(1);
  std::string_view function;
  std::optional<TextLines> blocks;
  for (const std::string_view line : lines) {
    if (line == implicit_chain || line == explicit_chain) {
      chain.back().is_explicit_cause = line == explicit_chain;
      chain.emplace_back();
      function = {};
      blocks.reset();
      continue;
    }
    chain.back().lines.push_back(line);
    std::optional<PythonFrame> frame = native_frame(line);
    if (!frame) frame = pytest_frame(line, function);
    if (line.starts_with("> ") && !blocks) blocks = blocks_around(chain.back().lines);
    if (frame)
      chain.back().frames.push_back(
          {frame->file, frame->function, std::exchange(blocks, {}).value_or(TextLines())});
    if (frame || line.starts_with("_ _ _")) function = {};
    if (function.empty()) function = defined_function(line);
  }
  return chain;
}

// Python itself prints the message after the source of the last frame.
std::string message_of_exception(const TextLines& lines) {
  if (std::string marked = marked_exception(lines); !marked.empty()) return marked;
  const auto is_frame = [](std::string_view each) { return native_frame(each).has_value(); };
  const auto after_frames = std::find_if(lines.rbegin(), lines.rend(), is_frame).base();
  return as_message({std::find_if_not(after_frames, lines.end(), begins_with_blank), lines.end()});
}

// The tracebacks of the members of an exception group, without the bars that Python draws.
std::vector<TextLines> members_of_group(const TextLines& lines) {
  auto line = std::ranges::find_if(
      lines, [](std::string_view each) { return without_blanks(each).starts_with("+-+---"); });
  if (line == lines.end()) return {};
  const std::size_t indent = line->find('+') + 2;
  std::vector<TextLines> members(1);
  while (++line != lines.end()) {
    const std::size_t own_indent = line->find_first_not_of(' ');
    if (own_indent < indent) break;
    const std::string_view text = own_indent == indent ? line->substr(indent) : "";
    if (text.starts_with("+---")) {
      members.emplace_back();
    } else if (text.starts_with('|')) {
      members.back().push_back(text.substr(std::min<std::size_t>(text.size(), 2)));
    } else {
      members.back().push_back(*line);  // it belongs to a nested group
    }
  }
  std::erase_if(members, [](const TextLines& each) { return each.empty(); });
  return members;
}

bool is_assertion_message(std::string_view message) {
  return message.starts_with("assert ") || message.starts_with("AssertionError") ||
         message.starts_with("Failed: ");
}

// `test` is the outermost frame of the exception that ended the test.
bool is_separate_failure(const PythonException& earlier, const std::string& message,
                         const PythonException& next, const std::optional<PythonFrame>& test) {
  if (earlier.is_explicit_cause) return false;
  const bool is_wrapped = !earlier.frames.empty() && !next.frames.empty() &&
                          earlier.frames.front() == next.frames.back() &&
                          earlier.frames.front() != test;
  if (is_wrapped) return false;
  return is_assertion_message(message) ||
         (test && std::ranges::count(earlier.frames, test->file, &PythonFrame::file) > 0);
}

// The blocks around the code that was running when the next exception was raised, in the function
// that had caught the first exception of `chain`. They are empty if the traceback does not show
// them.
TextLines blocks_of_handler(std::span<const PythonException> chain) {
  if (chain.front().frames.empty()) return {};
  for (const PythonException& later : chain.subspan(1)) {
    const auto found = std::ranges::find(later.frames, chain.front().frames.front());
    if (found != later.frames.end()) return found->blocks;
  }
  return {};
}

// Whether the test would have ended with the first exception of `chain`, had the next one not come.
bool was_leaving_test(std::span<const PythonException> chain,
                      const std::optional<PythonFrame>& test) {
  const auto may_handle = [](std::string_view block) {
    return block.starts_with("except") || block.starts_with("try:") || block.starts_with("with ") ||
           block.starts_with("async with ");
  };
  const TextLines blocks = blocks_of_handler(chain);
  // A block inside the `finally` cannot handle the earlier exception, but it can have its own.
  const auto clean_up = std::ranges::find_if(
      blocks, [](std::string_view each) { return each.starts_with("finally:"); });
  const auto is_handler = [](std::string_view each) { return each.starts_with("except"); };
  return clean_up != blocks.end() && chain.front().frames.front() == test &&
         std::none_of(blocks.begin(), clean_up, is_handler) &&
         std::none_of(clean_up, blocks.end(), may_handle);
}

bool is_handled_assertion(std::span<const PythonException> chain) {
  return std::ranges::any_of(blocks_of_handler(chain), [](std::string_view each) {
    const auto names = [each](std::string_view type) {
      return std::ranges::any_of(std::string_view(" (,"), [each, type](char before) {
        return each.contains(before + std::string(type));
      });
    };
    return each.starts_with("except:") ||
           (each.starts_with("except") &&
            (names("AssertionError") || names("Exception") || names("BaseException")));
  });
}

// Python shows groups to a depth of 10.
// NOLINTNEXTLINE(misc-no-recursion): `depth` bounds it
void add_python_failures(const TextLines& lines, std::optional<std::string> last,
                         std::optional<PythonFrame> test, bool is_last_certain, int depth,
                         Messages& to) {
  constexpr int depth_max = 12;
  const std::vector<PythonException> chain = split_chain(lines);
  if (!test && !chain.back().frames.empty()) test = chain.back().frames.front();
  for (std::size_t at = 0; at < chain.size(); ++at) {
    const bool is_last = at + 1 == chain.size();
    std::string message = is_last && last ? *last : message_of_exception(chain[at].lines);
    if (!is_last && !is_separate_failure(chain[at], message, chain[at + 1], test)) continue;
    const auto rest = std::span(chain).subspan(at);
    const bool is_certain = (is_assertion_message(message) && !is_handled_assertion(rest)) ||
                            (is_last ? is_last_certain : was_leaving_test(rest, test));
    const std::vector<TextLines> members =
        depth < depth_max ? members_of_group(chain[at].lines) : std::vector<TextLines>();
    if (members.empty()) to.push_back({std::move(message), is_certain});
    for (const TextLines& member : members)
      add_python_failures(member, std::nullopt, test, is_certain, depth + 1, to);
  }
}

}  // namespace

Messages python_failures(const TextLines& lines, std::string last) {
  Messages messages;
  add_python_failures(lines, std::move(last), std::nullopt, true, 0, messages);
  return messages;
}

std::string marked_exception(const TextLines& lines) {
  TextLines exception;
  bool was_marked = false;
  for (const std::string_view line : lines) {
    const bool is_marked = line.starts_with("E ") || line == "E";
    if (is_marked && !was_marked) exception.clear();
    if (is_marked) exception.push_back(line.substr(1));
    was_marked = is_marked;
  }
  return as_message(exception);
}

}  // namespace piccolo::programs
