// Hashes and sorted sets with an index. They must behave like those of data version 3, which have
// none, and which must keep the work and the digests of release 0.3.0.

#include <array>
#include <cstdint>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

#include "catch.hpp"
#include "current_keyspace.hpp"

namespace indexed_test {

using namespace piccolo::store;
using piccolo::test::CurrentKeyspace;

// `H` and `Z` are keys, `f` is a name, `v` a value, `n` a number, and `*` many pairs. All scores of
// the key `lex` are 0.
constexpr auto forms = std::to_array<std::string_view>({
    "HSET H *",
    "HSET H f v f v",
    "HSET H f v",
    "HSETNX H f v",
    "HINCRBY H f n",
    "HDEL H f f f",
    "HMGET H f f f f f f f f f f",
    "HGETALL H",
    "HLEN H",
    "HSCAN H 0 MATCH f1*",
    "ZADD Z *",
    "ZADD Z *",
    "ZADD Z n f n f",
    "ZADD Z GT CH n f",
    "ZINCRBY Z n f",
    "ZREM Z f f f",
    "ZRANK Z f",
    "ZREVRANK Z f",
    "ZMSCORE Z f f",
    "ZCOUNT Z n n",
    "ZRANGE Z n n WITHSCORES",
    "ZRANGE Z n n BYSCORE REV LIMIT n n",
    "ZRANGE Z 0 -1 WITHSCORES",
    "ZREMRANGEBYSCORE Z n n",
    "ZREMRANGEBYRANK Z n n",
    "ZPOPMIN Z 3",
    "ZPOPMAX Z",
    "ZUNIONSTORE Z 2 Z Z AGGREGATE MAX",
    "ZINTERSTORE Z 2 Z Z AGGREGATE MIN",
    "ZUNIONSTORE lex 2 Z lex WEIGHTS 0 0 AGGREGATE MAX",
    "ZRANGEBYLEX lex [f2 (f5",
    "ZREMRANGEBYLEX lex (f3 [f4",
    "ZLEXCOUNT lex - (f7",
    "COPY H H REPLACE",
    "COPY Z Z REPLACE",
    "RENAME H H",
    "RENAME Z Z",
    "PEXPIRE H 9999",
    "PERSIST H",
    "FENCE Z",
    "TYPE Z",
});

class Requests {
 public:
  explicit Requests(std::uint64_t seed) : state_(seed) {}

  std::uint64_t below(std::uint64_t end) {
    state_ = state_ * 6364136223846793005U + 1442695040888963407U;
    return (state_ >> 33U) % end;
  }

  std::string next() {
    if (below(500) == 0) return CurrentKeyspace::request({"FLUSHALL"});
    words_.clear();
    for (const auto word : std::views::split(forms[below(forms.size())], ' '))
      add({word.begin(), word.end()});
    std::string request;
    append_request(request, std::vector<std::string_view>(words_.begin(), words_.end()));
    return request;
  }

  std::string several() {
    std::string requests;
    for (std::uint64_t count = below(12); count > 0; --count) requests += next();
    return requests;
  }

 private:
  void add(std::string_view word) {
    if (word == "*") {
      for (std::uint64_t count = 1 + below(90); count > 0; --count) {
        add_one(words_[0] == "HSET" ? "f" : "n");
        add_one(words_[0] == "HSET" ? "n" : "f");
      }
    } else {
      add_one(word);
    }
  }

  void add_one(std::string_view word) {
    std::string& text = words_.emplace_back(word);
    if (word == "H" || word == "Z") text += std::to_string(below(3));
    if (word == "f") text += std::to_string(below(300));
    if (word == "v") text.assign(below(8) == 0 ? below(9000) : below(20), 'v');
    if (word == "n") text = std::to_string(static_cast<int>(below(120)) - 20);
  }

