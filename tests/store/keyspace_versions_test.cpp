// What data version 2 adds to a keyspace: time, revisions, the quota, scans and events.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "keyspace/content.hpp"
#include "keyspace/revision_jump.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "property.hpp"

using namespace piccolo;
using namespace piccolo::store;

namespace {

constexpr std::int64_t some_wall_ms = 1'800'000'000'000;

// The keyspace of a member, with the events that it reports.
class MemberData final : public KeyspaceListener {
 public:
  explicit MemberData(std::uint64_t seed = 1, std::size_t tables = 4)
      : keyspace(seed, replies_bytes_max, tables, Keyspace::Upgrade::by_header) {
    keyspace.set_listener(this);
  }

  // Without the last line break.
  std::string ask(const std::string& line) {
    std::string text;
    Reply replies(text);
    keyspace.execute(line + "\r\n", replies);
    return text.substr(0, text.size() - 2);
  }
  ReplyValue value_of(const std::string& line) {
    ReplyValue value;
    REQUIRE(parse_reply(ask(line) + "\r\n", value));
    return value;
  }
  void pass(std::int64_t ms, std::int64_t wall_ms = some_wall_ms) {
    keyspace.apply({2, ms, wall_ms, quota});
  }
  // Through a snapshot, with its slices in reverse order.
  void copy_from(MemberData& other) {
    std::vector<std::string> slices;
    other.keyspace.begin_snapshot();
    for (std::string slice; other.keyspace.next_slice(slice, 40); slice.clear()) {
      slices.push_back(slice);
    }
    keyspace.clear();
    std::ranges::reverse(slices);
    for (const std::string& slice : slices) REQUIRE(keyspace.restore(slice));
  }

  void changed(std::string_view event, std::string_view key) override {
    events += std::string(event) + " " + std::string(key) + ",";
  }
  void flushed() override { events += "flushed,"; }
  void replaced() override { events.clear(); }
  void published(std::string_view, std::string_view) override {}

  Keyspace keyspace;
  std::uint64_t quota = 0;
  std::string events;
};

std::string random_write() {
  const auto key = [] { return " k" + std::to_string(*rc::gen::inRange(0, 8)); };
  const std::string first = key();
  const std::string ms = " " + std::to_string(*rc::gen::inRange(1, 30));
  const std::string second = key();
  return *rc::gen::element<std::string>(
      "SET" + first + " 1", "SET" + first + " 1 PX" + ms, "SET" + first + " 22 NX PX" + ms,
      "SET" + first + " 3 PXAT 1", "PEXPIRE" + first + ms, "PERSIST" + first, "DEL" + first,
      "INCR" + first, "RENAME" + first + second, "COPY" + first + second,
      "GETEX" + first + " PX" + ms);
}

}  // namespace

TEST_CASE("versions: a member refuses new requests until a header raises the version") {
  MemberData member;
  CHECK(member.ask("SET a 1 NX GET") == "$-1");
  for (const char* const line : {"SET a 1 EX 5", "SET a 1 IFEQ 1", "FENCE a", "SETNX b 1"}) {
    CHECK(member.ask(line).contains("needs data version 2"));
  }
  member.keyspace.begin_snapshot();
  std::string slice;
  REQUIRE(member.keyspace.next_slice(slice));
  CHECK(slice.substr(8) ==
        "\x02\x01"
        "a1");
  std::string entry;
  append_entry_header(entry, {});
  append_request(entry, {"SETNX", "b", "1"});
  member.keyspace.execute(entry);
  CHECK(member.keyspace.data_version() == newest_data_version);
  CHECK(member.ask("FENCE a") == ":1");
  CHECK(member.ask("FENCE b") == ":2");
  CHECK(member.ask("_ENTRY 2 1000 0 0").starts_with("-ERR unknown command"));
}

TEST_CASE("expiry: only the store time ends a key") {
  MemberData member;
  member.pass(5);
  member.ask("SET lock me PX 100");
  member.ask("SET dated 1 PXAT " + std::to_string(some_wall_ms + 200));
  CHECK(member.keyspace.next_expiry_ms() == 106);
  member.pass(40, 2 * some_wall_ms);
  CHECK(member.ask("PTTL lock") == ":60");
  CHECK(member.value_of("PEXPIRETIME lock").integer == some_wall_ms + 100);
  member.keyspace.set_present(500, some_wall_ms);
  CHECK(member.ask("PTTL lock") == ":1");
  member.ask("SET later 1 PX 70");  // a write ignores the present
  member.pass(60, 0);
  CHECK(member.ask("EXISTS lock later dated") == ":3");
  member.pass(1);
  CHECK(member.ask("EXISTS lock") == ":0");
  member.pass(10);
  CHECK(member.ask("KEYS *") == "*1\r\n$5\r\ndated");
  CHECK(member.events.ends_with("expired lock,expired later,"));
}

