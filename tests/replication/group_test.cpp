// Scripted situations of a simulated group, which the campaigns of its world do not reach.

#include <string>
#include <utility>

#include "lab.hpp"

namespace piccolo::tally {
namespace {

struct Other : Tally {
  static constexpr std::string_view name = "Other";
};

template <class... Fields>
std::string encoded(const Fields&... fields) {
  return rpc::Codec<std::tuple<Fields...>>::encode({fields...});
}

TEST_CASE("a command that could not be applied does not reach the log") {
  Lab lab(1);
  lab.nodes[0].options.request_bytes_max = 2000;
  lab.start<Tally>(0);
  const std::string key = "a";
  CHECK(lab.send("Subtract", encoded(key, 1)) == words(Error::unknown_request));
  CHECK(lab.send("Add", encoded(1, key)) == words(Error::bad_request));
  CHECK(lab.send("Add", "\xff") == words(Error::bad_request));
  CHECK(lab.send("Add", encoded(key, 1, 2)) == words(Error::unknown_request));
  CHECK(lab.send(Add{std::string(2001, 'a'), 1}) == words(Error::too_large));
  CHECK(lab.send(Add{std::string(100'000, 'a'), 1}) == words(Error::too_large));
  CHECK(lab.send("Add", encoded(key, 1), 1, "Other") == words(Error::other_application));
  CHECK(lab.nodes[0].status().commands == 0);
  CHECK(lab.send(Add{std::string(1990, 'a'), 1}) == "1");
}

TEST_CASE("an exception in apply stops the member until a corrected version starts") {
  Lab lab(1);
  lab.start<Tally>(0);
  CHECK(lab.send(Add{"a", 1}) == "1");
  CHECK(lab.send(Add{"poison", 5}) == words(Error::outcome_unknown));
  for (int start = 0; start < 2; ++start) {
    CHECK(lab.nodes[0].outcome == failure(make_error_code(Error::machine_failed)));
    CHECK(std::exchange(lab.nodes[0].log.text, "")
              .contains("of the log, because `apply` of the command `Add` threw an exception: this "
                        "key is poisoned"));
    lab.start<Tally>(0);
  }
  lab.start<Tally2>(0);
  CHECK(lab.send(Sum{}) == "6");
}

TEST_CASE("a new command is refused until all members know it") {
  Lab lab(3);
  for (ProcessId node = 0; node < 3; ++node) lab.start<Tally>(node);
  CHECK(lab.send(Add{"a", 4}) == "4");
  lab.start<Tally2>(0);
  lab.start<Tally2>(1);
  CHECK(lab.send(Clear{"a"}) == words(Error::not_upgraded));
  CHECK(lab.send("Clear", rpc::Codec<Clear>::encode({"a"}), 1) == words(Error::not_upgraded));
  lab.stop(2);
  CHECK(lab.send(Sum{}) == words(Error::not_upgraded));
  lab.start<Tally>(1);  // until then, a member can go back
  CHECK(lab.send(Add{"b", 1}) == "1");
  lab.start<Tally2>(2);
  lab.start<Tally2>(1);
  CHECK(lab.send(Clear{"a"}) == "done");
  CHECK(lab.send(Sum{}) == "1");
  lab.start<Tally>(2);
  CHECK(lab.nodes[2].outcome == failure(Errc::unknown_version));
}

TEST_CASE("a client finds the leader after stale names have led it to a member that knows none") {
  Lab lab(3);
  for (const ProcessId node : {0U, 1U, 2U}) lab.start<Tally>(node);
  for (const HostId host : {0U, 1U}) lab.world.inject(Partition{host, 2}).detach();
  lab.pass(3s);
  for (const HostId host : {0U, 1U}) {
    lab.world.inject(NameTrouble{host, NameTrouble::What::moved, {}, 2})
        .heal_at(lab.world.now() + 100ms);
  }
  CHECK(lab.send(Add{"a", 1}) == "1");
}

TEST_CASE("a member that diverges is reported, and does not lead") {
  Lab lab(3);
  lab.start<Skewed>(0);
  lab.start<Tally>(1);
  lab.start<Tally>(2);
  REQUIRE(lab.nodes[0].status().role == "leader");
  CHECK(!lab.nodes[1].status().has_diverged);
  CHECK(lab.send(Add{"a", 1}) == "2");
  lab.pass(5s);
  CHECK(lab.nodes[0].status().problem == "its state differs from that of the majority");
  CHECK(lab.nodes[1].status().has_diverged);
  CHECK(lab.nodes[1].log.text.contains("[n1:7001] has diverged"));
  CHECK(lab.send(Get{"a"}) == "1");
}

TEST_CASE("members of different applications refuse each other's connections and directories") {
  Lab lab(2);
  lab.start<Tally>(0);
  lab.start<Other>(1);
  CHECK(lab.nodes[0].log.text.contains("runs `Other`, but this member runs `Tally`"));
  CHECK(lab.nodes[0].status().commit_index == 0);
  lab.start<Tally>(1);
  CHECK(lab.nodes[1].outcome == failure(Errc::foreign_data));
  CHECK(lab.nodes[1].log.text.contains("The directory belongs to `Other`"));
}

Task<Result<void>> create_log_directory(Env& env, Lab::Node& /*node*/) {
  co_return co_await env.storage.create_folder("log");
}

TEST_CASE("a directory with the files of another program is not repaired") {
  Lab lab(2);
  lab.nodes[0].run = &create_log_directory;
  lab.world.start(0);
  lab.pass(1s);
  lab.start<Tally>(0);
  CHECK(lab.nodes[0].outcome == failure(Errc::foreign_data));
  CHECK(lab.nodes[0].log.text.contains("contains `log`, but no member of `Tally`"));
}

TEST_CASE("a damaged member gets the state from the others, and a single one says what to do") {
  for (const ProcessId count : {1U, 3U}) {
    Lab lab(count);
    for (ProcessId node = 0; node < count; ++node) lab.start<Tally>(node);
    CHECK(lab.send(Add{"a", 1}) == "1");
    lab.stop(0);
    lab.world.inject(BitFlip{0, 20, "identity"});
    lab.start<Tally>(0);
    if (count == 1) {
      CHECK(lab.nodes[0].outcome == failure(Errc::damaged_data));
      CHECK(lab.nodes[0].log.text.contains("Restore a backup"));
    } else {
      CHECK(lab.nodes[0].log.text.contains("Repaired"));
      CHECK(lab.nodes[0].status().commands == 1);
    }
  }
}

TEST_CASE("sessions expire by their age and by their number") {
  Lab lab(1);
  lab.nodes[0].options.session_timeout = 10s;
  lab.nodes[0].options.sessions_max = 3;
  lab.start<Tally>(0);
  for (int client = 1; client <= 5; ++client)
    CHECK(lab.send(Add{"a", 1}) == std::to_string(client));
  CHECK(lab.nodes[0].status().sessions == 3);
  lab.pass(11s);
  CHECK(lab.send(Add{"a", 1}) == "6");
  CHECK(lab.nodes[0].status().sessions == 1);
}

}  // namespace
}  // namespace piccolo::tally
