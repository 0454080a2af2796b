#include "piccolo/replication/detail/any_machine.hpp"

#include <fmt/format.h>

#include <new>

#include "piccolo/config/printable.hpp"
#include "piccolo/consensus/detail/side_stack.hpp"
#include "piccolo/rpc/detail/cbor_text.hpp"
#include "quotes.hpp"

namespace piccolo::replication::detail {
namespace {

std::string text_with(std::string_view bytes, rpc::detail::Shape shape,
                      const rpc::detail::StringText& quoted) {
  if (bytes.empty()) return "done";  // the reply is `void`
  return rpc::detail::cbor_text(bytes, quoted, shape)
      .value_or(fmt::format("({} bytes)", bytes.size()));
}

}  // namespace

std::optional<std::size_t> MachineType::find(std::string_view request,
                                             bool is_query) const noexcept {
  for (std::size_t index = 0; index < requests.size(); ++index) {
    if (requests[index].name == request && requests[index].is_query == is_query) return index;
  }
  return std::nullopt;
}

std::string text_of(std::string_view bytes, rpc::detail::Shape shape) {
  return text_with(bytes, shape, [](std::string_view text) { return '"' + one_line(text) + '"'; });
}

std::string exact_text_of(std::string_view bytes, rpc::detail::Shape shape) {
  return text_with(bytes, shape,
                   [](std::string_view text) { return '"' + one_line(escape_quotes(text)) + '"'; });
}

// A limit on the address space can refuse the largest stack.
void call_on_large_stack(const std::function<void()>& function) {
  constexpr std::size_t smallest_bytes = std::size_t{8} << 20U;
  std::optional<consensus::SideStack> stack;
  for (std::size_t bytes = std::size_t{1} << 30U; !stack; bytes /= 2) {
    try {
      stack.emplace(bytes);
    } catch (const std::bad_alloc&) {
      if (bytes <= smallest_bytes) throw;
    }
  }
  stack->start(function);
}

}  // namespace piccolo::replication::detail
