#include "replica/waiting_commands.hpp"

#include <string>

#include "catch.hpp"
#include "manual_world.hpp"
#include "piccolo/core/random.hpp"

using namespace piccolo;
using namespace piccolo::store;
using piccolo::test::Lines;
using piccolo::test::ManualWorld;

namespace {

class Owner final : public WaitingCommands::Owner {
 public:
  void writes_wait() override { ++entries_wanted; }
  void reads_wait() override {}
  TimePoint now() const override { return {}; }

  bool has_passed(TimePoint) override { return false; }
  int entries_wanted = 0;
};

Task<void> set(WaitingCommands* waiting, std::string key, Lines* lines) {
  std::string request;
  std::string text;
  append_request(request, {"SET", key, "1"});
  Reply reply(text);
  const Result<Outcome> outcome = co_await Commands(*waiting, true, request, reply);
  const bool is_executed = outcome.value() == Outcome::answered;
  lines->push_back(key + (is_executed ? ": " + text : " was not executed"));
}

}  // namespace

TEST_CASE("waiting commands: writes that a new leader replaces end with its first entry") {
  ManualWorld world;
  Owner owner;
  WaitingCommands waiting(owner);
  Keyspace keyspace(1);
  Lines lines;
  // One entry each, in term 1.
  for (const raft::Index index : {4U, 5U, 6U}) {
    world.spawn(set(&waiting, "k" + std::to_string(index), &lines));
    world.settle();
    const auto requests = waiting.take_writes();
    waiting.proposed({index, 1});
  }
  std::string first;
  append_request(first, {"SET", "k4", "1"});
  waiting.reached({4, 1});
  ReplyBudget budget;
  waiting.execute({4, 1}, first, keyspace, budget, true);
  world.settle();
  CHECK(lines == Lines{"k4: +OK\r\n"});
  waiting.reached({5, 2});
  world.settle();
  CHECK(lines == Lines{"k4: +OK\r\n", "k5 was not executed", "k6 was not executed"});
}

TEST_CASE("waiting commands: writes are collected while an entry is on its way") {
  ManualWorld world;
  Owner owner;
  WaitingCommands waiting(owner);
  Keyspace keyspace(1);
  Lines lines;
  const auto write = [&](const char* key) {
    world.spawn(set(&waiting, key, &lines));
    world.settle();
  };
  write("a");
  CHECK(owner.entries_wanted == 1);
  const auto first = waiting.take_writes();
  waiting.proposed({1, 1});
  write("b");
  write("c");
  CHECK(owner.entries_wanted == 1);
  ReplyBudget budget;
  waiting.execute({1, 1}, *first, keyspace, budget, true);
  waiting.continue_writes();
  CHECK(owner.entries_wanted == 2);
  const auto second = waiting.take_writes();
  waiting.proposed({2, 1});
  waiting.execute({2, 1}, *second, keyspace, budget, true);
  write("d");
  waiting.refuse_writes();
  world.settle();
  CHECK(lines == Lines{"a: +OK\r\n", "b: +OK\r\n", "c: +OK\r\n", "d was not executed"});
  CHECK(waiting.take_writes() == nullptr);
}
