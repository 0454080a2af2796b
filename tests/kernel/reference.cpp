// Prints docs/reference/system-calls.md.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <string>
#include <tuple>
#include <vector>

#include "calls/call_names.hpp"
#include "calls/row.hpp"
#include "sockets/option_table.hpp"

namespace piccolo::posix {
namespace {

using Status = Row::Status;

constexpr std::string_view introduction = R"(# System calls

<!-- Generated from posix/src/calls/table.cpp: build/release/bin/kernel_reference > docs/reference/system-calls.md -->

[Existing programs](../guide/existing-programs.md) run on a simulated Linux 6.1, as an ordinary user. A call, flag or option works, is harmless
to ignore, or fails as on a Linux that lacks the feature. A number that is not listed here returns `ENOSYS`.

**Refusals are reported** in the summary of a campaign and in each failure, because it may be the cause. With `--strict`, it makes
the campaign exit with code 6. `replay SEED --detail syscalls` shows where it happened.

```text
warning: db used what is not simulated: io_uring_setup(...) = ENOSYS
```
)";

std::vector<const Row*> rows_with(Status status) {
  std::vector<const Row*> rows;
  for (std::uint64_t number = 0; number < 512; ++number) {
    const Row* const row = find_row(number);
    if (row != nullptr && row->status == status) rows.push_back(row);
  }
  return rows;
}

std::string names_of(const std::vector<const Row*>& rows) {
  std::vector<std::string> names;
  names.reserve(rows.size());
  for (const Row* const row : rows)
    names.push_back(fmt::format("`{}`", call_name(static_cast<std::uint64_t>(row->number))));
  std::ranges::sort(names);
  return fmt::format("{}", fmt::join(names, ", "));
}

// Calls with the same note and error share a line.
void print_table(std::string_view heading, std::string_view column, Status status) {
  fmt::print("\n## {}\n\n| calls | {} |\n| --- | --- |\n", heading, column);
  for (std::vector<const Row*> rest = rows_with(status); !rest.empty();) {
    const Row& first = *rest.front();
    std::vector<const Row*> alike;
    std::erase_if(rest, [&](const Row* row) {
      const bool is_alike = row->note == first.note && row->error == first.error;
      if (is_alike) alike.push_back(row);
      return is_alike;
    });
    const std::string error =
        first.error == 0 ? "" : fmt::format("`{}`: ", ::strerrorname_np(first.error));
    fmt::print("| {} | {}{} |\n", names_of(alike), error, first.note);
  }
}

void print_socket_options() {
  constexpr std::array statuses{"works", "harmless", "refused"};
  fmt::print(
      "\n## Socket options\n\nA harmless option is checked, stored and read back. A refused one "
      "fails with `ENOPROTOOPT`, unless its note says otherwise.\n\n"
      "| options | status | note |\n| --- | --- | --- |\n");
  std::vector<SocketOption> rest(socket_options().begin(), socket_options().end());
  std::ranges::sort(rest, {}, [](const SocketOption& each) {
    return std::tuple(each.status, each.text, each.level);
  });
  while (!rest.empty()) {
    const SocketOption first = rest.front();
    std::vector<std::string_view> names;
    std::erase_if(rest, [&](const SocketOption& each) {
      const bool is_alike = each.status == first.status && each.note == first.note;
      if (is_alike) names.push_back(each.text);
      return is_alike;
    });
    fmt::print("| `{}` | {} | {} |\n", fmt::join(names, "`, `"),
               statuses.at(static_cast<std::size_t>(first.status)), first.note);
  }
}

void print_counts() {
  const auto line = [](std::string_view name, Status status, std::string_view meaning) {
    fmt::print("| [{0}](#{0}) | {1} | {2} |\n", name, rows_with(status).size(), meaning);
  };
  fmt::print("\n| status | calls | meaning |\n| --- | --- | --- |\n");
  line("complete", Status::complete, "as on Linux; a test runs each on both kernels");
  line("partial", Status::partial, "the note says what is refused, or differs");
  line("harmless", Status::harmless, "checks its arguments, and has no effect");
  line("refused", Status::refused, "always fails");
}

}  // namespace
}  // namespace piccolo::posix

int main() try {
  using namespace piccolo::posix;
  fmt::print("{}", introduction);
  print_counts();
  fmt::print("\n## Complete\n\n{}\n", names_of(rows_with(Status::complete)));
  print_table("Partial", "note", Status::partial);
  print_table("Harmless", "reason", Status::harmless);
  print_table("Refused", "error and reason", Status::refused);
  print_socket_options();
  return 0;
} catch (const std::exception& error) {
  std::fprintf(stderr, "kernel_reference: %s\n", error.what());
  return 2;
}
