// Catch2. Its macros report to the `RunContext`. A listener would not do: it cannot keep a failure
// from the reporter, which would print it in each worker and for each attempt of `shrink`.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <exception>
#include <memory>
#include <optional>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "run/frameworks/assertion_trap.hpp"
#include "run/frameworks/catch2_abi.hpp"
#include "run/frameworks/test_framework.hpp"
#include "run/frameworks/vtable_copy.hpp"

namespace piccolo::sim::catch2 {
namespace {

constexpr SourceLineInfo own_place{"piccolo", 0};

thread_local bool has_last_passed = false;  // for CHECKED_IF

std::string_view view_of(StringRef text) { return {text.data, text.size}; }

// ---- what the functions of the `RunContext` do in a run ----

void trap_failure(const AssertionInfo& info, std::string_view what, Reaction& reaction) {
  has_last_passed = false;
  if ((info.disposition & disposition::may_fail) != 0) return;
  reaction.throws = (info.disposition & disposition::stops) != 0;
  std::string text = fmt::format("{}({}){}{}", view_of(info.macro), view_of(info.expression),
                                 what.empty() ? "" : ": ", what);
  AssertionTrap& trap = *AssertionTrap::current();
  for (const std::string& each : trap.messages) text += "\n" + each;
  trap.receive({info.place.file, info.place.line, std::move(text)});
}

// The type of `print` only has the same layout.
__attribute__((no_sanitize("undefined"))) std::string values_of(const Expression& expression) {
  std::ostringstream values;
  const Expression::Print print = *expression.vtable;
  print(&expression, values);
  return values.str();
}

void trap_expression(const AssertionInfo& info, const Expression& expression, Reaction& reaction) {
  has_last_passed = expression.result != ((info.disposition & disposition::is_negated) != 0);
  if (!has_last_passed) trap_failure(info, values_of(expression), reaction);
}

void trap_text(const AssertionInfo& info, int result, std::string_view text, Reaction& reaction) {
  has_last_passed = result <= outcome::last_harmless;
  if (!has_last_passed) trap_failure(info, text, reaction);
}

void trap_message(const AssertionInfo& info, int result, StringRef text, Reaction& reaction) {
  trap_text(info, result, view_of(text), reaction);
}

void trap_outcome(const AssertionInfo& info, int result, Reaction& reaction) {
  trap_text(info, result, {}, reaction);
}

void trap_no_exception(const AssertionInfo& info, Reaction& reaction) {
  trap_failure(info, "nothing was thrown", reaction);
}

void trap_exception(const AssertionInfo& info, const std::string& what, Reaction& reaction) {
  trap_failure(info, "unexpected exception: " + what, reaction);
}

void trap_incomplete(const AssertionInfo& info) {
  Reaction ignored;
  trap_failure(info, "unexpected exception", ignored);
}

bool trap_last_passed() { return has_last_passed; }

void trap_push(const MessageInfo& message) {
  AssertionTrap::current()->messages.push_back(message.text);
}

// Coroutines do not leave their scopes in the order in which they entered them.
void trap_pop(const MessageInfo& message) {
  auto& messages = AssertionTrap::current()->messages;
  const auto found = std::ranges::find(messages, message.text);
  if (found != messages.end()) messages.erase(found);
}

// ---- replacing these functions ----

template <auto Original, auto InRun, class Result, class... Arguments>
Result dispatch(void* self, Arguments... arguments) {
  return AssertionTrap::current() != nullptr ? InRun(arguments...) : Original(self, arguments...);
}

template <auto Original, auto InRun>
bool divert(VtableCopy& table) {
  const decltype(Original) replacement = &dispatch<Original, InRun>;
  return table.replace(Original, replacement);
}

std::optional<VtableCopy> diverting_table(const void* context) {
  VtableCopy table(context);
  divert<&push_message, &trap_push>(table);
  divert<&pop_message, &trap_pop>(table);
  const bool is_complete = divert<&handle_expression, &trap_expression>(table) &&
                           divert<&handle_outcome, &trap_outcome>(table) &&
                           divert<&handle_no_exception, &trap_no_exception>(table) &&
                           divert<&handle_incomplete, &trap_incomplete>(table) &&
                           divert<&last_passed, &trap_last_passed>(table) &&
                           (divert<&handle_message_2, &trap_message>(table) ||
                            divert<&handle_message_3, &trap_message>(table) ||
                            divert<&handle_message_moved, &trap_text>(table)) &&
                           (divert<&handle_exception, &trap_exception>(table) ||
                            divert<&handle_exception_moved, &trap_exception>(table));
  return is_complete ? std::optional(table) : std::nullopt;
}

// What each assertion begins with. Nothing if Catch2 is not running.
std::optional<AssertionHandler> new_handler() {
  AssertionHandler handler{};
  try {
    if (&construct_handler_3 != nullptr) {
      construct_handler_3(&handler, {}, own_place, {}, disposition::continues);
    } else if (&construct_handler_2 != nullptr) {
      construct_handler_2(&handler, {}, own_place, {}, disposition::continues);
    } else {
      return std::nullopt;
    }
  } catch (const std::exception&) {
    return std::nullopt;
  }
  return handler;
}

// Also a copy of its table has the same type information.
bool is_run_context(const void* object) {
  if (object == nullptr || &run_context_vtable == nullptr) return false;
  const void* const* const volatile original = &run_context_vtable;  // more than one entry
  return VtableCopy::of(object)[-1] == original[VtableCopy::prefix - 1];
}

void fail_test(const std::string& text) {
  auto handler = new_handler();
  void* const context = handler->run_context;
  const StringRef reference{text.data(), text.size()};
  const int result = outcome::explicit_failure;
  std::string copy = text;
  if (&handle_message_2 != nullptr)
    handle_message_2(context, handler->info, result, reference, handler->reaction);
  if (&handle_message_3 != nullptr)
    handle_message_3(context, handler->info, result, reference, handler->reaction);
  if (&handle_message_moved != nullptr)
    handle_message_moved(context, handler->info, result, copy, handler->reaction);
}

// A name as a test specification, in which some characters have a meaning.
std::string specification_of(std::string_view name) {
  std::string text;
  for (const char each : name) {
    const bool is_prefix = text.empty() && (each == '-' || name.starts_with("exclude:"));
    if (is_prefix || std::string_view("\\,[]\"~").contains(each)) text += '\\';
    text += each;
  }
  return text;
}

// The options that decide which calls of `check` a test case makes.
void add_section_options(std::span<const std::string> arguments, std::vector<std::string>& to) {
  constexpr std::array<std::string_view, 3> options{"-c", "--section", "--rng-seed"};
  for (std::size_t at = 0; at < arguments.size(); ++at) {
    const std::string& word = arguments[at];
    if (std::ranges::count(options, word.substr(0, word.find('='))) == 0) continue;
    to.push_back(word);
    if (!word.contains('=') && at + 1 < arguments.size()) to.push_back(arguments[++at]);
  }
}

}  // namespace
}  // namespace piccolo::sim::catch2

