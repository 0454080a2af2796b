// The bytes of messages and frames: docs/reference/rpc-protocol.md.

#include "piccolo/rpc/codec.hpp"

#include <expected>
#include <memory>
#include <queue>
#include <stack>

#include "piccolo/rpc/detail/cbor_text.hpp"
#include "piccolo/rpc/detail/wire.hpp"
#include "property.hpp"
#include "sample_message.hpp"

namespace piccolo::service_test::codec {

using namespace std::string_literals;
using rpc::Codec;
namespace wire = rpc::detail;

template <class T>
std::string hex_of(const T& value) {
  std::string text;
  for (const char each : Codec<T>::encode(value))
    text += fmt::format("{:02x}", static_cast<unsigned char>(each));
  return text;
}

TEST_CASE("values have the bytes of CBOR") {
  CHECK(hex_of(23) == "17");
  CHECK(hex_of(24) == "1818");
  CHECK(hex_of(1'000'000) == "1a000f4240");
  CHECK(hex_of(UINT64_MAX) == "1bffffffffffffffff");
  CHECK(hex_of(-1000) == "3903e7");
  CHECK(hex_of(INT64_MIN) == "3b7fffffffffffffff");
  CHECK(hex_of(1.1) == "fb3ff199999999999a");
  CHECK(hex_of(0.0) == "fb0000000000000000");
  CHECK(hex_of(std::tuple(true, "ab"s, std::optional<int>())) == "83f542616280");
  CHECK(hex_of(std::map<int, int>{{1, 2}, {3, 4}}) == "a201020304");
  CHECK(hex_of(std::variant<int, std::monostate>(std::monostate())) == "8201f6");
}

TEST_CASE("a decoder takes more or fewer fields, but no other types") {
  using Short = std::tuple<int>;
  using Long = std::tuple<int, std::vector<std::string>>;
  CHECK(Codec<Short>::decode(Codec<Long>::encode({1, {"a", "b"}})) == Short(1));
  CHECK(Codec<Long>::decode(Codec<Short>::encode({1})) == Long(1, {}));
  CHECK(Codec<std::int8_t>::decode(Codec<int>::encode(-128)) == -128);
  CHECK(!Codec<std::int8_t>::decode(Codec<int>::encode(-129)));
  CHECK(!Codec<std::int8_t>::decode(Codec<int>::encode(128)));
  CHECK(!Codec<unsigned>::decode(Codec<int>::encode(-1)));
  CHECK(!Codec<std::string>::decode(Codec<int>::encode(0)));
  CHECK(!Codec<int>::decode("\1\1"));
  CHECK(!Codec<std::vector<int>>::decode("\x9b\xff\xff\xff\xff\xff\xff\xff\xff"));
  CHECK(Codec<Tree>::decode(std::string(99, '\x81') + "\x80").has_value());
  CHECK(!Codec<Tree>::decode(std::string(999'999, '\x81') + "\x80"));
}

TEST_CASE("the codec writes exactly the depths that it reads") {
  using Nested = std::optional<Tree>;
  const std::string deepest = std::string(100, '\x81') + "\x80";
  const Nested value = Codec<Nested>::decode(deepest).value();
  CHECK(Codec<Nested>::encode(value) == deepest);
  CHECK(!Codec<std::tuple<Nested>>::decode("\x81" + deepest));
  CHECK_THROWS_AS(Codec<std::tuple<Nested>>::encode({value}), std::invalid_argument);
}

TEST_CASE("an expected has the bytes of a variant of its value and its error") {
  using Outcome = std::expected<int, std::string>;
  using Done = std::expected<void, int>;
  CHECK(hex_of(Outcome(7)) == "820007");
  CHECK(hex_of(Outcome(std::unexpect, "a")) == "82014161");
  CHECK(hex_of(Done()) == "8200f6");
  for (const Outcome& each : {Outcome(7), Outcome(std::unexpect, "a")})
    CHECK((Codec<Outcome>::decode(Codec<Outcome>::encode(each)).value() == each));
  CHECK(Codec<Done>::decode("\x82\0\xf6"s).value().has_value());
  CHECK(Codec<Done>::decode(Codec<Done>::encode(std::unexpected(3))).value().error() == 3);
  for (const std::string& bad : {"\x80"s, "\x81\0"s, "\x82\0"s, "\x82\2\7"s, "\x82\1\7"s,
                                 "\x82\0\x41x"s, "\x83\0\7\7"s, "\7"s})
    CHECK(!Codec<Outcome>::decode(bad).has_value());
  CHECK(!Codec<Done>::decode("\x82\0\7"s).has_value());
}

struct Linked {
  std::unique_ptr<Linked> next;
  auto fields() { return std::tie(next); }
};

TEST_CASE("a unique_ptr has the bytes of an optional, and counts as a level") {
  using Boxed = std::unique_ptr<int>;
  CHECK(hex_of(Boxed()) == "80");
  CHECK(hex_of(std::make_unique<int>(7)) == "8107");
  CHECK(Codec<Boxed>::decode("\x80").value() == nullptr);
  CHECK(*Codec<Boxed>::decode("\x81\7").value() == 7);
  for (const char* const bad : {"\x81", "\x82\7\7", "\x81\x41x", "\7"})
    CHECK(!Codec<Boxed>::decode(bad).has_value());
  const std::string chain = std::string(21, '\x81') + "\x80";
  CHECK(Codec<Linked>::encode(Codec<Linked>::decode(chain).value()) == chain);
  CHECK(!Codec<Linked>::decode(std::string(999'999, '\x81') + "\x80").has_value());
}

TEST_CASE("queues and stacks have the bytes of their containers") {
  const std::deque<int> items{1, 2, 3};
  CHECK(hex_of(std::queue<int>(items)) == "83010203");
  CHECK(hex_of(std::stack<int>(items)) == "83010203");
  CHECK(Codec<std::queue<int>>::decode("\x83\1\2\3").value() == std::queue<int>(items));
  CHECK(Codec<std::stack<int>>::decode("\x83\1\2\3").value() == std::stack<int>(items));
  for (const char* const bad : {"\x82\1", "\x82\1\x41x", "\1", "\x9a\xff\xff\xff\xff"}) {
    CHECK(!Codec<std::queue<int>>::decode(bad).has_value());
    CHECK(!Codec<std::stack<int>>::decode(bad).has_value());
    CHECK(!Codec<std::priority_queue<int>>::decode(bad).has_value());
  }
}

TEST_CASE("a priority queue keeps the order of equal items, and repairs one that is no heap") {
  struct ByTens {
    bool operator()(int left, int right) const { return left / 10 < right / 10; }
  };
  using Heap = std::priority_queue<int, std::vector<int>, ByTens>;
  rc::prop("heaps", [](const std::vector<std::uint8_t>& numbers) {
    const std::vector<int> items(numbers.begin(), numbers.end());
    Heap heap(items.begin(), items.end());
    Heap copy = Codec<Heap>::decode(Codec<Heap>::encode(heap)).value();
    Heap repaired = Codec<Heap>::decode(Codec<std::vector<int>>::encode(items)).value();
    RC_ASSERT(Codec<Heap>::encode(copy) == Codec<Heap>::encode(heap));
    RC_ASSERT(repaired.size() == heap.size());
    for (; !heap.empty(); heap.pop(), copy.pop(), repaired.pop()) {
      RC_ASSERT(copy.top() == heap.top());
      RC_ASSERT(repaired.top() / 10 == heap.top() / 10);
    }
  });
}

TEST_CASE("any message survives its encoding, and any bytes its decoding") {
  rc::prop("messages", [](std::int64_t number, const std::string& text,
                          const std::vector<bool>& flags, const std::set<std::uint64_t>& members,
                          std::int8_t small, std::size_t place) {
    Sample sample{number,
                  text,
                  flags,
                  {{text, small}, {"none", {}}},
                  members,
                  static_cast<char>(small),
                  {Sample::Colour::blue},
                  std::chrono::milliseconds(number),
                  {std::byte{1}},
                  0.5F};
    if (small % 2 == 0) sample.choice = Tree{{Tree(), Tree{{Tree()}}}};
    std::string bytes = Codec<Sample>::encode(sample);
    RC_ASSERT(Codec<Sample>::decode(bytes).value() == sample);
    RC_ASSERT(!Codec<Sample>::decode(std::string_view(bytes).substr(0, place % bytes.size()))
                   .has_value());
    bytes[place % bytes.size()] = static_cast<char>(small);
    const bool has_text = wire::cbor_text(bytes, [](std::string_view) { return ""; }).has_value();
    RC_ASSERT(has_text || !Codec<Sample>::decode(bytes).has_value());
  });
}

TEST_CASE("frames have the bytes of the protocol's page") {
  std::string bytes;
  wire::append_hello(bytes, {1, 10'000, 1U << 20U, 128});
  CHECK(bytes == "\0\0\0\x18piccolo-rpc\1\0\0\x27\x10\0\x10\0\0\0\0\0\x80"s);
  bytes.clear();
  wire::append_frame(bytes, {wire::Kind::request, 1, 2000, "Put",
                             Codec<std::tuple<std::string, int>>::encode({"k", 7})});
  CHECK(bytes == "\0\0\0\x15\1\0\0\0\0\0\0\0\1\0\0\x07\xd0\3Put\x82\x41k\7"s);
  bytes.clear();
  wire::append_frame(bytes, {.kind = wire::Kind::data, .id = 2, .body = "\0\0\0\1\7"s});
  wire::append_frame(bytes, {.kind = wire::Kind::credit, .id = 2, .credit_bytes = 256});
  CHECK(bytes == "\0\0\0\x0e\x08\0\0\0\0\0\0\0\2\0\0\0\1\7\0\0\0\x0d\x0a\0\0\0\0\0\0\0\2\0\0\1\0"s);

  rc::prop(
      "any hello and any frame of a stream survive their encoding",
      [](std::uint8_t features, std::uint64_t id, std::uint32_t number, const std::string& body) {
        const wire::Hello hello{1, number, number, number, features};
        std::string encoded;
        wire::append_hello(encoded, hello);
        RC_ASSERT(wire::parse_hello(std::string_view(encoded).substr(4)).value() == hello);
        const std::vector<wire::Frame> frames{
            {wire::Kind::open, id, number, "Tail", body},
            {.kind = wire::Kind::data, .id = id, .body = body},
            {wire::Kind::end, id},
            {.kind = wire::Kind::credit, .id = id, .credit_bytes = number}};
        for (const wire::Frame& each : frames) {
          encoded.clear();
          wire::append_frame(encoded, each);
          RC_ASSERT(wire::parse_frame(std::string_view(encoded).substr(4)).value() == each);
        }
      });
  rc::prop("a frame that parses has exactly these bytes",
           [](std::uint8_t kind, std::uint64_t id, std::uint8_t size, const std::string& rest) {
             std::string frame(1, static_cast<char>(kind % 12));
             if (size % 4 > 0) wire::put_big_endian(frame, id, 8);
             if (size % 4 > 1) frame += size % 4 == 2 ? "\1\0\2"s : "\0\0\0\1\1"s + rest;
             const auto parsed = wire::parse_frame(frame);
             if (!parsed) return;
             std::string again;
             wire::append_frame(again, *parsed);
             RC_ASSERT(again.substr(4) == frame);
             RC_ASSERT(wire::big_endian(again.substr(0, 4)) == frame.size());
           });
}

}  // namespace piccolo::service_test::codec
