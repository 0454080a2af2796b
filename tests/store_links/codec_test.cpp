#include "links/codec.hpp"

#include "property.hpp"

namespace piccolo::test {
namespace {

using consensus::link::decode;
using consensus::link::encode;
using consensus::link::Introduction;
using consensus::link::Numbered;
using store::ForwardedRequest;
using store::ForwardResult;
using store::Hello;
using store::ProtocolVersions;
using store::SnapshotSlice;

template <class... Message>
std::string encoded(const Message&... message) {
  std::string text;
  encode(text, message...);
  return text;
}

raft::Position any_position() {
  return {*rc::gen::arbitrary<raft::Index>(), *rc::gen::arbitrary<raft::Term>()};
}

std::vector<raft::Entry> any_entries() {
  std::vector<raft::Entry> entries(*rc::gen::inRange<std::size_t>(0, 5));
  for (raft::Entry& entry : entries) {
    entry.term = *rc::gen::arbitrary<raft::Term>();
    entry.kind = static_cast<raft::Entry::Kind>(*rc::gen::inRange(0, 3));
    entry.data = std::make_shared<const std::string>(*rc::gen::arbitrary<std::string>());
  }
  return entries;
}

raft::Configuration any_configuration() {
  raft::Configuration configuration;
  for (raft::ServerId id = 1; id <= *rc::gen::inRange<raft::ServerId>(0, 5); ++id) {
    configuration.servers.push_back(
        {id, "n" + std::to_string(id) + ":7000", *rc::gen::arbitrary<bool>()});
  }
  return configuration;
}

// One of each kind in turn, with any content.
raft::Message any_message() {
  const auto flag = [] { return *rc::gen::arbitrary<bool>(); };
  const auto number = [] { return *rc::gen::arbitrary<std::uint64_t>(); };
  raft::Message message;
  message.from = number();
  message.to = number();
  message.term = number();
  switch (*rc::gen::inRange(0, 7)) {
    case 0:
      message.body = raft::RequestVote{any_position(), flag(), flag()};
      break;
    case 1:
      message.body = raft::RequestVoteReply{flag(), flag()};
      break;
    case 2:
      message.body = raft::AppendEntries{any_position(), any_entries(), number(), number()};
      break;
    case 3:
      message.body = raft::AppendEntriesReply{flag(), number(), number(), any_position(), number()};
      break;
    case 4:
      message.body = raft::InstallSnapshot{{any_position(), any_configuration()}};
      break;
    case 5:
      message.body = raft::InstallSnapshotReply{number()};
      break;
    default:
      message.body = raft::TimeoutNow();
      break;
  }
  return message;
}

SnapshotSlice any_slice() {
  SnapshotSlice slice;
  slice.last_included = any_position();
  slice.offset = *rc::gen::arbitrary<std::uint64_t>();
  slice.data = *rc::gen::arbitrary<std::string>();
  return slice;
}

// Reads any bytes as each kind of message. What is accepted has exactly one encoding.
void check_any_bytes(const std::string& bytes) {
  if (const auto read = decode<raft::Message>(bytes)) RC_ASSERT(encoded(*read) == bytes);
  if (const auto read = decode<Numbered<SnapshotSlice>>(bytes)) {
    RC_ASSERT(encoded(*read, read->message.data) == bytes);
  }
  if (const auto read = decode<Numbered<ForwardedRequest>>(bytes)) {
    RC_ASSERT(encoded(*read, read->message.requests) == bytes);
  }
  if (const auto read = decode<Numbered<ForwardResult>>(bytes)) RC_ASSERT(encoded(*read) == bytes);
  if (const auto read = decode<Introduction>(bytes)) {
    RC_ASSERT(read->versions.oldest <= read->versions.newest);
  }
}

TEST_CASE("codec: every message of Raft is the same after encoding and decoding") {
  // The format of each field is checked below with known bytes, so a mistake cannot cancel itself.
  rc::prop("messages", [] {
    const raft::Message message = any_message();
    const auto read = decode<raft::Message>(encoded(message));
    RC_ASSERT(read.has_value());
    RC_ASSERT(read->from == message.from);
    RC_ASSERT(read->to == message.to);
    RC_ASSERT(read->term == message.term);
    RC_ASSERT(read->body.index() == message.body.index());
    if (const auto* sent = std::get_if<raft::AppendEntries>(&message.body)) {
      const auto& got = std::get<raft::AppendEntries>(read->body);
      RC_ASSERT(got.prev_log == sent->prev_log);
      RC_ASSERT(got.leader_commit == sent->leader_commit);
      RC_ASSERT(got.round == sent->round);
      RC_ASSERT(got.entries.size() == sent->entries.size());
      for (std::size_t i = 0; i < got.entries.size(); ++i) {
        RC_ASSERT(got.entries[i].term == sent->entries[i].term);
        RC_ASSERT(got.entries[i].kind == sent->entries[i].kind);
        RC_ASSERT(*got.entries[i].data == *sent->entries[i].data);
      }
    }
    if (const auto* sent = std::get_if<raft::InstallSnapshot>(&message.body)) {
      RC_ASSERT(std::get<raft::InstallSnapshot>(read->body).snapshot == sent->snapshot);
    }
    RC_ASSERT(encoded(*read) == encoded(message));
  });
}

TEST_CASE("codec: the other messages are the same after encoding and decoding") {
  rc::prop("parts of snapshots", [] {
    const SnapshotSlice slice = any_slice();
    const auto read = decode<Numbered<SnapshotSlice>>(encoded(Numbered(7, slice), slice.data));
    RC_ASSERT(read.has_value());
    RC_ASSERT(read->number == 7U);
    RC_ASSERT(read->message == slice);
  });
  rc::prop("requests and replies", [](const std::string& text, bool writes, std::uint64_t work) {
    ForwardedRequest request;
    request.writes = writes;
    request.count = 3;
    request.resp_version = 3;
    request.requests = text;
    const auto read = decode<Numbered<ForwardedRequest>>(encoded(Numbered(8, request), text));
    RC_ASSERT(read.has_value());
    RC_ASSERT(read->message == request);
    ForwardResult result(ForwardResult::Outcome::answered, text);
    result.work = work;
    const auto answer = decode<Numbered<ForwardResult>>(encoded(Numbered(9, result)));
    RC_ASSERT(answer.has_value());
    RC_ASSERT(answer->number == 9U);
    RC_ASSERT(answer->message.outcome == result.outcome);
    RC_ASSERT(answer->message.replies == text);
    RC_ASSERT(answer->message.work == work);
  });
}

TEST_CASE("codec: an introduction can be read by all versions") {
  Hello hello;
  hello.cluster = 0x0102;
  hello.server = 3;
  hello.fresh = false;
  hello.client_address = "n1:6379";
  using std::string_literals::operator""s;
  const std::string old =
      "piccolo\0\x01\0\x01\0\x02\x01\0\0\0\0\0\0\x03\0\0\0\0\0\0\0\0\x07\0\0\0n1:6379"s;
  CHECK(encoded(Introduction(hello, {1, 1})) == old);
  CHECK(decode<Introduction>(old)->hello == hello);
  hello.instance = 9;
  hello.configured_at = 4;
  hello.members = {5};
  const std::string second = encoded(Introduction(hello, {1, 2}));
  CHECK(second.substr(old.size()) ==
        "\x09\0\0\0\0\0\0\0\x04\0\0\0\0\0\0\0\x01\0\0\0\x05\0\0\0\0\0\0\0"s);
  CHECK(decode<Introduction>(second)->hello == hello);
  hello.data_version = hello.health.used_version = 2;
  hello.health.quota_bytes = 1000;
  hello.health.can_write = false;
  hello.health.leads = 6;
  hello.health.applied = {7, 6};
  hello.health.digest = 8;
  hello.health.same_data = {5};
  hello.health.is_outvoted = true;
  const std::string third = encoded(Introduction(hello, {1, 3}));
  CHECK(decode<Introduction>(third)->hello == hello);
  hello.health.contention = store::Contention::high;
  const std::string fourth = encoded(Introduction(hello, {1, 4}));
  CHECK(fourth.substr(old.size()) == third.substr(old.size()) + "\x02");
  hello.health.is_behind = true;
  hello.announced = {"h", 1, 2};
  hello.request_bytes = 3;
  const std::string sixth = encoded(Introduction(hello, {1, 6}));
  CHECK(sixth.substr(fourth.size()) == "\x01\x01\0\0\0h\x01\0\x02\0\x03\0\0\0\0\0\0\0"s);
  Introduction eighth(hello, {1, 8});
  eighth.clock = Duration(4);
  CHECK(encoded(eighth).substr(sixth.size()) == "\x04\0\0\0\0\0\0\0"s);
  const std::string bytes = encoded(Introduction(hello));
  CHECK(decode<Introduction>(bytes)->hello == hello);
  // A later version adds something.
  CHECK(decode<Introduction>(bytes + "more")->hello == hello);
  // One that is too new has another content.
  const auto later = decode<Introduction>("piccolo\0\x0a\0\x0b\0???"s);
  REQUIRE(later);
  CHECK(later->versions == ProtocolVersions{10, 11});
  CHECK_FALSE(later->versions.overlap(ProtocolVersions()));

  CHECK_FALSE(decode<Introduction>("*1\r\n$4\r\nPING\r\n"));
  CHECK_FALSE(decode<Introduction>(bytes.substr(0, bytes.size() - 1)));
  hello.client_address.assign(301, 'x');
  CHECK_FALSE(decode<Introduction>(encoded(Introduction(hello))));
  hello.client_address.clear();
  hello.server = 0;
  CHECK_FALSE(decode<Introduction>(encoded(Introduction(hello))));
}

TEST_CASE("a member that holds the versions looks old to members before protocol 9") {
  Hello hello;
  hello.server = 1;
  hello.format = hello.health.used_format = 2;
  hello.health.is_copy = true;
  hello.health.founding_hosts = 3;
  hello.health.applied = {7, 1};
  hello.health.digest = 8;
  hello.hosts = 11;
  hello.first_host = 12;
  hello.data_version = 3;
  hello.held_version = 2;
  Introduction newest(hello);
  newest.wall_clock = Duration(5);
  std::string bytes = encoded(newest);
  CHECK(decode<Introduction>(bytes)->hello == hello);
  CHECK(decode<Introduction>(bytes)->wall_clock == Duration(5));
  bytes[10] = 8;  // the newest version, so the decoder stops where that of version 8 does
  CHECK(decode<Introduction>(bytes)->hello.data_version == 2);
  CHECK(decode<Introduction>(bytes)->hello.health.applied.index == 0);
}

TEST_CASE("codec: any bytes are refused, or have one meaning") {
  rc::prop("random bytes", [](const std::string& bytes) { check_any_bytes(bytes); });
  rc::prop("damaged messages", [] {
    std::string bytes =
        *rc::gen::arbitrary<bool>()
            ? encoded(any_message())
            : encoded(Numbered(*rc::gen::arbitrary<std::uint64_t>(), any_slice()), "abc");
    for (int times = *rc::gen::inRange(1, 4); times > 0 && !bytes.empty(); --times) {
      const std::size_t at = *rc::gen::inRange<std::size_t>(0, bytes.size());
      switch (*rc::gen::inRange(0, 3)) {
        case 0:
          bytes[at] = *rc::gen::arbitrary<char>();
          break;
        case 1:
          bytes.erase(at, *rc::gen::inRange<std::size_t>(1, 9));
          break;
        default:
          bytes.insert(at, *rc::gen::arbitrary<std::string>());
          break;
      }
    }
    check_any_bytes(bytes);
  });
}

TEST_CASE("codec: a number of entries that are not there takes no memory") {
  raft::Message message;
  message.body = raft::AppendEntries();
  std::string bytes = encoded(message);
  bytes.replace(bytes.size() - 4, 4, "\xff\xff\xff\xff");
  // Room for all of them would be more than 100 GB.
  CHECK_FALSE(decode<raft::Message>(bytes));
}

}  // namespace
}  // namespace piccolo::test
