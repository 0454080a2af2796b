#include "logged_failures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <typeinfo>
#include <utility>

namespace piccolo::real {
namespace {

// Texts can contain what a client has sent, so they can all differ.
constexpr std::size_t texts_per_origin_max = 100;

// Its type, and its text as one line.
std::pair<const char*, std::string> describe_exception(const std::exception_ptr& exception) {
  try {
    std::rethrow_exception(exception);
  } catch (const std::exception& error) {
    const std::string_view text = error.what();
    const bool is_plain = std::ranges::all_of(text, [](unsigned char each) { return each >= ' '; });
    return {typeid(error).name(), is_plain ? std::string(text) : fmt::format("{:?}", text)};
  } catch (...) {
    return {"", "its type is unknown"};
  }
}

}  // namespace

bool LoggedFailures::is_new(const std::string& origin, std::string_view text) {
  if (const TimePoint now = clock_.now(); now >= minute_end_) {
    logged_.clear();
    minute_end_ = now + std::chrono::minutes(1);
  }
  std::set<std::size_t>& texts = logged_[origin];
  return texts.size() < texts_per_origin_max &&
         texts.insert(std::hash<std::string_view>()(text)).second;
}

void LoggedFailures::failed_in(const std::exception_ptr& exception, std::string_view task,
                               std::string_view client) noexcept {
  try {
    ++count_;
    const auto [type, text] = describe_exception(exception);
    const LogLevel level =
        is_new(std::string(task) + type, text) ? LogLevel::error : LogLevel::debug;
    const std::string from = client.empty() ? "" : fmt::format(" from [{}]", client);
    log_.log(level, "{}{} ended with an exception: {} (so far: {})", task, from, text, count_);
  } catch (...) {  // NOLINT(bugprone-empty-catch): no memory for the line either
  }
}

}  // namespace piccolo::real