TEST_CASE("expiry: many keys vanish at once, and are freed in steps") {
  MemberData member(1, 64);
  member.pass(0);
  for (int number = 0; number < 3000; ++number) {
    member.ask("SET " + std::to_string(number) + " v PX " +
               std::to_string(1 + number * 7919 % 100));
  }
  member.ask("SET stays v PX 500");
  member.pass(101);
  CHECK(member.keyspace.expired_keys() == Keyspace::expired_per_header);
  CHECK(member.ask("DBSIZE") == ":1");
  CHECK(member.ask("KEYS *") == "*1\r\n$5\r\nstays");
  CHECK(member.ask("RANDOMKEY") == "$5\r\nstays");
  CHECK(member.keyspace.next_expiry_ms() == 501);
  MemberData other(2);
  other.copy_from(member);
  member.events.clear();
  for (MemberData* const each : {&member, &other}) {
    CHECK(each->ask("INCR 21") == ":1");  // the last deadline
    CHECK(each->ask("TTL 21") == ":-1");
    std::size_t headers = 1;
    for (; each->keyspace.has_expired_keys(); ++headers) each->pass(0);
    CHECK(headers == 3000 / Keyspace::expired_per_header);
    CHECK(each->keyspace.size() == 2);
  }
  CHECK(member.events.starts_with("expired 21,incrby 21,"));
  CHECK(member.events == other.events);
  CHECK(member.keyspace.digest() == other.keyspace.digest());
}

TEST_CASE("versions: a member that began with a snapshot stays equal to the others") {
  rc::prop("random writes", [] {
    MemberData one(1, 1);
    MemberData other(2, 8);
    one.ask("MSET k1 1 k2 2");
    one.pass(0);
    other.copy_from(one);
    for (int steps = *rc::gen::inRange(0, 60); steps > 0; --steps) {
      const std::string line = random_write();
      RC_ASSERT(one.ask(line) == other.ask(line));
      const int choice = *rc::gen::inRange(0, 10);
      if (choice == 0) other.copy_from(one);
      if (choice > 6) {
        one.pass(choice);
        other.pass(choice);
      }
      RC_ASSERT(one.keyspace.digest() == other.keyspace.digest());
      RC_ASSERT(one.keyspace.used_bytes() == other.keyspace.used_bytes());
      RC_ASSERT(one.keyspace.next_expiry_ms() == other.keyspace.next_expiry_ms());
      RC_ASSERT(one.keyspace.size() == other.value_of("KEYS *").items.size());
    }
  });
}

