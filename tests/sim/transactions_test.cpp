// Histories with known anomalies, and a comparison with a search of all orders.

#include "piccolo/sim/transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <numeric>
#include <set>
#include <stdexcept>

#include "piccolo/core/random.hpp"
#include "property.hpp"

namespace piccolo::test::list_append {
namespace {

using sim::Isolation;
using sim::ListTransaction;
using Step = ListTransaction::Step;
using Outcome = ListTransaction::Outcome;
using Transactions = std::vector<ListTransaction>;
using List = std::vector<std::string>;

constexpr std::array levels{Isolation::read_committed, Isolation::snapshot, Isolation::serializable,
                            Isolation::strict_serializable};

Step add(std::string key, int value) {
  return {.kind = Step::Kind::append, .key = std::move(key), .value = std::to_string(value)};
}

Step get(std::string key, const std::vector<int>& values = {}) {
  Step step{.key = std::move(key)};
  for (const int value : values) step.list.push_back(std::to_string(value));
  return step;
}

// All of these are concurrent.
ListTransaction txn(std::vector<Step> steps, Outcome outcome = Outcome::committed) {
  return {.name = "", .steps = std::move(steps), .outcome = outcome, .began = 0, .ended = 1000};
}

ListTransaction during(std::uint64_t began, std::uint64_t ended, ListTransaction transaction) {
  transaction.began = began;
  transaction.ended = ended;
  return transaction;
}

std::optional<sim::Anomaly> anomaly_of(Transactions history, Isolation level) {
  for (std::size_t index = 0; index < history.size(); ++index)
    history[index].name = fmt::format("T{}", index);
  return sim::find_anomaly(history, level);
}

// `weakest` and all stronger levels find this anomaly, and the weaker ones find none.
void expect(std::string_view name, Isolation weakest, const Transactions& history) {
  for (const Isolation level : levels) {
    const auto anomaly = anomaly_of(history, level);
    INFO(sim::isolation_names.at(static_cast<std::size_t>(level)));
    INFO((anomaly ? anomaly->text : "no anomaly"));
    CHECK((anomaly ? anomaly->name : "") == std::string(level >= weakest ? name : ""));
    if (anomaly) CHECK(anomaly->text.starts_with(anomaly->name + ": "));
  }
}

void expect_none(const Transactions& history) { expect("", Isolation::read_committed, history); }

// The lists of the keys "0" and "1".
using State = std::array<List, 2>;
std::size_t key_number(const Step& step) { return step.key == "0" ? 0 : 1; }

// Whether the transaction can commit next, after commits that led through these states.
bool can_commit(const ListTransaction& transaction, const std::vector<State>& states,
                Isolation level) {
  const auto fits = [&](const Step& step, const State& snapshot) {
    List list = snapshot[key_number(step)];
    const bool latest = list == states.back()[key_number(step)];
    if (step.kind == Step::Kind::append) return latest;
    if (transaction.outcome != Outcome::committed) return true;
    for (const Step* own = transaction.steps.data(); own != &step; ++own) {
      if (own->kind != Step::Kind::append || own->key != step.key) continue;
      if (!latest) return false;
      list.push_back(own->value);
    }
    return list == step.list;
  };
  const auto all_fit = [&](const State& snapshot) {
    return std::ranges::all_of(transaction.steps, [&](auto& step) { return fits(step, snapshot); });
  };
  if (level >= Isolation::serializable) return all_fit(states.back());
  if (level == Isolation::snapshot) return std::ranges::any_of(states, all_fit);
  return std::ranges::all_of(transaction.steps, [&](const Step& step) {
    return std::ranges::any_of(states, [&](const State& state) { return fits(step, state); });
  });
}

// The definitions of the levels: tries every order of commits. `done` has a bit per transaction.
bool some_order_explains(const Transactions& history, Isolation level, std::vector<State>& states,
                         unsigned done = 0) {
  const auto is_done = [&](std::size_t index) { return (done >> index & 1U) != 0; };
  std::optional<std::uint64_t> first_end;
  for (std::size_t index = 0; index < history.size(); ++index)
    if (!is_done(index) && history[index].outcome == Outcome::committed)
      first_end = std::min(first_end.value_or(history[index].ended), history[index].ended);
  if (!first_end) return true;
  for (std::size_t index = 0; index < history.size(); ++index) {
    const ListTransaction& next = history[index];
    if (is_done(index) || next.outcome == Outcome::aborted || !can_commit(next, states, level) ||
        (level == Isolation::strict_serializable && *first_end < next.began))
      continue;
    states.push_back(states.back());
    for (const Step& step : next.steps)
      if (step.kind == Step::Kind::append) states.back()[key_number(step)].push_back(step.value);
    if (some_order_explains(history, level, states, done | 1U << index)) return true;
    states.pop_back();
  }
  return false;
}

// A database with stale snapshots, which sometimes also reorders, repeats or leaks appends.
class SloppyDatabase {
 public:
  explicit SloppyDatabase(std::uint64_t seed) : draws_(seed) {}

