// Seeded property tests of the library's own parsers: entries, snapshots and the command line.

#include <memory>
#include <string>
#include <vector>

#include "catch.hpp"
#include "command/arguments.hpp"
#include "state/state.hpp"
#include "tally.hpp"

namespace piccolo::tally {
namespace {

using namespace replication::detail;

template <class M>
State new_state() {
  return State(std::make_shared<const MachineType>(MachineOf<M>::type()));
}

// Opens a session, and returns an entry of this version with a few commands in it.
std::string draw_entry(State& state, std::uint32_t version, Draws& draws) {
  Entry entry;
  entry.version = entry.leader_version = version;
  entry.session_timeout = std::chrono::hours(1);
  entry.sessions_max = 3;
  entry.commands.emplace_back();
  std::vector<CommandOutcome> outcomes;
  state.apply(rpc::Codec<Entry>::encode(entry), &outcomes);
  const std::uint64_t session = rpc::Codec<std::uint64_t>::decode(outcomes.at(0).reply).value();
  entry.commands.clear();
  for (std::uint64_t left = draws.below(6); left > 0; --left) {
    const Add add{std::string(draws.below(40), 'k'), static_cast<std::int64_t>(draws.below(9))};
    entry.commands.push_back(
        {session, draws.between(1, 4), 1, "Add", rpc::Codec<Add>::encode(add)});
  }
  return rpc::Codec<Entry>::encode(entry);
}

void damage(std::string& bytes, Draws& draws) {
  const std::size_t at = draws.below(bytes.size());
  if (draws.chance(1, 4)) return bytes.resize(at);
  bytes[at] = static_cast<char>(draws.below(256));
}

TEST_CASE("snapshots restore their state, and a damaged one is refused without a crash") {
  int refused = 0;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    Draws draws(seed);
    const auto version = static_cast<std::uint32_t>(draws.between(1, 2));
    State state = new_state<Tally2>();
    for (int entry = 0; entry < 4; ++entry) state.apply(draw_entry(state, version, draws), nullptr);
    std::vector<std::string> slices;
    const Slices next = state.snapshot(draws.between(1, 100));
    for (std::string slice = next(); !slice.empty(); slice = next()) slices.push_back(slice);
    const auto restored_hash = [&slices] {
      State copy = new_state<Tally2>();
      for (const std::string& slice : slices) copy.restore(slice);
      copy.end_restore();
      return copy.hash().value;
    };
    REQUIRE(restored_hash() == state.hash().value);
    damage(slices[draws.below(slices.size())], draws);
    try {
      restored_hash();
    } catch (const Unreadable&) {
      ++refused;
    } catch (const MachineFailed&) {
      ++refused;
    }
  }
  CHECK(refused > 50);
}

TEST_CASE("an entry is applied once, and a damaged one is refused without a crash") {
  int refused = 0;
  for (std::uint64_t seed = 1; seed <= 500; ++seed) {
    Draws draws(seed);
    State state = new_state<Tally>();
    std::string entry = draw_entry(state, 1, draws);
    state.apply(entry, nullptr);
    const std::uint64_t hash = state.hash().value;
    state.apply(entry, nullptr);
    REQUIRE(state.hash().value == hash);
    damage(entry, draws);
    try {
      state.apply(entry, nullptr);
    } catch (const Unreadable&) {
      ++refused;
    }
  }
  CHECK(refused > 100);
}

TEST_CASE("a group that was restored from a backup does not repeat the ids of sessions") {
  Sessions original;
  Sessions restored;
  CHECK(original.open(1, WallTime(std::chrono::seconds(1))) !=
        restored.open(1, WallTime(std::chrono::seconds(2))));
}

TEST_CASE("`call` reads a duration with its unit, and refuses one that the field cannot hold") {
  std::chrono::milliseconds field{};
  CHECK(replication::detail::parse_word("30s", field).empty());
  CHECK(field.count() == 30'000);
  for (const char* const word : {"30", "soon", "1500us"})
    CHECK(replication::detail::parse_word(word, field).contains("with a unit"));
}

TEST_CASE("any command line is parsed or refused with a usage error") {
  const std::vector<std::string> pool{
      "call", "status",    "backup", "--to", "--to=a:1", "--to=", "a:1,b:2", ",",
      "--",   "--timeout", "1s",     "-1",   "",         "--=",   "Add",     "--help"};
  int accepted = 0;
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    Draws draws(seed);
    std::vector<std::string> words{pool[draws.below(4)]};
    for (std::uint64_t left = draws.below(5); left > 0; --left)
      words.push_back(pool[draws.below(pool.size())]);
    try {
      const Arguments arguments(words);
      if (arguments.wants_help()) continue;
      const std::vector<HostPort> members = arguments.addresses("to");
      const Duration timeout = arguments.duration("timeout");
      REQUIRE((!members.empty() && timeout > Duration(0)));
      ++accepted;
    } catch (const UsageError& error) {
      REQUIRE(!std::string_view(error.what()).contains('\n'));
    }
  }
  CHECK(accepted > 20);
}

}  // namespace
}  // namespace piccolo::tally