TEST_CASE("edits: a long value changes in place, but not in a snapshot") {
  rc::prop("random edits", [] {
    Content content(1, 1);
    std::string value(*rc::gen::element<std::size_t>(4000, 8100, 16'300), 'v');
    content.set("key", value);
    content.apply({});
    for (int step = 0; step < 10; ++step) {
      const std::uint64_t digest = content.digest();
      const bool has_snapshot = *rc::gen::arbitrary<bool>();
      if (has_snapshot) content.begin_snapshot();
      const std::size_t back = *rc::gen::element<std::size_t>(0, 20, 21, 60, 4000);
      const std::size_t offset = value.size() + 20 - back;
      const std::string part(*rc::gen::element<std::size_t>(0, 1, 40),
                             static_cast<char>('a' + step));
      content.edit("key", offset, part,
                   step % 3 == 0 ? std::nullopt : std::optional(Expiry{step, 1}));
      value.resize(std::max(value.size(), offset + part.size()));
      value.replace(offset, part.size(), part);
      RC_ASSERT(content.find("key") == value);
      if (!has_snapshot) content.begin_snapshot();
      Content copy(2, 1);
      for (std::string slice; content.next_slice(slice, 100); slice.clear())
        RC_ASSERT(copy.restore(slice));
      RC_ASSERT(copy.digest() == (has_snapshot ? digest : content.digest()));
    }
  });
  MemberData member;
  member.pass(0);
  member.ask("SETRANGE long 1100000 x");
  const std::uint64_t work = member.keyspace.work();
  member.ask("APPEND long x\r\nSETBIT long 7 1\r\nEXPIRE long 5\r\nPERSIST long");
  CHECK(member.keyspace.work() - work < 30'000);
}

TEST_CASE("versions: the digest covers deadlines, revisions and time") {
  std::set<std::uint64_t> digests;
  const std::vector<std::string> histories{"SET a 1",      "SET a 1\r\nSET a 1", "SET a 1 PX 5",
                                           "SET a 1 PX 6", "MSET a 1 b 1",       "MSET b 1 a 1"};
  for (const std::string& lines : histories) {
    MemberData member;
    member.pass(0);
    member.ask(lines);
    digests.insert(member.keyspace.digest());
    member.pass(1);
    digests.insert(member.keyspace.digest());
  }
  CHECK(digests.size() == 2 * histories.size());
}

TEST_CASE("fence: rises with each change, also across a flush and a restore") {
  MemberData member;
  member.pass(0);
  CHECK(member.ask("FENCE a") == "$-1");
  std::int64_t last = 0;
  for (const char* const lines :
       {"SET a 1", "SET a 1", "INCR a", "EXPIRE a 5", "PERSIST a", "DEL a\r\nSET a 1",
        "FLUSHALL\r\nSET a 1", "RENAME a b\r\nRENAME b a"}) {
    member.ask(lines);
    const std::int64_t fence = member.value_of("FENCE a").integer;
    CHECK(fence > last);
    last = fence;
  }
  member.ask("SET a 2 NX\r\nSET b 1\r\nGETEX a");
  CHECK(member.value_of("FENCE a").integer == last);

  MemberData old;
  old.ask("SET a 1");
  REQUIRE(old.keyspace.restore(Keyspace::revision_jump_slice(some_wall_ms)));
  member.copy_from(old);
  CHECK(member.value_of("FENCE a").integer == some_wall_ms * 1000);
  REQUIRE(member.keyspace.restore(Keyspace::revision_jump_slice(0)));  // a clock that is behind
  CHECK(member.value_of("FENCE a").integer == some_wall_ms * 1000 + (std::int64_t{1} << 32));
}

TEST_CASE("fencing numbers: an empty store begins at the clock, and a restore passes them") {
  Keyspace first;
  first.apply({.wall_ms = some_wall_ms});
  CHECK(first.revision() == some_wall_ms * 1000);
  first.execute("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n*1\r\n$8\r\nFLUSHALL\r\n");
  first.apply({.wall_ms = some_wall_ms + 9000});
  const std::uint64_t last = some_wall_ms * 1000 + 1;
  CHECK(first.revision() == last);

  std::string complaint;
  const auto restored_at = [&first, &complaint](std::int64_t wall_ms) {
    Keyspace restored;
    RevisionJump jump;
    first.begin_snapshot();
    for (std::string slice; first.next_slice(slice); slice.clear()) {
      jump.read(slice);
      REQUIRE(restored.restore(slice));
    }
    REQUIRE(restored.restore(jump.slice(wall_ms)));
    complaint = jump.complaint_about_clock(wall_ms);
    return restored.revision();
  };
  CHECK(restored_at(some_wall_ms + 10'000) == (some_wall_ms + 10'000) * 1000);
  CHECK(complaint == "");
  CHECK(restored_at(some_wall_ms + 1) == (some_wall_ms + 1) * 1000);  // a little behind the backup
  CHECK(complaint == "");
  CHECK(restored_at(some_wall_ms) == last + (std::uint64_t{1} << 32U));  // behind its numbers
  CHECK(complaint.contains("--allow-repeated-numbers"));

  first.apply({.wall_ms = some_wall_ms + 86'400'000});  // a clock that is a day ahead
  for (const std::int64_t wall_ms : {some_wall_ms + 20'000, some_wall_ms + 30'000}) {
    CHECK(restored_at(wall_ms) == static_cast<std::uint64_t>(wall_ms) * 1000);
    CHECK(complaint.contains("--allow-repeated-numbers"));
  }
}

TEST_CASE("watch: no change is missed, and others' changes rarely count") {
  Content content(1, 4);
  content.apply({});
  content.set("there", "1");
  content.set("ends", "1", Expiry{10, 10});
  for (std::size_t number = 0; number < Keyspace::expired_per_header; ++number) {
    content.set(std::to_string(number), "is freed first", Expiry{9, 9});
  }
  std::map<std::string, std::uint64_t> tokens;
  for (const char* const key : {"there", "ends", "missing", "comes and goes"}) {
    tokens[key] = content.watch(key);
  }
  const auto changed = [&] {
    std::string keys;
    for (const auto& [key, token] : tokens)
      keys += content.has_changed(key, token) ? key + "," : "";
    return keys;
  };
  CHECK(changed().empty());
  content.set("comes and goes", "1");
  content.erase("comes and goes");
  content.apply({.elapsed_ms = 11});
  CHECK(changed() == "comes and goes,ends,");
  const std::uint64_t ended = content.watch("ends");
  content.apply({});
  CHECK(changed() == "comes and goes,ends,");
  CHECK(!content.has_changed("ends", ended));
  for (int number = 0; number < 20'000; ++number) {  // they take over the tombstone
    content.set(std::to_string(number), "");
    content.erase(std::to_string(number));
  }
  CHECK(content.has_changed("comes and goes", tokens["comes and goes"]));
  CHECK(!content.has_changed("there", tokens["there"]));
  const std::uint64_t missing = content.watch("missing");
  content.erase_all();
  CHECK(content.has_changed("there", tokens["there"]));
  CHECK(!content.has_changed("missing", missing));
  content.set("missing", "1");
  content.erase_all();
  CHECK(content.has_changed("missing", missing));
}

TEST_CASE("quota: above it, only what can grow is refused") {
  MemberData member;
  member.quota = 100;
  member.pass(0);
  CHECK(member.ask("MSET a 1 b 2") == "+OK");
  CHECK(member.keyspace.used_bytes() == 100);
  CHECK(member.ask("SET c 3") == "+OK");
  for (const char* const line : {"SET a 1", "INCR a", "APPEND a 1", "COPY a d", "SETEX d 1 1"}) {
    CHECK(member.ask(line).starts_with("-OOM "));
  }
  CHECK(member.ask("GET a") == "$1\r\n1");
  CHECK(member.ask("RENAME a " + std::string(257, 'a')).starts_with("-OOM "));
  CHECK(member.ask("RENAME b longer\r\nRENAME longer b") == "+OK\r\n+OK");
  CHECK(member.ask("EXPIRE c 5") == ":1");
  CHECK(member.ask("DEL c") == ":1");
  CHECK(member.ask("SET a 2") == "+OK");
  CHECK(member.ask("SETRANGE a 16777216 x") == "-ERR string exceeds maximum allowed size (16 MiB)");
}

TEST_CASE("quota: a script that began within it is not cut in half") {
  MemberData member;
  member.quota = 1000;
  member.pass(0);
  const std::string script =
      R"x(EVAL "redis.call('SETRANGE', 'a', 2000, 'x') return redis.call('INCR', 'b')" 0)x";
  CHECK(member.ask(script) == ":1");
  CHECK(member.ask(script).starts_with("-OOM "));
  CHECK(member.ask(R"x(EVAL "redis.call('DEL', 'a') return redis.call('INCR', 'b')" 0)x") == ":2");
}

TEST_CASE("scan: a cursor is valid on every member, while keys come and go") {
  MemberData one(1, 1);
  MemberData other(2, 64);
  const auto ask_both = [&](const std::string& line) { CHECK(one.ask(line) == other.ask(line)); };
  one.pass(0);
  other.pass(0);
  for (int number = 0; number < 200; ++number)
    ask_both("SET stays" + std::to_string(number) + " v");
  std::multiset<std::string> found;
  std::string cursor = "0";
  int calls = 0;
  do {
    const std::string line = "SCAN " + cursor + " MATCH stays*";
    ask_both(line);
    const ReplyValue reply = (++calls % 2 == 0 ? one : other).value_of(line);
    cursor = reply.items.at(0).text;
    CHECK(std::stoull(cursor) < std::uint64_t{1} << 53U);
    for (const ReplyValue& key : reply.items.at(1).items) found.insert(key.text);
    ask_both("MSET a" + cursor + " v b" + cursor + " v\r\nDEL a" + cursor);
  } while (cursor != "0");
  CHECK(found.size() == 200);
  CHECK(std::set(found.begin(), found.end()).size() == 200);
  CHECK(calls <= 23);
  CHECK(one.ask("SCAN 4503599627370496") == "-ERR invalid cursor");
}

TEST_CASE("events: have the names of Redis") {
  MemberData member;
  member.pass(0);
  member.ask(
      "SETEX a 5 1\r\nDECR a\r\nPERSIST a\r\nRENAME a b\r\nCOPY b c\r\nAPPEND c 1\r\nSET c 1 NX\r\n"
      "EXPIRE c 0\r\nDEL c b\r\nSET d 1 PXAT 1\r\nFLUSHALL");
  CHECK(member.events ==
        "set a,expire a,incrby a,persist a,rename_from a,rename_to b,copy_to c,append c,del c,"
        "del b,set d,expire d,expired d,flushed,");
}

TEST_CASE("scripts: the cache is in snapshots and digests, and survives a flush") {
  Content content(1, 4);
  content.apply({});
  const std::uint64_t before = content.digest();
  content.set_script("name", "return 1");
  CHECK(content.digest() != before);
  content.erase_all();
  Content copy(2, 4);
  content.begin_snapshot();
  for (std::string slice; content.next_slice(slice, 10); slice.clear())
    REQUIRE(copy.restore(slice));
  CHECK(copy.scripts() == Content::Scripts{{"name", "return 1"}});
  CHECK(copy.digest() == content.digest());
}
