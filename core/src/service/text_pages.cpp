#include "piccolo/core/detail/text_pages.hpp"

#include <fmt/format.h>

#include <array>

#include "piccolo/core/close_gracefully.hpp"
#include "piccolo/core/stream_io.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo::detail {

namespace {

constexpr std::size_t http_head_bytes_max = std::size_t{8} << 10U;
constexpr Duration http_timeout =
    std::chrono::seconds(10);  // for the request, and for the response

std::string http_response(std::string_view status, std::string_view body) {
  return fmt::format(
      "HTTP/1.1 {}\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\n"
      "Content-Length: {}\r\nAllow: GET, HEAD\r\nCache-Control: no-store\r\n"
      "X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n{}",
      status, body.size(), body);
}

bool is_whole_head(std::string_view text) noexcept {
  return text.contains("\n\r\n") || text.contains("\n\n");
}

// Up to the empty line, the end of the stream or the limit.
Task<Result<std::string>> read_http_head(Stream& stream) {
  std::string head;
  std::array<char, 1024> buffer{};
  while (!is_whole_head(head) && head.size() < http_head_bytes_max) {
    const auto got = co_await stream.read_some(std::as_writable_bytes(std::span(buffer)));
    if (!got) co_return failure(got.error());
    if (*got == 0) break;
    head.append(buffer.data(), *got);
  }
  co_return head;
}

Task<std::string> response_to(const TextPages& pages, std::string_view head) {
  if (!is_whole_head(head) && head.size() >= http_head_bytes_max) {
    co_return http_response("431 Request Header Fields Too Large",
                            fmt::format("A request has at most {} bytes.\n", http_head_bytes_max));
  }
  const std::string_view line = head.substr(0, head.find('\n'));
  if (!is_whole_head(head) || !line.contains(" HTTP/1.")) {
    co_return http_response("400 Bad Request", "This port speaks HTTP/1.1, without TLS.\n");
  }
  if (!line.starts_with("GET ") && !line.starts_with("HEAD ")) {
    co_return http_response("405 Method Not Allowed", "Use GET or HEAD.\n");
  }
  const std::string_view target = line.substr(line.find(' ') + 1);
  const std::string_view path = target.substr(0, target.find_first_of(" ?"));
  const TextPage page = co_await pages(path);
  co_return http_response(page.status, page.body);
}

Task<Result<void>> send_and_close(Clock& clock, Stream stream, std::string_view response) {
  const Result<void> sent = co_await write_all(stream, std::as_bytes(std::span(response)));
  if (!sent) co_return sent;
  co_return co_await close_gracefully(clock, std::move(stream), http_timeout);
}

}  // namespace

Task<void> answer_http(Clock& clock, Stream stream, const TextPages& pages) {
  const auto head = co_await with_timeout(clock, http_timeout, read_http_head(stream));
  if (!head || head->empty()) co_return;
  std::string response = co_await response_to(pages, *head);
  if (head->starts_with("HEAD ")) response.resize(response.find("\r\n\r\n") + 4);
  co_await with_timeout(clock, http_timeout, send_and_close(clock, std::move(stream), response));
}

}  // namespace piccolo::detail
