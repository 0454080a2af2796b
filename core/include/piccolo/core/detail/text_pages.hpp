#pragma once

// As much HTTP as monitoring needs: one GET or HEAD of plain text for each connection.

#include <functional>
#include <string>
#include <string_view>

#include "piccolo/core/clock.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::detail {

inline constexpr std::uint32_t http_connections_max = 16;

struct TextPage {
  explicit TextPage(std::string text, std::string_view code = "200 OK") noexcept
      : body(std::move(text)), status(code) {}

  std::string body;
  std::string_view status;
};

using TextPages = std::function<Task<TextPage>(std::string_view path)>;

Task<void> answer_http(Clock& clock, Stream stream, const TextPages& pages);

}  // namespace piccolo::detail
