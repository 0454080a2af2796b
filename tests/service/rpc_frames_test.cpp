// Gives generated frames to the target of the fuzzer, which asserts that a server and a peer end
// well. A failed assertion aborts, so rapidcheck cannot shrink it, but the fixed seed repeats it.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "piccolo/rpc/detail/wire.hpp"
#include "property.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

namespace piccolo::service_test {
namespace {

using rpc::detail::Frame;
using rpc::detail::Kind;
using rpc::detail::Origin;

std::string any_frame() {
  const auto body = *rc::gen::oneOf(rc::gen::element<std::string>("\x80", "\x61x"),
                                    rc::gen::arbitrary<std::string>());
  const auto name = *rc::gen::element<std::string>("Sample", "T", "unknown");
  Frame frame{.kind = static_cast<Kind>(*rc::gen::inRange(1, static_cast<int>(Kind::credit) + 1)),
              .id = *rc::gen::element<std::uint64_t>(0, 1, 1, 1, 2, 3),
              .timeout_ms = *rc::gen::arbitrary<std::uint32_t>(),
              .name = name,
              .origin = *rc::gen::element(Origin::rpc, Origin::posix, Origin::piccolo),
              .code = *rc::gen::arbitrary<std::uint16_t>(),
              .credit_bytes = *rc::gen::arbitrary<std::uint32_t>()};
  if (frame.is_request() || frame.kind == Kind::reply || frame.kind == Kind::data)
    frame.body = body;
  std::string bytes;
  rpc::detail::append_frame(bytes, frame);
  return bytes;
}

// Most wrong frames end the connection, so an input has only a few.
std::vector<std::uint8_t> any_input() {
  std::string bytes(1, '\0');  // the target sends the hello
  for (int left = *rc::gen::element(1, 2, 3, 6); left > 0; --left) bytes += any_frame();
  if (*rc::gen::arbitrary<bool>())
    bytes[*rc::gen::arbitrary<std::size_t>() % bytes.size()] = *rc::gen::arbitrary<char>();
  return {bytes.begin(), bytes.end()};
}

TEST_CASE("a server and a peer survive any frames, also damaged ones") {
  rc::prop("frames", [] {
    for (int round = 0; round < 10; ++round) {
      const auto input = *rc::gen::resize(rc::kNominalSize, rc::gen::exec(any_input));
      RC_ASSERT(LLVMFuzzerTestOneInput(input.data(), input.size()) == 0);
    }
  });
}

}  // namespace
}  // namespace piccolo::service_test
