// Prints docs/reference/system-calls.md.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstring>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "calls/optional_features.hpp"
#include "calls/row.hpp"
#include "calls/system/system.hpp"
#include "machine/call_names.hpp"
#include "sockets/option_table.hpp"

namespace piccolo::posix {
namespace {

using Status = Row::Status;

constexpr std::string_view introduction = R"(# System calls

<!-- Generated from programs/posix/src/calls/table.cpp: build/release/bin/kernel_reference > docs/reference/system-calls.md -->

[Unchanged programs](../guide/existing-programs.md) run on a simulated Linux 6.1, as an ordinary user. In a container they can be root,
but only with Docker's default capabilities, which do not allow what "needs root" below. What is not simulated fails as on
a kernel that lacks the feature, and a call that is not listed here returns `ENOSYS`.

A refusal can be the cause of a failure, so campaigns and failure reports list them. With `--strict`, the campaign exits with code 6.
`replay SEED --detail syscalls` shows where it happened.

```text
warning: db used an unsimulated feature: chroot(...) = EPERM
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

void print_heading(std::string_view heading, Status status, std::string_view meaning) {
  fmt::print("\n## {}\n\nThese {} calls {}\n\n", heading, rows_with(status).size(), meaning);
}

void print_complete() {
  std::vector<const Row*> complete;
  std::vector<const Row*> absent;
  for (const Row* const row : rows_with(Status::complete))
    (row->invoke == &Binding<&sys_ni_syscall>::invoke ? absent : complete).push_back(row);
  fmt::print(
      "\n## Complete\n\nThese {} calls behave as on Linux. A test runs each on both kernels.\n\n"
      "{}\n\nLinux does not implement these {} either, so they return `ENOSYS`:\n\n{}\n",
      complete.size(), names_of(complete), absent.size(), names_of(absent));
}

// Calls with the same note and error share a line.
void print_notes(Status status) {
  for (std::vector<const Row*> rest = rows_with(status); !rest.empty();) {
    const Row& first = *rest.front();
    std::vector<const Row*> alike;
    std::erase_if(rest, [&](const Row* row) {
      const bool is_alike = row->note == first.note && row->error == first.error;
      if (is_alike) alike.push_back(row);
      return is_alike;
    });
    const std::string error =
        first.error == 0 ? "" : fmt::format(" (`{}`)", ::strerrorname_np(first.error));
    fmt::print("- {}{}: {}\n", names_of(alike), error, first.note);
  }
}

// Options with the same note share a line.
void print_options(SocketOption::Status status, std::string_view meaning) {
  fmt::print("\n{}\n\n", meaning);
  std::vector<SocketOption> rest(socket_options().begin(), socket_options().end());
  std::erase_if(rest, [status](const SocketOption& each) { return each.status != status; });
  std::ranges::sort(rest, {}, [](const SocketOption& each) {
    return std::tuple(!each.note.empty(), each.text, each.level);
  });
  while (!rest.empty()) {
    const std::string_view note = rest.front().note;
    std::set<std::string_view> names;  // IPv4 and IPv6 share some
    std::erase_if(rest, [&](const SocketOption& each) {
      if (each.note == note) names.insert(each.text);
      return each.note == note;
    });
    fmt::print("- `{}`{}{}\n", fmt::join(names, "`, `"), note.empty() ? "" : ": ", note);
  }
}

void print_page() {
  fmt::print("{}", introduction);
  fmt::print(
      "\n## Optional features\n\nMany real kernels, containers or file systems lack these features "
      "too, so programs try them and fall back on something else.\n"
      "Such a probe passes `--strict`, and only a failure report lists it. The same holds for "
      "calls that are newer than Linux 6.1.\n\n`{}`\n",
      fmt::join(optional_features(), "`, `"));
  print_complete();
  print_heading("Partial", Status::partial, "differ from Linux as noted.");
  print_notes(Status::partial);
  print_heading("Harmless", Status::harmless, "validate their arguments, and have no effect.");
  print_notes(Status::harmless);
  print_heading("Refused", Status::refused, "always fail.");
  print_notes(Status::refused);

  fmt::print("\n## Socket options\n");
  print_options(SocketOption::Status::works, "These options work, except as noted:");
  print_options(SocketOption::Status::harmless,
                "These are validated and can be read back, but have no effect:");
  print_options(SocketOption::Status::refused, "These fail with `ENOPROTOOPT`, or as noted:");
}

}  // namespace
}  // namespace piccolo::posix

int main() try {
  piccolo::posix::print_page();
  return 0;
} catch (const std::exception& error) {
  std::fprintf(stderr, "kernel_reference: %s\n", error.what());
  return 2;
}
