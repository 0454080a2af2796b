// For libFuzzer: any bytes that a program writes, through the line buffer and all parsers.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "checks/assertion_line.hpp"
#include "checks/check_line.hpp"
#include "checks/fail_line.hpp"
#include "checks/rising_numbers.hpp"
#include "files/line_buffer.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/core/assert.hpp"
#include "process/accounts.hpp"

namespace piccolo::programs {
namespace {

void expect_printable(std::string_view text) {
  PICCOLO_ASSERT(!text.empty() && !has_control_characters(text), "not a line of text");
}

void parse_as_check(std::string_view line) {
  const auto text = check_text_of(line);
  if (const auto failure = parse_fail_line(line)) {
    PICCOLO_ASSERT(text && parse_fail_line(*text), "a failure is hidden");
    return expect_printable(failure->name + failure->text);
  }
  if (const auto word = keyword_inside(line)) PICCOLO_ASSERT(line.contains(*word), "not there");
  if (!text) return;
  const auto check = parse_check_line(*text);
  if (!check) return expect_printable(check.error());
  const std::string& name = check->fields.at(0);
  PICCOLO_ASSERT(!name.empty() && name.size() <= check_name_bytes_max, "not a name");
  if (check->row->keyword != "@rises") return;
  const std::string& number = check->fields.at(1);
  PICCOLO_ASSERT(std::is_eq(compare_numbers(number, number)), "a number differs from itself");
}

void parse_as_assertion(std::string_view line) {
  const auto parsed = parse_assertion_line(line);
  if (!parsed) return expect_printable(parsed.error());
  if (const auto& found = *parsed) expect_printable(found->message + found->place + found->details);
}

// Programs also write /etc/passwd and /etc/group.
void parse_as_accounts(std::string_view text) {
  const auto account = posix::find_account(text.substr(0, text.find('\n')), text, text);
  if (!account) return;
  const posix::Credentials& found = account->credentials;
  PICCOLO_ASSERT(found.user.real != posix::any_owner && !found.groups.empty(), "not an account");
}

}  // namespace
}  // namespace piccolo::programs

// The bytes 1 to 4 choose the writer of what follows.
// NOLINTNEXTLINE(readability-identifier-naming): the name is libFuzzer's
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace piccolo::programs;
  piccolo::posix::LineBuffer lines([](std::string_view line, piccolo::ProgramLine::End /*end*/) {
    PICCOLO_ASSERT(!line.contains('\n'), "two lines");
    parse_as_check(line);
    parse_as_assertion(line);
  });
  parse_as_accounts({reinterpret_cast<const char*>(data), size});
  piccolo::posix::LineBuffer::Writer writer;
  for (std::string_view rest(reinterpret_cast<const char*>(data), size);;) {
    const std::size_t end = rest.find_first_of("\1\2\3\4");
    lines.write(writer, rest.substr(0, end));
    if (end == std::string_view::npos) return 0;
    writer = {rest[end] / 2, rest[end]};
    rest.remove_prefix(end + 1);
  }
}
