#include "targets.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <utility>

#include "links/codec.hpp"
#include "links/frame.hpp"
#include "piccolo/node/store/entry_header.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/resp.hpp"
#include "replica/entry_check.hpp"

namespace piccolo::test::fuzz {
namespace {

using namespace store;
namespace link = consensus::link;
using link::Numbered;
using Status = RequestParser::Status;
using Words = std::initializer_list<std::string_view>;

// A copy of exactly this size, so that the sanitizer sees a read past its end.
class Exact {
 public:
  explicit Exact(std::string_view bytes) : bytes_(bytes.begin(), bytes.end()) {}
  std::string_view view() const noexcept { return {bytes_.data(), bytes_.size()}; }

 private:
  std::vector<char> bytes_;
};

std::string requests_of(std::initializer_list<Words> requests) {
  std::string text;
  for (const Words& words : requests) append_request(text, words);
  return text;
}

// ---- RESP ----

std::vector<std::string> arguments_of(const RequestParser& request) {
  std::vector<std::string> all;
  all.reserve(request.size());
  for (std::size_t at = 0; at < request.size(); ++at) all.emplace_back(request[at]);
  return all;
}

bool parse_request(std::string_view bytes) {
  const RequestLimits limits{1024, 16};
  RequestParser whole;
  const Status status = whole.parse(bytes, limits);
  expect(status != Status::invalid || !whole.error().empty(), "a refusal without a reason");
  RequestParser pieces;
  for (std::size_t size = 0;; size = std::min(bytes.size(), size + 1 + size / 16)) {
    const Exact prefix(bytes.substr(0, size));
    const Status so_far = pieces.parse(prefix.view(), limits);
    if (so_far == Status::incomplete && size < bytes.size()) continue;
    expect(so_far == status, "the verdict depends on how the bytes arrive");
    if (status != Status::complete) return false;
    expect(pieces.length() == whole.length() && arguments_of(pieces) == arguments_of(whole),
           "the request depends on how the bytes arrive");
    break;
  }
  expect(whole.length() > 0 && whole.length() <= bytes.size(), "a length outside of the bytes");
  if (whole.size() == 0) return true;
  RequestParser logged;
  expect(logged.parse(whole.encoded(), RequestLimits()) == Status::complete &&
             !logged.is_inline() && arguments_of(logged) == arguments_of(whole),
         "the log would get another request");
  return true;
}

Samples request_samples() {
  return {requests_of({{"SET", "key", "a\r\nvalue"}, {"GET", ""}}), "*0\r\n", "PING\n",
          "SET \"a \\x41\\n\" 'b\\'c'\r\n"};
}

bool parse_one_reply(std::string_view bytes) {
  ReplyValue value;
  const Result<std::size_t> length = parse_reply(bytes, value);
  if (!length || *length == 0) return false;
  expect(*length <= bytes.size(), "a length outside of the bytes");
  expect(parse_reply(Exact(bytes.substr(0, *length)).view(), value) == length,
         "a reply depends on what follows it");
  for (const std::size_t size : {*length / 2, *length - 1}) {
    expect(parse_reply(Exact(bytes.substr(0, size)).view(), value) == std::size_t{0},
           "a part of a reply is not incomplete");
  }
  return true;
}

Samples reply_samples() {
  Samples samples{"+OK\r\n", "-ERR no\r\n"};
  for (const int protocol : {2, 3}) {
    Reply reply(samples.emplace_back(), protocol);
    reply.array(3);
    reply.integer(-12);
    reply.null();
    reply.map(1);
    reply.bulk("a\r\n");
    reply.text("words");
  }
  return samples;
}

// ---- between members ----

template <class T>
std::string encoded(const T& message) {
  std::string bytes;
  if constexpr (std::is_same_v<T, Numbered<SnapshotSlice>>) {
    link::encode(bytes, message, message.message.data);
  } else if constexpr (std::is_same_v<T, Numbered<ForwardedRequest>>) {
    link::encode(bytes, message, message.message.requests);
  } else {
    link::encode(bytes, message);
  }
  return bytes;
}

template <class T>
bool decode_as(std::string_view bytes) {
  const std::optional<T> message = link::decode<T>(bytes);
  if (!message) return false;
  if constexpr (std::is_same_v<T, link::Introduction>) {
    if (!ProtocolVersions().overlap(message->versions)) return true;  // the rest was not read
  }
  const std::string again = encoded(*message);
  const std::optional<T> copy = link::decode<T>(again);
  expect(copy && encoded(*copy) == again, "a message changes when it is sent again");
  return true;
}

bool decode_message(std::string_view bytes) {
  const std::array is_valid{decode_as<link::Introduction>(bytes), decode_as<raft::Message>(bytes),
                            decode_as<Numbered<SnapshotSlice>>(bytes),
                            decode_as<Numbered<ForwardedRequest>>(bytes),
                            decode_as<Numbered<ForwardResult>>(bytes)};
  return std::ranges::count(is_valid, true) > 0;
}

raft::Configuration two_members() { return {{{1, "10.0.0.1:19919", true}, {2, "n2:1", false}}}; }

Samples message_samples() {
  Hello hello;
  hello.server = 1;
  hello.client_address = "10.0.0.1:6379";
  hello.configured_at = 3;
  hello.members = hello.health.same_data = {1, 2};
  ForwardedRequest request;
  request.count = 1;
  request.requests = requests_of({{"GET", "a"}});
  SnapshotSlice slice;
  slice.last_included = {5, 2};
  slice.data = "data";
  Samples samples{encoded(link::Introduction(hello)), encoded(link::Introduction(hello, {1, 1})),
                  encoded(Numbered(1, request)), encoded(Numbered(2, slice)),
                  encoded(Numbered(3, ForwardResult(ForwardResult::Outcome::answered, "+OK\r\n")))};
  const auto add = [&samples](auto content) {
    samples.push_back(encoded(raft::Message{1, 2, 3, std::move(content)}));
  };
  const auto members = std::make_shared<const std::string>(to_text(two_members()));
  add(raft::RequestVote{{5, 2}, true, false});
  add(raft::RequestVoteReply{false, true});
  add(raft::AppendEntries{{5, 2}, {{3, raft::Entry::Kind::configuration, members}}, 4, 1});
  add(raft::AppendEntriesReply{false, 0, 5, {4, 1}, 1});
  add(raft::InstallSnapshot{{{5, 2}, two_members()}});
  add(raft::InstallSnapshotReply{5});
  add(raft::TimeoutNow());
  return samples;
}

// The contents of the frames, and "damaged" after a refusal.
std::vector<std::string> frames_of(std::string_view bytes, std::size_t piece) {
  std::vector<std::string> contents;
  link::FrameReader reader;
  while (!bytes.empty()) {
    const std::span<std::byte> room = reader.room();
    const std::size_t size = std::min({piece, room.size(), bytes.size()});
    std::memcpy(room.data(), bytes.data(), size);
    reader.received(size);
    bytes.remove_prefix(size);
    for (auto next = reader.next(256); !next || *next; next = reader.next(256)) {
      contents.emplace_back(next ? (*next)->content : "damaged");
      if (!next) return contents;
      expect(contents.back().size() <= 256, "a frame above the limit");
    }
  }
  return contents;
}

bool read_frames(std::string_view bytes) {
  const std::vector<std::string> contents = frames_of(bytes, bytes.size());
  expect(contents == frames_of(bytes, 7), "the frames depend on how the bytes arrive");
  return !contents.empty() && contents.back() != "damaged";
}

Samples frame_samples() {
  std::string bytes;
  for (const char* const content : {"first", "", "the third one"}) {
    link::append_frame(bytes, link::FrameKind::raft, 256,
                       [content](std::string& to) { to += content; });
  }
  return {bytes};
}

// ---- entries and snapshots ----

Keyspace small_keyspace(std::uint64_t seed) { return Keyspace(seed, replies_bytes_min, 2); }

Samples slices_of(Keyspace& keyspace) {
  Samples slices;
  keyspace.begin_snapshot();
  for (std::string slice; keyspace.next_slice(slice); slice.clear()) slices.push_back(slice);
  return slices;
}

void expect_restorable(Keyspace& keyspace) {
  Keyspace copy = small_keyspace(3);
  for (const std::string& slice : slices_of(keyspace)) {
    expect(copy.restore(slice).has_value(), "its own snapshot is refused");
  }
  expect(copy.digest() == keyspace.digest(), "its snapshot has other data");
}

Samples command_entries() {
  std::string header;
  append_entry_header(header, {2, 100, 1'767'225'600'000, 1 << 20});
  std::string newest;
  append_entry_header(newest, {newest_data_version, 100, 1'767'225'600'000, 1 << 20});
  return {
      header + requests_of({{"SET", "a", "1", "PX", "150"},
                            {"SET", "b", "two"},
                            {"MSET", "c", "3", "d", ""},
                            {"DEL", "d"},
                            {"EVAL", "return redis.call('incr', KEYS[1])", "1", "c"}}),
      header + requests_of({{"EXPIREAT", "b", "1767225700", "NX"},
                            {"SETRANGE", "b", "10", "x"},
                            {"INCRBYFLOAT", "c", "1.5e3"},
                            {"RENAME", "a", "e"}}),
      header + requests_of({{"_EXEC", "1", "a", "1", requests_of({{"INCR", "c"}, {"GET", "b"}})},
                            {"_EXEC", "0", requests_of({{"APPEND", "b", "x"}, {"TTL", "a"}})}}),
      newest + requests_of({{"HSET", "h", "f", "1", "g", "2"},
                            {"ZADD", "z", "GT", "1.5", "m", "-inf", "n"},
                            {"ZUNIONSTORE", "y", "2", "z", "z", "WEIGHTS", "1", "2"},
                            {"ZREMRANGEBYSCORE", "z", "(1", "2"}}),
      newest +
          requests_of(
              {{"_EFFECTS", ":1\r\n",
                requests_of({{"HINCRBY", "h", "f", "1"}, {"PEXPIRE", "h", "9"}, {"_SCRIPT"}})}}),
      header,
      requests_of({{"SET", "a", "1", "NX"}, {"INCRBY", "a", "7"}})};
}

bool apply_entry(std::string_view bytes) {
  if (const auto members = raft::configuration_from(bytes)) {
    expect(raft::configuration_from(to_text(*members)) == members, "the members change");
    return true;
  }
  if (!unknown_in_command_entry(bytes, newest_data_version).empty()) return false;
  Keyspace leader = small_keyspace(1);
  Keyspace follower = small_keyspace(2);
  const std::string before = command_entries().front();
  std::string text;
  Reply replies(text);
  for (const std::string_view entry : {std::string_view(before), bytes}) {
    leader.execute(entry, replies);
    follower.execute(entry);
  }
  expect(leader.digest() == follower.digest(), "the members have different data");
  expect_restorable(leader);
  return true;
}

Samples entry_samples() {
  Samples samples = command_entries();
  samples.push_back(to_text(two_members()));
  return samples;
}

bool restore_slice(std::string_view bytes) {
  Keyspace keyspace = small_keyspace(1);
  if (!keyspace.restore(bytes)) return false;
  expect_restorable(keyspace);
  for (const std::string& entry : command_entries()) keyspace.execute(entry);
  return true;
}

}  // namespace

Samples snapshot_slices() {
  Samples slices;
  for (const std::string& entry : {command_entries().back(), command_entries().front()}) {
    Keyspace keyspace = small_keyspace(1);
    keyspace.execute(entry);
    for (std::string& slice : slices_of(keyspace)) slices.push_back(std::move(slice));
  }
  return slices;
}

std::span<const Target> targets() {
  static constexpr std::array all{Target{"requests", parse_request, request_samples},
                                  Target{"replies", parse_one_reply, reply_samples},
                                  Target{"messages", decode_message, message_samples},
                                  Target{"frames", read_frames, frame_samples},
                                  Target{"entries", apply_entry, entry_samples},
                                  Target{"snapshots", restore_slice, snapshot_slices},
                                  Target{"files", open_files, file_samples}};
  return all;
}

}  // namespace piccolo::test::fuzz
