// Short requests that cause much work. Every member would stand still for them, and again whenever
// it replays its log.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "catch.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/entry_header.hpp"
#include "piccolo/node/store/keyspace.hpp"

namespace entry_work_test {

using namespace piccolo::store;

std::string request_of(std::initializer_list<std::string_view> words) {
  std::string request;
  append_request(request, words);
  return request;
}

std::string transaction_of(const std::string& requests) {
  return request_of({"_EXEC", "0", requests});
}

std::string repeated(const std::string& text, int times) {
  std::string all;
  for (; times > 0; --times) all += text;
  return all;
}

// A leader, which answers each request to another client, and a follower, which answers none.
struct TwoMembers {
  // Returns the beginning of each reply.
  std::vector<std::string> apply(const std::vector<std::string>& requests) {
    std::string entry;
    append_entry_header(entry, header);
    leader.execute(entry);
    std::vector<std::string> beginnings;
    for (const std::string& request : requests) {
      entry += request;
      text.clear();
      Reply replies(text);
      leader.execute(request, replies);
      beginnings.push_back(text.substr(0, 5));
    }
    follower.execute(entry);
    REQUIRE(leader.digest() == follower.digest());
    return beginnings;
  }

  Keyspace leader{1, 1 << 20, Keyspace::tables_max, Keyspace::Upgrade::by_header};
  Keyspace follower{2, 1 << 20, 2, Keyspace::Upgrade::by_header};
  EntryHeader header;
  std::string text;
};

const std::string set_large = request_of({"SET", "large", std::string(1 << 20, 'x')});

TEST_CASE("work of an entry: all writes after its limit are put off, but never the first") {
  TwoMembers members;
  members.apply({set_large});
  const std::string copy = request_of({"COPY", "large", "other", "REPLACE"});
  const std::string count = request_of({"INCR", "count"});
  members.header.entry_work = 2 << 20;
  CHECK(members.apply({count, copy, copy, copy, count}) ==
        std::vector<std::string>{":1\r\n", ":1\r\n", ":1\r\n", ".", "."});
  const std::string read = request_of({"GETEX", "large"});
  CHECK(members.apply({read, read, count}) == std::vector<std::string>{"$1048", "$1048", "."});
  members.header.entry_work = 0;
  CHECK(members.apply({count, count}) == std::vector<std::string>{":2\r\n", "."});
}

TEST_CASE("work of an entry of data version 3: is limited, and the next entry starts anew") {
  TwoMembers members;
  members.header.version = 3;
  members.apply({set_large});
  const std::string copy = request_of({"COPY", "large", "other", "REPLACE"});
  const std::vector<std::string> replies = members.apply(std::vector(300, copy));
  CHECK(replies[200] == ":1\r\n");
  CHECK(replies.back() == "-BUSY");
  CHECK(members.apply({copy})[0] == ":1\r\n");
}

TEST_CASE("work of an entry of data version 3: replies count whether or not they are built") {
  const std::string large_reads = repeated(request_of({"GET", "large"}), 300) +
                                  repeated(request_of({"MGET", "large", "large", "large"}), 100);
  const std::string count = request_of({"INCR", "count"});
  TwoMembers members;
  members.header.version = 3;
  members.apply({set_large});
  for (const std::string& costly : {
           transaction_of(count),
           request_of({"COPY", "large", "other"}),
           request_of({"RENAME", "large", "other"}),
           request_of({"RENAMENX", "large", "other"}),
           request_of({"SETRANGE", "other", "16000000", "x"}),
           request_of({"SETBIT", "other", "128000000", "1"}),
           request_of({"INCRBYFLOAT", "other", "1e4000"}),
           request_of({"GETEX", "large"}),
           request_of({"SET", "large", "x", "NX", "GET"}),
           request_of({"EVAL", "return 1", "0"}),
       }) {
    CAPTURE(costly);
    const std::vector<std::string> replies =
        members.apply({transaction_of(large_reads + count), costly,
                       request_of({"SET", "lock", "me", "PX", "9"}), request_of({"DEL", "lock"})});
    CHECK(replies == std::vector<std::string>{"*401\r", "-BUSY", "+OK\r\n", ":1\r\n"});
  }
}

TEST_CASE("work of a scan: includes the keys that it only sorts, with any number of tables") {
  const std::string long_key(1 << 20, 'k');
  TwoMembers members;
  members.apply({request_of({"SET", long_key, ""})});
  // The first cursor from which a scan no longer finds the key.
  std::uint64_t low = 0;
  for (std::uint64_t step = std::uint64_t{1} << 51U; step > 0; step /= 2) {
    members.apply({transaction_of(request_of({"SCAN", std::to_string(low + step)}))});
    if (!members.text.ends_with("*0\r\n")) low += step;
  }
  const std::uint64_t leader_before = members.leader.work();
  const std::uint64_t follower_before = members.follower.work();
  members.apply({transaction_of(request_of({"SCAN", std::to_string(low + 1)}))});
  REQUIRE(members.text.ends_with("*0\r\n"));
  CHECK(members.leader.work() - leader_before > long_key.size());
  CHECK(members.leader.work() - leader_before == members.follower.work() - follower_before);
}

}  // namespace entry_work_test
