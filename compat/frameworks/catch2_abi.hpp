#pragma once

// The structs and functions of Catch2 2 and 3 that catch2.cpp uses. `self` is their `this`. Where
// versions have different parameters, there is a function for each.

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <ostream>
#include <string>

namespace piccolo::sim::catch2 {

struct StringRef {
  const char* data = "";
  std::size_t size = 0;
};

struct SourceLineInfo {
  const char* file;
  std::size_t line;
};

namespace disposition {
inline constexpr unsigned stops = 1;
inline constexpr unsigned continues = 2;
inline constexpr unsigned is_negated = 4;
inline constexpr unsigned may_fail = 8;
}  // namespace disposition

namespace outcome {
inline constexpr int last_harmless = 2;  // ok, info, warning
inline constexpr int explicit_failure = 0x12;
}  // namespace outcome

struct AssertionInfo {
  StringRef macro;
  SourceLineInfo place;
  StringRef expression;
  unsigned disposition;
};

struct Reaction {
  bool breaks = false;
  bool throws = false;
  bool skips = false;
};

struct Expression {
  using Print = void (*)(const Expression* self, std::ostream& to);
  const Print* vtable;  // its first function prints the values
  bool is_binary;
  bool result;
};

// Its first members.
struct MessageInfo {
  StringRef macro;
  std::string text;
};

struct AssertionHandler {
  AssertionInfo info;
  Reaction reaction;
  bool is_completed;
  void* run_context;
  std::array<std::byte, 128> reserve;  // in case that a version has more members
};

[[gnu::weak]] void
construct_handler_2(AssertionHandler* self, const StringRef& macro, const SourceLineInfo& place, StringRef expression, unsigned disposition) asm(
    "_ZN5Catch16AssertionHandlerC1ERKNS_9StringRefERKNS_14SourceLineInfoES1_NS_"
    "17ResultDisposition5FlagsE");
[[gnu::weak]] void
construct_handler_3(AssertionHandler* self, StringRef macro, const SourceLineInfo& place, StringRef expression, unsigned disposition) asm(
    "_ZN5Catch16AssertionHandlerC1ENS_9StringRefERKNS_14SourceLineInfoES1_NS_"
    "17ResultDisposition5FlagsE");
[[gnu::weak]] void handle_success(AssertionHandler* self) asm(
    "_ZN5Catch16AssertionHandler31handleExceptionThrownAsExpectedEv");
[[gnu::weak]] void complete(AssertionHandler* self) asm("_ZN5Catch16AssertionHandler8completeEv");

// ---- Context, which tells the macros where the `RunContext` and the configuration are ----

// All members of a `Context` in the later versions 3, which have no functions to set them.
struct Context {
  const void* config;
  void* run_context;
};

[[gnu::weak]] extern Context* context_2 asm("_ZN5Catch15IMutableContext14currentContextE");
[[gnu::weak]] void create_context_2() asm("_ZN5Catch15IMutableContext13createContextEv");
[[gnu::weak]] Context* context_3() asm("_ZN5Catch24getCurrentMutableContextEv");
[[gnu::weak]] void set_run_context(Context* self, void* run_context) asm(
    "_ZN5Catch7Context16setResultCaptureEPNS_14IResultCaptureE");
[[gnu::weak]] void set_config_2(Context* self, const std::shared_ptr<const void>& config) asm(
    "_ZN5Catch7Context9setConfigERKSt10shared_ptrIKNS_7IConfigEE");
[[gnu::weak]] void set_config_3(Context* self, const void* config) asm(
    "_ZN5Catch7Context9setConfigEPKNS_7IConfigE");

// ---- RunContext ----

[[gnu::weak]] extern const void* const run_context_vtable asm("_ZTVN5Catch10RunContextE");
[[gnu::weak]] std::string test_name(const void* self) asm(
    "_ZNK5Catch10RunContext18getCurrentTestNameB5cxx11Ev");
[[gnu::weak]] bool last_function_2(const void* self) asm("_ZNK5Catch10RunContext8abortingEv");
[[gnu::weak]] void last_function_3(void* self) asm(
    "_ZN5Catch10RunContext22exceptionEarlyReportedEv");
[[gnu::weak]] bool last_passed(void* self) asm("_ZN5Catch10RunContext19lastAssertionPassedEv");
[[gnu::weak]] void note_assertion(void* self, const AssertionInfo&) asm(
    "_ZN5Catch10RunContext22notifyAssertionStartedERKNS_13AssertionInfoE");
[[gnu::weak]] void push_message(void* self, const MessageInfo&) asm(
    "_ZN5Catch10RunContext17pushScopedMessageERKNS_11MessageInfoE");
[[gnu::weak]] void pop_message(void* self, const MessageInfo&) asm(
    "_ZN5Catch10RunContext16popScopedMessageERKNS_11MessageInfoE");
[[gnu::weak]] void
handle_expression(void* self, const AssertionInfo&, const Expression&, Reaction&) asm(
    "_ZN5Catch10RunContext10handleExprERKNS_13AssertionInfoERKNS_20ITransientExpressionERNS_"
    "17AssertionReactionE");
[[gnu::weak]] void handle_outcome(void* self, const AssertionInfo&, int outcome, Reaction&) asm(
    "_ZN5Catch10RunContext13handleNonExprERKNS_13AssertionInfoENS_9ResultWas6OfTypeERNS_"
    "17AssertionReactionE");
[[gnu::weak]] void handle_no_exception(void* self, const AssertionInfo&, Reaction&) asm(
    "_ZN5Catch10RunContext34handleUnexpectedExceptionNotThrownERKNS_13AssertionInfoERNS_"
    "17AssertionReactionE");
[[gnu::weak]] void handle_incomplete(void* self, const AssertionInfo&) asm(
    "_ZN5Catch10RunContext16handleIncompleteERKNS_13AssertionInfoE");

[[gnu::weak]] void
handle_message_2(void* self, const AssertionInfo&, int outcome, const StringRef&, Reaction&) asm(
    "_ZN5Catch10RunContext13handleMessageERKNS_13AssertionInfoENS_9ResultWas6OfTypeERKNS_"
    "9StringRefERNS_17AssertionReactionE");
[[gnu::weak]] void
handle_message_3(void* self, const AssertionInfo&, int outcome, StringRef, Reaction&) asm(
    "_ZN5Catch10RunContext13handleMessageERKNS_13AssertionInfoENS_9ResultWas6OfTypeENS_"
    "9StringRefERNS_17AssertionReactionE");
[[gnu::weak]] void
handle_message_moved(void* self, const AssertionInfo&, int outcome, std::string&, Reaction&) asm(
    "_ZN5Catch10RunContext13handleMessageERKNS_13AssertionInfoENS_9ResultWas6OfTypeEONSt7__"
    "cxx1112basic_stringIcSt11char_traitsIcESaIcEEERNS_17AssertionReactionE");

[[gnu::weak]] void
handle_exception(void* self, const AssertionInfo&, const std::string&, Reaction&) asm(
    "_ZN5Catch10RunContext33handleUnexpectedInflightExceptionERKNS_13AssertionInfoERKNSt7__"
    "cxx1112basic_stringIcSt11char_traitsIcESaIcEEERNS_17AssertionReactionE");
[[gnu::weak]] void
handle_exception_moved(void* self, const AssertionInfo&, std::string&, Reaction&) asm(
    "_ZN5Catch10RunContext33handleUnexpectedInflightExceptionERKNS_13AssertionInfoEONSt7__"
    "cxx1112basic_stringIcSt11char_traitsIcESaIcEEERNS_17AssertionReactionE");

}  // namespace piccolo::sim::catch2