  Transactions history(bool final_read) {
    Transactions all(2 + below(5));
    for (ListTransaction& transaction : all) transaction = run();
    for (ListTransaction& transaction : all)
      for (Step& step : transaction.steps)
        if (step.kind == Step::Kind::read && below(25) == 0) damage(step);
    if (final_read)
      all.push_back(
          txn({{.key = "0", .list = states_.back()[0]}, {.key = "1", .list = states_.back()[1]}}));
    return all;
  }

 private:
  std::size_t below(std::size_t bound) { return scale_to(draws_.next(), bound); }

  ListTransaction run() {
    const std::size_t fate = below(10);
    const std::size_t began = 2 * states_.size() + below(8);
    const Outcome outcome = fate == 0  ? Outcome::aborted
                            : fate < 3 ? Outcome::unknown
                                       : Outcome::committed;
    ListTransaction transaction = during(began, began + below(5), txn({}, outcome));
    State latest = states_.back();
    State seen = states_[below(states_.size())];
    for (std::size_t left = 1 + below(3); left > 0; --left) {
      const std::size_t key = below(2);
      if (below(4) == 0) seen[key] = latest[key];
      if (below(2) == 0) {
        transaction.steps.push_back({.key = std::to_string(key), .list = seen[key]});
        continue;
      }
      transaction.steps.push_back(add(std::to_string(key), ++values_));
      List& list = latest[key];
      list.push_back(transaction.steps.back().value);
      if (below(20) == 0) std::swap(list.back(), list[below(list.size())]);
      seen[key] = list;
    }
    if (fate > 1 || below(10) == 0) states_.push_back(latest);
    return transaction;
  }

  void damage(Step& read) {
    read.list = states_.back()[key_number(read)];
    read.list.resize(below(read.list.size() + 1));
    if (below(3) == 0) read.list.push_back(std::to_string(below(6)));
  }

