#include "results/console.hpp"

#include <cstdio>
#include <utility>

namespace piccolo::sim {
namespace {

thread_local std::string* captured_text = nullptr;

}  // namespace

CapturedOutput::CapturedOutput() noexcept : outer_(std::exchange(captured_text, &text_)) {}
CapturedOutput::~CapturedOutput() { captured_text = outer_; }

void print(std::string_view text) {
  if (captured_text != nullptr) return static_cast<void>(captured_text->append(text));
  static_cast<void>(std::fwrite(text.data(), 1, text.size(), stdout));
}

void print_aside(std::string_view text) {
  if (captured_text != nullptr) return static_cast<void>(captured_text->append(text));
  static_cast<void>(std::fwrite(text.data(), 1, text.size(), stderr));
}

}  // namespace piccolo::sim
