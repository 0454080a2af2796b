// Catch2. Its macros report to the `RunContext`. A listener would not do: it cannot keep a failure
// from the reporter, which would print it in each worker and for each attempt of `shrink`.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <exception>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "catch2_abi.hpp"
#include "run/frameworks/fallback.hpp"
#include "vtable_copy.hpp"

namespace piccolo::sim::catch2 {
namespace {

constexpr SourceLineInfo own_place{"piccolo", 0};

thread_local bool has_last_passed = false;  // for CHECKED_IF

adapters::Sink* sink_of_process = nullptr;  // of a function node

struct Diversion {
  static inline thread_local Diversion* newest = nullptr;

  explicit Diversion(adapters::Sink* to) : sink(to), outer(std::exchange(newest, this)) {}
  ~Diversion() { newest = outer; }
  Diversion(const Diversion&) = delete;
  Diversion& operator=(const Diversion&) = delete;

  adapters::Sink* sink;
  Diversion* outer;
  std::vector<std::string> messages;  // of INFO and CAPTURE that are in scope
};

std::string_view view_of(StringRef text) { return {text.data, text.size}; }

// ---- what the functions of the `RunContext` do in a run ----

void trap_failure(const AssertionInfo& info, std::string_view what, Reaction& reaction) {
  has_last_passed = false;
  if ((info.disposition & disposition::may_fail) != 0) return;
  reaction.throws = (info.disposition & disposition::stops) != 0;
  std::string text = fmt::format("{}({}){}{}", view_of(info.macro), view_of(info.expression),
                                 what.empty() ? "" : ": ", what);
  for (const std::string& each : Diversion::newest->messages) text += "\n" + each;
  Diversion::newest->sink->fail(info.place.file, info.place.line, std::move(text));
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

void trap_push(const MessageInfo& message) { Diversion::newest->messages.push_back(message.text); }

// Coroutines do not leave their scopes in the order in which they entered them.
void trap_pop(const MessageInfo& message) {
  auto& messages = Diversion::newest->messages;
  const auto found = std::ranges::find(messages, message.text);
  if (found != messages.end()) messages.erase(found);
}

// ---- replacing these functions ----

template <auto Original, auto InRun, class Result, class... Arguments>
Result dispatch(void* self, Arguments... arguments) {
  // It is never destroyed, because destructors of static objects can have assertions too.
  if (Diversion::newest == nullptr && sink_of_process != nullptr)
    Diversion::newest = new Diversion(sink_of_process);
  return Diversion::newest != nullptr ? InRun(arguments...) : Original(self, arguments...);
}

template <auto Original, auto InRun>
bool divert(VtableCopy& table) {
  const decltype(Original) replacement = &dispatch<Original, InRun>;
  return table.replace(Original, replacement);
}

std::optional<VtableCopy> diverting_table(const void* context) {
  const void* const last = &construct_handler_2 != nullptr
                               ? reinterpret_cast<const void*>(&last_function_2)
                               : reinterpret_cast<const void*>(&last_function_3);
  if (last == nullptr) return std::nullopt;
  VtableCopy table(context, last);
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

bool is_active() {
  const auto handler = new_handler();
  return handler && is_run_context(handler->run_context) && &test_name != nullptr;
}

std::shared_ptr<void> divert_to(adapters::Sink& sink) { return std::make_shared<Diversion>(&sink); }

// ---- the process of a function node, in which Catch2 has not created its objects ----

// An `IConfig` whose first function after the destructors, `allowThrows`, returns true. The other
// one that assertions call, `showInvisibles`, returns false.
const void* default_config() {
  using Function = bool (*)();
  static const auto functions = [] {
    std::array<Function, 32> all{};
    all.fill([] { return false; });
    all[2] = [] { return true; };
    return all;
  }();
  static const Function* const object = functions.data();
  return static_cast<const void*>(&object);
}

void set_context(void* run_context, const void* config) {
  if (&create_context_2 != nullptr && context_2 == nullptr) create_context_2();
  Context* const context = &create_context_2 != nullptr ? context_2 : context_3();
  if (&set_run_context != nullptr) {
    set_run_context(context, run_context);
  } else {
    context->run_context = run_context;
  }
  if (&set_config_2 != nullptr) {
    set_config_2(context, {std::shared_ptr<void>(), config});
  } else if (&set_config_3 != nullptr) {
    set_config_3(context, config);
  } else {
    context->config = config;
  }
}

// The `RunContext` only has a table. The functions that are not replaced see empty members.
void watch_process(adapters::Sink& sink) {
  if (&run_context_vtable == nullptr) return;
  if (&create_context_2 != nullptr ? &set_run_context == nullptr : &context_3 == nullptr) return;
  static std::array<const void*, 512> run_context{};
  const void* const* const volatile original = &run_context_vtable;  // more than one entry
  run_context.front() = static_cast<const void*>(original + VtableCopy::prefix);
  void* const object = static_cast<void*>(run_context.data());
  static auto table = diverting_table(object);
  if (!table) return;
  table->replace(&note_assertion, +[](void*, const AssertionInfo&) {});
  table->install(object);
  sink_of_process = &sink;
  set_context(object, default_config());
}

}  // namespace

constinit const adapters::Adapter fallback{
    .is_active = &is_active,
    .divert = &divert_to,
    .test_name = [] { return test_name(new_handler()->run_context); },
    .fail = &fail_test,
    .watch_process = &watch_process};

bool prepare_fallback() {
  auto handler = new_handler();
  if (!handler) {
    return &complete == nullptr || &construct_handler_2 != nullptr ||
           &construct_handler_3 != nullptr;
  }
  if (!is_active()) return false;
  static const auto table = diverting_table(handler->run_context);
  if (!table || &handle_success == nullptr) return false;
  if (VtableCopy::of(handler->run_context) != table->functions())
    table->install(handler->run_context);
  // Some versions do not call through the table, so try an assertion that passes.
  const Diversion probe(nullptr);
  has_last_passed = false;
  handle_success(&*handler);
  return has_last_passed;
}

}  // namespace piccolo::sim::catch2
