#include "check_table.hpp"

#include <algorithm>
#include <array>

#include "acked_values.hpp"
#include "agreed_values.hpp"
#include "call_histories.hpp"
#include "equal_values.hpp"
#include "holders.hpp"
#include "open_requests.hpp"
#include "reached_probes.hpp"
#include "rising_numbers.hpp"
#include "unique_values.hpp"

namespace piccolo::programs {
namespace {

template <class Class>
std::unique_ptr<Check> create_check(Judge& judge) {
  return std::make_unique<Class>(judge);
}

template <class Class, void (Class::*Take)(const LineOrigin&, CheckFields)>
void take_fields(Check& check, const LineOrigin& origin, CheckFields fields) {
  (static_cast<Class&>(check).*Take)(origin, fields);
}

template <class Class, auto Take>
constexpr CheckRow::Handler judged_by{&create_check<Class>, &take_fields<Class, Take>};

using Ambiguity = CheckRow::Ambiguity;
using Shows = CheckRow::Shows;
using Timing = CheckRow::Timing;

// If several checks fail at once, the first one is reported. sim/CMakeLists.txt reads the keywords.
constexpr auto check_table = std::to_array<CheckRow>({
    {.keyword = "@acked",
     .form = {"`@acked NAME VALUE`", 2, 2},
     .handler = judged_by<AckedValues, &AckedValues::acked>,
     .requires_progress = true,
     .stored_data = {"let `final` print `@has` only for values that it reads from the nodes"}},
    {.keyword = "@has",
     .is_auxiliary = true,
     .form = {"`@has NAME VALUE...`", 1, any_number},
     .handler = judged_by<AckedValues, &AckedValues::has>,
     .shows = Shows::work,
     .requires_progress = true,
     .lists_final_state = true,
     .warns_if_buffered = false},
    {.keyword = "@rises",
     .form = {"`@rises NAME N`", 2, 2},
     .parse = &RisingNumbers::parse,
     .handler = judged_by<RisingNumbers, &RisingNumbers::rises>,
     .requires_progress = true,
     .timing = Timing::of_shared_names,
     .is_due_after = "@rises",
     .control = {.fix_of_final = "let `final` print the numbers that it reads from the nodes",
                 .fix_of_clients = "print only numbers that a node has returned"}},
    {.keyword = "@enter",
     .form = {"`@enter NAME`", 1, 1},
     .handler = judged_by<Holders, &Holders::enter>,
     .requires_progress = true,
     .timing = Timing::of_all_names,
     .control = {.fix_of_clients = "print it only after a node has granted the lock"}},
    {.keyword = "@leave",
     .is_auxiliary = true,
     .form = {"`@leave NAME`", 1, 1},
     .handler = judged_by<Holders, &Holders::leave>,
     .shows = Shows::work,
     .requires_progress = true,
     .is_due_after = "@enter"},
    {.keyword = "@call",
     .form = {"`@call ID read KEY`, `@call ID write KEY VALUE`, `@call ID cas KEY OLD NEW` or "
              "`@call ID txn STEP...`",
              2, any_number},
     .parse = &CallHistories::parse_call,
     .handler = judged_by<CallHistories, &CallHistories::call>,
     .shows = Shows::nothing,
     .requires_progress = true,
     .stored_data = {"let the clients read from the nodes what was written earlier",
                     "linearizable"}},
    {.keyword = "@return",
     .is_auxiliary = true,
     .form = {"`@return ID` or `@return ID VALUE`", 1, 2},
     .parse = &CallHistories::parse_return,
     .handler = judged_by<CallHistories, &CallHistories::returned>,
     .requires_progress = true,
     .is_due_after = "@call"},
    {.keyword = "@failed",
     .is_auxiliary = true,
     .form = {"`@failed ID`", 1, any_number},
     .handler = judged_by<CallHistories, &CallHistories::failed>,
     .shows = Shows::nothing},
    {.keyword = "@reached",
     .is_auxiliary = true,
     .form = {"`@reached NAME`", 1, any_number},
     .parse = &ReachedProbes::parse,
     .handler = judged_by<ReachedProbes, &ReachedProbes::reached>,
     .shows = Shows::work,
     .warns_if_lost = false},
    // With this and the next, `final` can check the work of clients that print nothing.
    {.keyword = "@once",
     .form = {"`@once NAME VALUE...`", 1, any_number},
     .handler = judged_by<UniqueValues, &UniqueValues::once>,
     .shows = Shows::progress_of_client,
     .ambiguity = Ambiguity::counts_if_valid,
     .warns_if_buffered = false,
     .control =
         {.fix_of_final =
              "let `final` print all values that it reads from the nodes, with blanks between them",
          .fix_of_clients = "print only values that a node has returned or confirmed",
          .compares_values = true}},
    {.keyword = "@same",
     .form = {"`@same NAME VALUE`", 2, 2},
     .handler = judged_by<EqualValues, &EqualValues::same>,
     .shows = Shows::progress_of_client,
     .ambiguity = Ambiguity::counts_with_a_field,  // an empty digest must not go unnoticed
     .warns_if_buffered = false,
     .control = {.fix_of_final = "let `final` read what the clients write, and fail if it cannot; "
                                 "if the value is meant to be constant, let `setup` print it, too",
                 .fix_of_clients = "print it only if the read has succeeded",
                 .takes_expected_value = true}},
    {.keyword = "@agree",
     .form = {"`@agree NAME KEY VALUE`", 3, 3},
     .handler = judged_by<AgreedValues, &AgreedValues::agree>,
     .shows = Shows::progress_of_client,
     .ambiguity = Ambiguity::counts_with_a_field,
     .warns_if_buffered = false},
    {.keyword = "@begin",
     .form = {"`@begin NAME ID`", 2, 2},
     .handler = judged_by<OpenRequests, &OpenRequests::begin>,
     .shows = Shows::nothing,
     .ambiguity = Ambiguity::counts_if_valid},
    {.keyword = "@end",
     .is_auxiliary = true,
     .form = {"`@end NAME ID`", 2, 2},
     .handler = judged_by<OpenRequests, &OpenRequests::end>,
     .ambiguity = Ambiguity::counts_if_valid},
});

}  // namespace

std::span<const CheckRow> check_rows() noexcept { return check_table; }

const CheckRow* find_check_row(std::string_view text) noexcept {
  const std::string_view word = text.substr(0, text.find_first_of(" \t\r"));
  const auto* const found = std::ranges::find(check_table, word, &CheckRow::keyword);
  return found == check_table.end() ? nullptr : found;
}

}  // namespace piccolo::programs
