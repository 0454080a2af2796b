#pragma once

// One row for each keyword of docs/reference/checks.md, except `@fail`.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "check.hpp"

namespace piccolo::programs {

inline constexpr std::size_t any_number = SIZE_MAX;

struct CheckForm {
  std::string_view usage;
  std::size_t fields_min = 0;
  std::size_t fields_max = 0;
};

// What is wrong with the number of fields, or with the NAME or ID. Empty if nothing is.
std::string error_in_fields(std::span<const std::string> fields, const CheckForm& form);

struct CheckRow {
  // Rows with the same `create` share one object.
  struct Handler {
    std::unique_ptr<Check> (*create)(Judge& judge) = nullptr;
    void (*take)(Check& check, const LineOrigin& origin, CheckFields fields) = nullptr;
  };
  enum class Shows : std::uint8_t {
    nothing,
    work,                // its program has done something
    progress_of_client,  // as the next if a client prints it, and otherwise only work
    progress,            // the system has acknowledged an operation; random faults wait for one
  };
  // For a keyword that is also a decorator or tag, or one edit away from one, as `@name` is. A line
  // that only resembles it is ordinary output.
  enum class Ambiguity : std::uint8_t { none, counts_if_valid, counts_with_a_field };
  struct StoredData {
    std::string_view fix = {};  // for a check that passes although the data was destroyed
    // If the check judges one history, the name of its failure. Otherwise each NAME fails as that.
    std::string_view history_failure = {};
  };
  // What the check sees must depend on the workload. Each fix turns on the control of such lines.
  struct Control {
    std::string_view fix_of_final = {};    // if `final` prints the same without the workload
    std::string_view fix_of_clients = {};  // if a client prints the same when it cannot connect
    // It compares the values with each other, so `final` must list more as the workload has more.
    bool compares_values = false;
    // `setup` can print a value that is meant to be constant, so other constants are mistakes.
    bool takes_expected_value = false;
  };
  // Whether the verdict depends on when a client prints it. Themes do not pause such a client.
  enum class Timing : std::uint8_t { none, of_shared_names, of_all_names };

  std::string_view keyword;
  // It means nothing without another check, so a world that reads no checks may print it.
  bool is_auxiliary = false;
  CheckForm form;
  // Replaces `error_in_fields`, and may change the fields.
  std::string (*parse)(std::vector<std::string>& fields, CheckForm form) = nullptr;
  Handler handler;

  Shows shows = Shows::progress;
  // A campaign that has this line does not pass without progress during the faults.
  bool requires_progress = false;
  Timing timing = Timing::none;
  // Only `final` may print it, and it may list values that nobody has written.
  bool lists_final_state = false;
  Ambiguity ambiguity = Ambiguity::none;

  // Warnings about a line in an output buffer: if the buffer was full; if it also has a line with
  // this keyword and the same NAME or ID, which was due earlier; and if the buffer was lost.
  bool warns_if_buffered = true;
  std::string_view is_due_after = {};
  bool warns_if_lost = true;

  // With a `fix`, the check must fail in a control run that destroys the data of all nodes.
  StoredData stored_data = {};
  Control control = {};
};

std::span<const CheckRow> check_rows() noexcept;
// That of the first word of the text, or null.
const CheckRow* find_check_row(std::string_view text) noexcept;

}  // namespace piccolo::programs
