#pragma once

// The names of the fields of a program's RPC messages, for logs and reports. Fields have no names
// on the wire, so each request type that the program uses registers its shape before `main`.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

namespace piccolo::rpc::detail {

struct Part;
// Describes one item of an encoded array or map. `tag` is the number in the array's first item,
// which selects the alternative of a variant. A null shape knows no names.
using Shape = Part (*)(std::size_t index, std::uint64_t tag);

struct Part {
  std::string_view name = {};  // empty if it has none
  Shape shape = nullptr;
};

struct RequestShapes {
  Shape request = nullptr;
  Shape from_client = nullptr;  // the messages of a stream
  Shape from_server = nullptr;  // the reply, or the messages of a stream

  bool operator==(const RequestShapes&) const = default;
};

// By the name of the request. It does not change after the start of the program.
inline std::map<std::string_view, RequestShapes>& known_requests() {
  static std::map<std::string_view, RequestShapes> all;  // NOLINT(det-static)
  return all;
}

// If two types have the same name, a message could be of either, so it gets no names of fields.
inline bool register_request(std::string_view name, const RequestShapes& shapes) {
  const auto [found, is_new] = known_requests().try_emplace(name, shapes);
  if (found->second != shapes) found->second = {};
  return true;
}

}  // namespace piccolo::rpc::detail