  std::uint64_t state_;
  std::vector<std::string> words_;
};

struct OldKeyspace : CurrentKeyspace {
  explicit OldKeyspace(std::uint32_t version = 3) {
    data.clear();
    data.apply({.version = version});
  }
};

std::string transaction_of(const std::string& requests) {
  return CurrentKeyspace::request({"_EXEC", "0", requests});
}

const std::string beyond_limit = CurrentKeyspace::request({"SETRANGE", "s", "17000000", "x"});

TEST_CASE("hashes and sorted sets of data version 3 have the work and the digest of 0.3.0") {
  OldKeyspace store;
  Requests requests(1);
  std::uint64_t digests = 0;
  for (int round = 0; round < 3000; ++round) {
    store.execute(transaction_of(requests.several()));
    digests += store.data.digest();
  }
  CHECK(store.data.work() == 283560888);
  CHECK(digests == 15792872074669152080U);
}

TEST_CASE("those of data version 4 have the work, the size and the digest of 0.4.0") {
  OldKeyspace store(4);
  Requests requests(1);
  std::uint64_t digests = 0;
  std::uint64_t sizes = 0;
  for (int round = 0; round < 3000; ++round) {
    store.data.apply({.version = 4, .quota_bytes = round % 2 == 0 ? 0U : 30'000U});
    store.execute(transaction_of(requests.several() +
                                 CurrentKeyspace::request({"ZSCAN", "Z0", "0", "MATCH", "f1*"})));
    digests += store.data.digest();
    sizes += store.data.used_bytes();
  }
  CHECK(store.data.work() == 380496346);
  CHECK(sizes == 70141041);
  CHECK(digests == 2593984543789793447U);
}

// Without an index, a read decodes each element.
bool has_index(CurrentKeyspace& store, const std::string& key) {
  const std::uint64_t before = store.data.work();
  const bool exists = store.ask({key[0] == 'H' ? "HLEN" : "ZCARD", key}) != ":0\r\n";
  return exists && store.data.work() == before;
}

void fill_hash(CurrentKeyspace& store, const std::string& key, int fields) {
  for (int field = 0; field < fields; ++field)
    REQUIRE(store.ask({"HSET", key, std::to_string(field), ""}).starts_with(':'));
}

TEST_CASE("in data version 5, indexes take nothing of the quota, and have a budget") {
  constexpr std::uint64_t quota = 100'000;
  OldKeyspace plain;
  OldKeyspace store(4);
  for (CurrentKeyspace* each : {&plain, &store}) fill_hash(*each, "H", 40);
  CHECK(store.data.used_bytes() == plain.data.used_bytes() + 1664);
  store.data.apply({.version = 5, .quota_bytes = quota});
  std::uint64_t indexed = 1;
  for (int key = 0; key < 300; ++key) {
    for (CurrentKeyspace* each : {&plain, &store}) fill_hash(*each, "H" + std::to_string(key), 40);
    if (has_index(store, "H" + std::to_string(key))) ++indexed;
  }
  CHECK(indexed == quota / 4 / 1664);
  for (const int fields : {1000, 2000}) {
    for (CurrentKeyspace* each : {&plain, &store}) fill_hash(*each, "H", fields);
    CHECK(has_index(store, "H") == (fields == 1000));
    CHECK(store.ask({"HGETALL", "H"}) == plain.ask({"HGETALL", "H"}));
    CHECK(store.data.used_bytes() == plain.data.used_bytes());
  }
}

TEST_CASE("small keys also get indexes in the unused quota, and still leave room for large ones") {
  constexpr std::uint64_t quota = 1'000'000;
  constexpr std::uint64_t small_index = 1664;
  for (const std::uint32_t version : {5U, 6U}) {
    OldKeyspace store(version);
    store.data.apply({.version = version, .quota_bytes = quota});
    std::uint64_t indexed = 0;
    for (int key = 0; key < 700; ++key) {
      fill_hash(store, "H" + std::to_string(key), 40);
      if (has_index(store, "H" + std::to_string(key))) ++indexed;
    }
    CHECK((indexed * small_index > quota / 4 * 3) == (version == 6));
    CHECK(indexed * small_index < quota);
    fill_hash(store, "large", 15'000);
    CHECK(has_index(store, "large"));
  }
}

TEST_CASE("the first copies of a transaction get an index, and none takes more work than it did") {
  OldKeyspace plain;
  CurrentKeyspace store;
  std::string copies = CurrentKeyspace::request({"COPY", "H", "Hfirst"});
  for (int count = 0; count < 1100; ++count)
    copies += CurrentKeyspace::request({"COPY", "H", "Hlast", "REPLACE"});
  const auto work_of = [&copies](CurrentKeyspace& each) {
    fill_hash(each, "H", 1000);
    const std::uint64_t before = each.data.work();
    REQUIRE(each.execute(transaction_of(copies)).starts_with("*1101"));
    return each.data.work() - before;
  };
  CHECK(work_of(store) <= work_of(plain));
  CHECK(has_index(store, "Hfirst"));
  CHECK_FALSE(has_index(store, "Hlast"));
}

TEST_CASE("an index changes no reply, also after changes were undone") {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    OldKeyspace plain;
    CurrentKeyspace indexed(seed);
    Requests requests(seed);
    std::uint64_t with_index = 0;
    for (int round = 0; round < 1000; ++round) {
      // So keys lose their indexes, and get them back.
      const std::uint64_t quota = round % 4 == 0 ? plain.data.used_bytes() + 1 : 0;
      plain.data.apply({.version = 3, .quota_bytes = quota});
      indexed.data.apply({.quota_bytes = quota});
      const std::uint64_t digest = indexed.data.digest();
      const std::uint64_t used = indexed.data.used_bytes();
      REQUIRE(indexed.execute(transaction_of(requests.several() + beyond_limit))
                  .starts_with("-EXECABORT"));
      REQUIRE(indexed.data.digest() == digest);
      REQUIRE(indexed.data.used_bytes() == used);
      const std::string next =
          requests.below(2) == 0 ? requests.several() : transaction_of(requests.several());
      CAPTURE(seed, round);
      REQUIRE(indexed.execute(next) == plain.execute(next));
      REQUIRE(indexed.data.used_bytes() == plain.data.used_bytes());
      if (has_index(indexed, "H0") || has_index(indexed, "Z0")) ++with_index;
    }
    CHECK(with_index > 300);
  }
}

TEST_CASE("a snapshot can go on wherever a request pauses") {
  CurrentKeyspace store(1);
  Requests requests(9);
  for (int round = 0; round < 300; ++round) {
    const std::uint64_t digest = store.data.digest();
    std::vector<std::string> slices;
    bool has_more = true;
    store.data.begin_snapshot();
    store.data.set_progress_hook(1, [&] {
      if (has_more && requests.below(40) == 0)
        has_more = store.data.next_slice(slices.emplace_back(), 20);
    });
    while (has_more)
      store.execute(transaction_of(requests.several() + (round % 2 == 0 ? beyond_limit : "")));
    store.data.set_progress_hook(0, nullptr);
    slices.pop_back();
    CurrentKeyspace copy(2);
    for (const std::string& slice : slices) REQUIRE(copy.data.restore(slice));
    REQUIRE(copy.data.digest() == digest);
  }
}

TEST_CASE("a snapshot has the elements as they were at its beginning") {
  CurrentKeyspace store(1);
  Requests requests(7);
  const std::string read_all = CurrentKeyspace::request({"HGETALL", "H0"}) +
                               CurrentKeyspace::request({"ZRANGE", "Z0", "0", "-1"});
  for (int round = 0; round < 300; ++round) {
    const std::uint64_t digest = store.data.digest();
    const std::uint64_t used = store.data.used_bytes();
    const std::string content = store.execute(read_all);
    CurrentKeyspace copy(2);
    store.data.begin_snapshot();
    const bool is_dropped = requests.below(4) == 0;
    for (std::string slice; !is_dropped || requests.below(3) > 0; slice.clear()) {
      store.execute(requests.several());
      store.execute(transaction_of(requests.several() + beyond_limit));
      store.execute(transaction_of(requests.several()));
      if (!store.data.next_slice(slice, 32)) break;
      REQUIRE(copy.data.restore(slice));
    }
    if (is_dropped) continue;
    REQUIRE(copy.data.digest() == digest);
    REQUIRE(copy.data.used_bytes() == used);
    REQUIRE(copy.execute(read_all) == content);
  }
}

void fill(CurrentKeyspace& store, int size) {
  for (int first = 0; first < size; first += 100) {
    store.ask({"EVAL",
               "local t = {} for i = 1, 200 do t[i] = ARGV[1] + math.ceil(i / 2) end "
               "redis.call('zadd', 'z', unpack(t)) redis.call('hset', 'h', unpack(t))",
               "0", std::to_string(first)});
  }
  REQUIRE(store.ask({"ZCARD", "z"}) == ":" + std::to_string(size) + "\r\n");
}

std::uint64_t work_of_limiter(CurrentKeyspace& store) {
  const std::uint64_t before = store.data.work();
  CHECK(store.ask({"ZREMRANGEBYRANK", "z", "0", "0"}) == ":1\r\n");
  CHECK(store.ask({"ZADD", "z", "inf", std::to_string(before)}) == ":1\r\n");
  store.ask({"ZCOUNT", "z", "5", "inf"});
  store.ask({"HINCRBY", "h", "50", "1"});
  store.ask({"PEXPIRE", "z", "1000"});
  return store.data.work() - before;
}

TEST_CASE("the work of a command does not grow with its key") {
  CurrentKeyspace small;
  CurrentKeyspace large;
  fill(small, 100);
  fill(large, 30'000);
  CHECK(work_of_limiter(large) < work_of_limiter(small) + 100);
}

TEST_CASE("a key of data version 3 gets its index with its next change") {
  OldKeyspace store;
  fill(store, 2000);
  const std::uint64_t old_work = work_of_limiter(store);
  const std::uint64_t used = store.data.used_bytes();
  store.data.apply({});
  CHECK(store.data.used_bytes() == used);
  work_of_limiter(store);
  CHECK(work_of_limiter(store) < old_work / 100);
  CHECK(store.ask({"HGET", "h", "50"}) == "$2\r\n53\r\n");
}

TEST_CASE("at the quota, a shorter string can replace a key with an index and a deadline") {
  CurrentKeyspace store;
  fill(store, 100);
  store.ask({"PEXPIRE", "h", "100"});
  store.data.apply({.quota_bytes = 1});
  CHECK(store.ask({"PSETEX", "h", "100", std::string(9000, 'v')}).starts_with("-OOM"));
  CHECK(store.ask({"PSETEX", "h", "100", std::string(500, 'v')}) == "+OK\r\n");
}

TEST_CASE("a key with an index keeps the limits on its size") {
  CurrentKeyspace store;
  fill(store, 32'700);
  for (int field = 0; field < 68; ++field)
    store.ask({"HSET", "h", "f" + std::to_string(field), ""});
  const std::uint64_t digest = store.data.digest();
  CHECK(store.ask({"HSET", "h", "1", "x", "new", ""}) ==
        "-ERR a hash has at most 32768 elements\r\n");
  CHECK(store.ask({"HSET", "h", "1", std::string(700'000, 'v')}) ==
        "-ERR a hash has at most 1 MiB\r\n");
  CHECK(store.data.digest() == digest);
}

}  // namespace indexed_test