  Draws draws_;
  std::vector<State> states_{State{}};
  int values_ = 0;
};

}  // namespace

TEST_CASE("valid transactions have no anomaly") {
  expect_none({});
  expect_none({txn({})});
  expect_none({txn({get("x"), add("x", 1), get("x", {1}), add("x", 2), add("y", 1)}),
               txn({get("x", {1, 2}), add("x", 3)}), txn({add("x", 4)}), txn({get("x", {1, 2})})});
}

TEST_CASE("every isolation level forbids impossible reads") {
  const auto forbid = [](std::string_view name, const Transactions& history) {
    expect(name, Isolation::read_committed, history);
  };
  forbid("garbage-read", {txn({add("y", 1)}), txn({get("x", {1})})});
  forbid("duplicate-element", {txn({add("x", 1)}), txn({get("x", {1, 1})})});
  forbid("incompatible-order",
         {txn({add("x", 1)}), txn({add("x", 2)}), txn({get("x", {1})}), txn({get("x", {2})})});
  forbid("incompatible-order", {txn({add("x", 1), add("x", 2)}), txn({get("x", {2})})});
  forbid("internal", {txn({add("x", 1), get("x")})});
  forbid("internal", {txn({get("x", {1}), add("x", 1)})});
  forbid("G1a", {txn({add("x", 1)}, Outcome::aborted), txn({get("x", {1})})});
  forbid("G1a", {txn({add("x", 1)}, Outcome::aborted), txn({add("x", 2), get("x", {2})}),
                 txn({get("x", {1})})});
  forbid("G1b", {txn({add("x", 1), add("x", 2)}), txn({get("x", {1})})});
  forbid("G0", {txn({add("x", 1), add("y", 1)}), txn({add("x", 2), add("y", 2)}),
                txn({get("x", {1, 2}), get("y", {2, 1})})});
  forbid("G1c", {txn({add("x", 1), get("y", {1})}), txn({add("y", 1), get("x", {1})})});
}

TEST_CASE("snapshot isolation forbids read skew, lost updates and long forks") {
  const auto forbid = [](std::string_view name, const Transactions& history) {
    expect(name, Isolation::snapshot, history);
  };
  forbid("internal", {txn({add("x", 1)}), txn({get("x"), get("x", {1})})});
  forbid("G-single", {txn({add("x", 1), add("y", 1)}), txn({get("x"), get("y", {1})})});
  forbid("lost-update", {txn({get("x"), add("x", 1)}), txn({get("x"), add("x", 2)})});
  forbid("G-single",
         {txn({get("x"), add("x", 1)}), txn({get("x"), add("x", 2)}), txn({get("x", {1, 2})})});
  forbid("G-nonadjacent", {txn({add("x", 1)}), txn({add("y", 1)}), txn({get("x", {1}), get("y")}),
                           txn({get("x"), get("y", {1})})});
}

TEST_CASE("serializability forbids write skew, and the report explains it") {
  const Transactions skew{txn({get("x"), add("y", 1)}), txn({get("y"), add("x", 2)})};
  expect("G2", Isolation::serializable, skew);
  CHECK(anomaly_of(skew, Isolation::serializable)->text ==
        "G2: a cycle of transactions in which consecutive reads miss an append\n"
        "  T0: read x -> []; append y 1\n"
        "  T1: read y -> []; append x 2\n"
        "  T0 comes before T1 (rw): T0 read x as [], without the 2 that T1 appended\n"
        "  T1 comes before T0 (rw): T1 read y as [], without the 1 that T0 appended");
}

TEST_CASE("strict serializability forbids cycles through real time") {
  const auto forbid = [](std::string_view name, const Transactions& history) {
    expect(name, Isolation::strict_serializable, history);
  };
  const auto early = [](std::vector<Step> steps) { return during(1, 2, txn(std::move(steps))); };
  const auto late = [](std::vector<Step> steps) { return during(3, 4, txn(std::move(steps))); };
  forbid("G0-realtime", {early({add("x", 1)}), late({add("x", 2)}), txn({get("x", {2, 1})})});
  forbid("G1c-realtime", {early({get("x", {1})}), late({add("x", 1)})});
  forbid("G-single-realtime", {early({add("x", 1)}), late({get("x")})});
  forbid("G-nonadjacent-realtime", {early({add("x", 1)}), late({get("y")}), txn({add("y", 1)}),
                                    txn({get("y", {1}), get("x")})});
  forbid("G2-realtime", {early({add("x", 1)}), late({get("y")}), txn({add("y", 1), get("x")})});
  expect_none({early({add("x", 1)}), during(2, 3, txn({get("x")}))});
}

TEST_CASE("a transaction of unknown outcome counts only if an append was read") {
  const auto unknown =
      during(1, 2, txn({add("x", 1), add("y", 1), get("z", {9})}, Outcome::unknown));
  expect_none({unknown, during(3, 4, txn({get("x")}))});
  expect_none({unknown, during(3, 4, txn({get("x")})), during(5, 6, txn({get("x", {1})}))});
  expect("G-single", Isolation::snapshot, {unknown, txn({get("x", {1}), get("y")})});
}

TEST_CASE("malformed transactions are rejected") {
  CHECK_THROWS_AS(anomaly_of({txn({add("x", 1)}), txn({add("x", 1)})}, Isolation::serializable),
                  std::invalid_argument);
  CHECK_THROWS_AS(anomaly_of({during(2, 1, txn({}))}, Isolation::strict_serializable),
                  std::invalid_argument);
}

TEST_CASE("the report of a long chain of appends is short and printable") {
  std::vector<int> values(1000);
  std::iota(values.begin(), values.end(), 0);
  Transactions history;
  for (const int value : values) history.push_back(txn({add("x\x1b", value)}));
  history.front().steps.push_back(add("y", 1));
  history.push_back(txn({get("x\x1b", values), get("y")}));
  const auto anomaly = anomaly_of(history, Isolation::snapshot);
  REQUIRE(anomaly);
  INFO(anomaly->text);
  CHECK(anomaly->transactions == std::vector<std::size_t>{0, 1000});
  CHECK(anomaly->text.contains("[0, 1, 2, 3, 4, 5, ...], with the 0 that T0 appended"));
  CHECK(!anomaly->text.contains('\x1b'));
}

TEST_CASE("the checker of transactions agrees with a search of all orders") {
  std::set<std::string> names;
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    const bool final_read = seed % 2 == 0;
    const Transactions history = SloppyDatabase(seed).history(final_read);
    for (const Isolation level : levels) {
      std::vector<State> states(1);
      const bool valid = some_order_explains(history, level, states);
      const auto anomaly = anomaly_of(history, level);
      INFO("seed " << seed << ", " << sim::isolation_names.at(static_cast<std::size_t>(level)));
      INFO((anomaly ? anomaly->text : "no anomaly"));
      if (valid || final_read) REQUIRE(valid == !anomaly);
      if (!anomaly) continue;
      names.insert(anomaly->name);
      const std::set distinct(anomaly->transactions.begin(), anomaly->transactions.end());
      REQUIRE(distinct.size() == anomaly->transactions.size());
      if (level == Isolation::snapshot) REQUIRE(anomaly->name != "G2");
    }
  }
  for (const char* name :
       {"G0", "G1a", "G1b", "G1c", "G-single", "G2", "G-single-realtime", "lost-update"}) {
    INFO(name);
    CHECK(names.contains(name));
  }
}

}  // namespace piccolo::test::list_append
