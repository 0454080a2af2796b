// The decoder of piccolo::rpc.

#include <map>
#include <string>
#include <tuple>

#include "piccolo/rpc/codec.hpp"
#include "piccolo/rpc/detail/wire.hpp"
#include "traffic_turns.hpp"

namespace piccolo::sim::traffic::rpc_test {
namespace {

using rpc::detail::Kind;

std::string hello() {
  std::string bytes;
  rpc::detail::append_hello(bytes, {});
  return bytes;
}
std::string frame(Kind kind, std::uint64_t id, std::string_view name = {},
                  std::string_view body = {}) {
  std::string bytes;
  rpc::detail::append_frame(bytes, {.kind = kind, .id = id, .name = name, .body = body, .code = 3});
  return bytes;
}
template <class... Fields>
std::string body(const Fields&... fields) {
  return rpc::Codec<std::tuple<Fields...>>::encode({fields...});
}

TEST_CASE("RPC: requests show their names and fields, however the writes are split") {
  const std::string text = "key";
  const Turns turns{
      hello() + frame(Kind::request, 1, "Put", body(text, -7, std::map<int, bool>{{1, true}})) +
          frame(Kind::request, 2, "Proto", "\x0a\x03key\x10\x07") +
          frame(Kind::request, 3, "Open", body()),
      hello() + frame(Kind::reply, 1) + frame(Kind::error, 2) + frame(Kind::goodbye, 3)};
  for (const std::size_t size : {1U, 7U, 1000U}) {
    const Decoded all = decoded(turns, {size});
    for (const char* each : {"#1 Put [\"key\", -7, {1: true}]", "#2 Proto {1: \"key\", 2: 7}",
                             "#1 Put reply", "#2 Proto error overloaded", "goodbye after #3"})
      CHECK(all.shown.contains(each));
    CHECK(all.outcomes == Texts{"ok", "error", "open"});
  }
}

TEST_CASE("RPC: a stream shows its messages, however its frames split them, but no secrets") {
  const auto prefixed = [](const std::string& bytes) {
    return std::string(3, '\0') + static_cast<char>(bytes.size()) + bytes;
  };
  const std::string two = prefixed(body(1)) + prefixed(body(std::string("two")));
  const std::string secret = prefixed(body(std::string("hunter2")));
  const Decoded all = decoded(
      {hello() + frame(Kind::open, 1, "Tail", body(7)) + frame(Kind::open, 2, "Login", body()),
       hello() + frame(Kind::data, 1, {}, two.substr(0, 5)) + frame(Kind::data, 2, {}, secret) +
           frame(Kind::data, 1, {}, two.substr(5)) + frame(Kind::end, 1)});
  for (const char* each : {"#1 open Tail [7]", "#1 Tail message [1], [\"two\"]",
                           "#2 Login message [***]", "#1 Tail end"})
    CHECK(all.shown.contains(each));
}

TEST_CASE("RPC: credentials are masked, and garbage is not decoded") {
  const std::string secret = "hunter2";
  const Decoded all =
      decoded({hello() + frame(Kind::request, 1, "Login", body(secret)) +
                   frame(Kind::request, 2, "Put", body(std::string("api_token"), secret)),
               hello() + frame(Kind::reply, 1, {}, body(secret)) + std::string(4, '\0') + secret});
  CHECK(all.shown.contains("#2 Put [\"api_token\", ***]"));
  CHECK(!all.shown.contains(secret));
}

}  // namespace
}  // namespace piccolo::sim::traffic::rpc_test