namespace piccolo::sim {

bool divert_catch2() {
  auto handler = catch2::new_handler();
  if (!handler)
    return &catch2::complete == nullptr || &catch2::construct_handler_2 != nullptr ||
           &catch2::construct_handler_3 != nullptr;
  if (!catch2::is_run_context(handler->run_context)) return false;
  static const auto table = catch2::diverting_table(handler->run_context);
  if (!table || &catch2::handle_success == nullptr) return false;
  if (VtableCopy::of(handler->run_context) != table->functions())
    table->install(handler->run_context);
  // Some versions do not call through the table, so try an assertion that passes.
  const AssertionTrap trap;
  catch2::has_last_passed = false;
  catch2::handle_success(&*handler);
  return catch2::has_last_passed;
}

std::unique_ptr<RunningTest> running_catch2_test(std::span<const std::string> arguments) {
  const auto handler = catch2::new_handler();
  if (!handler || !catch2::is_run_context(handler->run_context) || &catch2::test_name == nullptr)
    return nullptr;
  auto test = std::make_unique<RunningTest>();
  test->framework = RunningTest::Framework::catch2;
  test->name = catch2::test_name(handler->run_context);
  if (test->name.empty()) return nullptr;
  test->filter = {catch2::specification_of(test->name)};
  catch2::add_section_options(arguments, test->filter);
  test->fail = &catch2::fail_test;
  return test;
}

}  // namespace piccolo::sim
