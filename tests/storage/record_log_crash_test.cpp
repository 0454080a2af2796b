// `RecordLog` under random changes, killed processes and power losses at random moments.

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "catch.hpp"
#include "crashes.hpp"
#include "piccolo/core/record_log.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/core/with_timeout.hpp"

namespace piccolo {
namespace {

using std::chrono::microseconds;

std::span<const std::byte> record_of(std::string_view text) {
  return std::as_bytes(std::span(text));
}

struct Change {
  std::uint64_t number = 0;
  std::optional<std::string> record;  // none: records are dropped from `number` on
};

struct Content {
  std::uint64_t end = 1;
  std::map<std::uint64_t, std::string> records;

  void apply(const Change& change) {
    if (change.record) {
      records[change.number] = *change.record;
      end = change.number + 1;
      return;
    }
    const bool leaves_gap = change.number > end;
    records.erase(leaves_gap ? records.begin() : records.lower_bound(change.number), records.end());
    end = change.number;
  }
};

// What the log was asked to do, and what it must have after a crash. No two records are equal.
class Expectation {
 public:
  explicit Expectation(std::uint64_t seed) : draws_(seed) {}

  std::string add() {
    std::string record = std::to_string(++records_) + ":";
    record.resize(record.size() + draws_.below(draws_.chance(1, 10) ? 10'000 : 100), 'x');
    changes_.push_back({next_++, record});
    return record;
  }
  void drop_from(std::uint64_t number) {
    changes_.push_back({number, std::nullopt});
    next_ = number;
  }
  // Before the log is asked. Gives the records before `number` that are known to be durable.
  std::map<std::uint64_t, std::string> drop_before(std::uint64_t number) {
    Content durable = durable_;
    for (std::size_t i = 0; i < acknowledged_; ++i) durable.apply(changes_[i]);
    durable.records.erase(durable.records.lower_bound(number), durable.records.end());
    for (const auto& [at, record] : durable_.records) {
      if (at < number) may_be_gone_.insert(record);
    }
    for (const Change& change : changes_) {
      if (change.record && change.number < number) may_be_gone_.insert(*change.record);
    }
    return durable.records;
  }
  // They must not come back.
  void gone(const std::map<std::uint64_t, std::string>& records) {
    for (const auto& [number, record] : records) gone_.insert(record);
  }

  std::uint64_t next() const { return next_; }
  std::size_t changes() const { return changes_.size(); }
  void acknowledge(std::size_t changes) { acknowledged_ = std::max(acknowledged_, changes); }

  // After a restart: the log has the result of the first few changes, and all of that is durable.
  void found(const Content& found) {
    for (const auto& [number, record] : found.records) {
      if (gone_.contains(record)) throw std::runtime_error("dropped records are back");
    }
    Content expected = durable_;
    for (std::size_t count = 0;; ++count) {
      if (count >= acknowledged_ && matches(found, expected)) break;
      if (count == changes_.size()) throw std::runtime_error(difference(found, expected));
      expected.apply(changes_[count]);
    }
    durable_ = found;
    next_ = found.end;
    changes_.clear();
    acknowledged_ = 0;
  }

 private:
  bool matches(const Content& found, Content expected) const {
    const auto may_be_missing = [&](const auto& record) {
      return !found.records.contains(record.first) && may_be_gone_.contains(record.second);
    };
    std::erase_if(expected.records, may_be_missing);
    return found.end == expected.end && found.records == expected.records;
  }
  std::string difference(const Content& found, const Content& expected) const {
    return "found records up to " + std::to_string(found.end) + " after " +
           std::to_string(acknowledged_) + " of " + std::to_string(changes_.size()) +
           " changes were durable; after all there would be records up to " +
           std::to_string(expected.end);
  }

  Draws draws_;
  std::uint64_t records_ = 0;
  Content durable_;  // when the log was opened
  std::vector<Change> changes_;
  std::size_t acknowledged_ = 0;
  std::uint64_t next_ = 1;
  std::set<std::string> may_be_gone_;
  std::set<std::string> gone_;
};

Task<void> append(Env& env, RecordLog* log, Expectation* expectation, Duration patience) {
  const std::uint64_t number = expectation->next();
  const std::string record = expectation->add();
  const std::size_t changes = expectation->changes();
  const Result<std::uint64_t> added =
      co_await with_timeout(env.clock, patience, log->append(record_of(record)));
  if (!added) co_return;
  expectation->acknowledge(changes);
  if (*added != number) throw std::runtime_error("a record has another number");
}

// As a follower of Raft does it.
Task<void> replace_end(RecordLog* log, Expectation* expectation, Draws draws) {
  if (draws.chance(1, 2)) {
    const std::uint64_t end = expectation->next();
    const std::uint64_t number = end - std::min(end - 1, draws.below(draws.chance(1, 5) ? 50 : 5));
    const std::uint64_t beyond = draws.chance(1, 20) ? draws.below(10) : 0;
    log->drop_from(number + beyond);
    expectation->drop_from(number + beyond);
  }
  for (std::uint64_t count = draws.below(10); count > 0; --count) {
    const std::string record = expectation->add();
    log->add(record_of(record));
  }
  const std::size_t changes = expectation->changes();
  const Result<void> synced = co_await log->sync();
  if (!synced) throw std::system_error(synced.error());
  expectation->acknowledge(changes);
}

Task<void> drop_beginning(RecordLog* log, Expectation* expectation, Draws draws) {
  const std::uint64_t number = draws.between(log->first(), log->end());
  std::map<std::uint64_t, std::string> records = expectation->drop_before(number);
  const Result<void> dropped = co_await log->drop_before(number);
  if (!dropped) throw std::system_error(dropped.error());
  records.erase(records.lower_bound(log->first()), records.end());
  expectation->gone(records);
}

Task<void> work(Env& env, RecordLog* log, Expectation* expectation, std::uint64_t worker) {
  Draws draws = env.random.stream("work", worker);
  for (;;) {
    const std::uint64_t choice = draws.below(10);
    const Draws more(draws.next());
    if (choice < 5) {
      const Duration patience = microseconds(choice == 0 ? draws.below(1000) : 1'000'000);
      co_await append(env, log, expectation, patience);
    } else if (choice < 8) {
      co_await replace_end(log, expectation, more);
    } else if (choice == 8 && worker == 0) {
      co_await drop_beginning(log, expectation, more);
    } else {
      co_await env.clock.sleep_for(microseconds(draws.below(2000)));
    }
  }
}

Task<Content> log_content(RecordLog* log) {
  Content found;
  found.end = log->end();
  for (std::uint64_t number = log->first(); number < log->end(); ++number) {
    const Result<std::vector<std::byte>> record = co_await log->read(number);
    if (!record) throw std::system_error(record.error(), log->damage());
    std::string text(record->size(), ' ');
    std::ranges::copy(*record, std::as_writable_bytes(std::span(text)).begin());
    found.records[number] = text;
  }
  co_return found;
}

Task<void> program(Env& env, Expectation* expectation, std::uint64_t segment_bytes, bool is_last) {
  RecordLog log(env, "log", segment_bytes, segment_bytes / 4);
  const Result<void> opened = co_await log.open();
  if (!opened) throw std::system_error(opened.error(), log.damage());
  const Content found = co_await log_content(&log);
  expectation->found(found);
  if (is_last) co_return;
  Scope scope(env.executor);
  for (std::uint64_t worker = 0; worker < 3; ++worker)
    scope.spawn(work(env, &log, expectation, worker));
  co_await scope.join();
}

TEST_CASE("after crashes a log has all records that were durable, and no others") {
  const std::uint64_t seeds = seeds_with_crashes();
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    Expectation expectation(seed);
    const std::uint64_t segment_bytes = Draws(seed).below(20'000);
    run_with_crashes(seed, [&](Env& env, bool is_last) {
      return program(env, &expectation, segment_bytes, is_last);
    });
  }
}

}  // namespace
}  // namespace piccolo
