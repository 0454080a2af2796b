#include "results/console.hpp"

#include <cstdio>
#include <utility>

#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

thread_local std::string* captured_text = nullptr;

void print_safely(std::string_view text, std::FILE* to) {
  const std::string safe = without_secrets(text);
  if (captured_text != nullptr) return static_cast<void>(captured_text->append(safe));
  static_cast<void>(std::fwrite(safe.data(), 1, safe.size(), to));
}

}  // namespace

CapturedOutput::CapturedOutput() noexcept : outer_(std::exchange(captured_text, &text_)) {}
CapturedOutput::~CapturedOutput() { captured_text = outer_; }

void print(std::string_view text) { print_safely(text, stdout); }

void print_aside(std::string_view text) { print_safely(text, stderr); }

}  // namespace piccolo::sim
