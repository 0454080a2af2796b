#include "piccolo/replication/detail/any_machine.hpp"

#include <fmt/format.h>

#include "piccolo/config/printable.hpp"
#include "piccolo/rpc/detail/cbor_text.hpp"

namespace piccolo::replication::detail {

std::optional<std::size_t> MachineType::find(std::string_view request,
                                             bool is_query) const noexcept {
  for (std::size_t index = 0; index < requests.size(); ++index) {
    if (requests[index].name == request && requests[index].is_query == is_query) return index;
  }
  return std::nullopt;
}

std::string text_of(std::string_view bytes, rpc::detail::Shape shape) {
  if (bytes.empty()) return "done";  // the reply is `void`
  const auto quoted = [](std::string_view text) { return '"' + one_line(text) + '"'; };
  return rpc::detail::cbor_text(bytes, quoted, shape)
      .value_or(fmt::format("({} bytes)", bytes.size()));
}

}  // namespace piccolo::replication::detail
