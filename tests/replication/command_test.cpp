// The command line of a replicated service: its words, its values, and the verdict of `status`.

#include <string>
#include <vector>

#include "catch.hpp"
#include "command/arguments.hpp"
#include "command/group_status.hpp"
#include "tally.hpp"

namespace piccolo::tally {
namespace {

using replication::Status;
using replication::detail::Arguments;
using replication::detail::GroupStatus;
using replication::detail::UsageError;

Arguments parsed(const std::vector<std::string>& words) { return Arguments(words); }

TEST_CASE("`call` refuses numbers that are not finite") {
  double field = 0;
  for (const char* const word : {"nan", "-nan", "NaN", "inf", "-inf", "infinity", "1e999"})
    CHECK(replication::detail::parse_word(word, field) == "a number that fits the field");
  CHECK(replication::detail::parse_word("-1.5e3", field).empty());
  CHECK(field == -1500);
  float small = 0;
  CHECK(!replication::detail::parse_word("1e39", small).empty());
}

TEST_CASE("different replies of `call` never look alike") {
  const auto text = [](const std::vector<std::string>& value) {
    return replication::detail::exact_text_of(rpc::Codec<std::vector<std::string>>::encode(value),
                                              nullptr);
  };
  CHECK(text({"a", "b"}) == R"(["a", "b"])");
  CHECK(text({"a\", \"b"}) == R"(["a\", \"b"])");
  CHECK(text({"\n"}) != text({"\\n"}));
  CHECK(text({"\n"}) != text({"\\x0a"}));
  CHECK(text({"\n"}) != text({"\r"}));
  CHECK(!text({"\n"}).contains('\n'));
}

TEST_CASE("the command line takes the words of the store, and those of 0.6.0") {
  for (const auto& [verb, old] :
       {std::pair("add", "add-member"), std::pair("remove", "remove-member"),
        std::pair("lead", "transfer-leadership")}) {
    for (const Arguments& each : {parsed({old, "n4:7001", "--to", "a:1,b:2"}),
                                  parsed({"member", verb, "n4:7001", "a:1", "b:2"})}) {
      CHECK(each.command() == std::string("member ") + verb);
      CHECK(each.operands() == std::vector<std::string>{"n4:7001"});
      CHECK(each.text("to") == "a:1,b:2");
    }
  }
  for (const Arguments& each :
       {parsed({"backup", "file", "--to", "a:1", "--ca", "c", "--identity", "me", "--timeout=5s"}),
        parsed({"backup", "-o", "file", "a:1", "--cacert", "c", "--cert", "me.crt", "--key",
                "me.key", "--timeout", "5s"})}) {
    CHECK(each.text("output") == "file");
    CHECK(each.text("to") == "a:1");
    CHECK(each.text("cacert") == "c");
    CHECK(each.text("cert") == "me.crt");
    CHECK(each.text("key") == "me.key");
    CHECK(each.duration("timeout") == std::chrono::seconds(5));
  }
  CHECK(parsed({"member", "list", "a:1", "--json"}).command() == "status");
  CHECK_THROWS_AS(parsed({"status", "a:1", "--identity=me", "--ca=c", "--cacert=d"}), UsageError);
  CHECK_THROWS_AS(parsed({"status", "a:1", "--identity=me", "--cert=c"}), UsageError);
  CHECK_THROWS_AS(parsed({"status", "a:1", "--cacert=c"}), UsageError);
  CHECK_THROWS_AS(parsed({"backup", "-o", "f", "--to=a:1", "--directory=d"}), UsageError);
  CHECK_THROWS_AS(parsed({"member", "a:1"}), UsageError);
}

// ---- status ----

// n1 leads.
std::vector<Status> healthy_group() {
  std::vector<Status> group(3);
  for (std::size_t node = 0; node < group.size(); ++node) {
    Status& status = group[node];
    status.application = "Tally";
    status.address = "n" + std::to_string(node + 1) + ":7001";
    status.role = node == 0 ? "leader" : "follower";
    status.leader = "n1:7001";
    status.problem = "";
    status.term = status.version = status.newest_version = 1;
    status.protocol = status.format = status.newest_format = 2;
    status.group = 0xab;
    status.commands = 5;
    for (const char* const address : {"n1:7001", "n2:7001", "n3:7001"})
      status.members.push_back(
          {address, "voter", address == status.address ? "self" : "connected"});
  }
  return group;
}

GroupStatus status_of(const std::vector<Status>& answers) {
  GroupStatus status("Tally");
  for (const Status& each : answers) status.add(HostPort(each.address.substr(0, 2), 7000), each);
  return status;
}

void expect_problem(const GroupStatus& status, std::string_view part) {
  INFO(status.text());
  CHECK(!status.is_healthy());
  CHECK(status.text().contains(part));
  CHECK(status.json().contains("\"healthy\": false"));
}

TEST_CASE("`status` shows a healthy group as text and as JSON") {
  std::vector<Status> group = healthy_group();
  group.resize(1);
  group[0].format = 1;
  group[0].held_back = "n3:7001 runs with --hold-versions";
  const GroupStatus status = status_of(group);
  CHECK(status.is_healthy());
  CHECK(!status.lacks_leader());
  CHECK(status.text() == "n1:7000: member n1:7001, leader, version 1 of 1, 5 commands, ready\n");
  CHECK(status.remarks() ==
        "group 00000000000000ab, format 1 of 2, not upgraded because n3:7001 runs with "
        "--hold-versions\n");
  for (const char* const part :
       {R"("healthy": true)", R"("leader": "n1:7001")", R"("group": "00000000000000ab")",
        R"("commands": 5)", R"("ready": true, "problem": null)", R"("problems": [])"})
    CHECK(status.json().contains(part));
}

TEST_CASE("`status` fails for each problem of a member") {
  const auto with = [](std::size_t node, void (*change)(Status&)) {
    std::vector<Status> group = healthy_group();
    change(group[node]);
    return status_of(group);
  };
  CHECK(with(0, [](Status&) {}).is_healthy());
  expect_problem(with(2, [](Status& own) { own.group = 0xcd; }), "belong to different groups");
  expect_problem(with(2, [](Status& own) { own.has_diverged = true; }), "DIVERGED");
  expect_problem(with(2, [](Status& own) { own.application = "Bank"; }), "it runs `Bank`");
  expect_problem(with(2, [](Status& own) { own.warning = "lists only 1"; }),
                 "n3:7001 lists only 1");
  expect_problem(with(0, [](Status& own) { own.members[2].problem = "is far behind"; }),
                 "n3:7001 is far behind");
  const GroupStatus quoted = with(1, [](Status& own) { own.problem = "a \"b\"\nc"; });
  expect_problem(quoted, "not ready: a \"b\"");
  CHECK(quoted.json().contains(R"("problem": "a \"b\"\\)"));
  GroupStatus silent = status_of(healthy_group());
  silent.add(HostPort("n4", 7000), failure(std::errc::timed_out));
  expect_problem(silent, "n4:7000: no answer");
}

TEST_CASE("`status` fails for separate groups of 0.6.0, which have no id") {
  std::vector<Status> group = healthy_group();
  for (Status& status : group) {
    status.group = 0;
    status.role = "leader";
    status.leader = status.address;
    status.members = {{status.address, "voter", "self"}};
  }
  expect_problem(status_of(group), "does not belong to the group that n1:7001 leads");
}

TEST_CASE("`status` of a group of 0.6.0 has the word `leader` only in the leader's line") {
  std::vector<Status> group = healthy_group();
  for (Status& status : group) status.group = 0;
  const std::string text = status_of(group).text() + status_of(group).remarks();
  CHECK(text.ends_with("because n1:7001 was built with an earlier Piccolo\n"));
  CHECK(text.find("leader") == text.rfind("leader"));
}

TEST_CASE("`status` of a follower asks the leader about the other members") {
  std::vector<Status> group = healthy_group();
  GroupStatus status = status_of({group[1]});
  CHECK(status.lacks_leader());
  status.set_leader(group[0]);
  CHECK(status.is_healthy());
  group[0].members[2].state = "connection refused";
  status.set_leader(group[0]);
  expect_problem(status, "the leader cannot reach the member n3:7001");
  status.set_leader(failure(std::errc::timed_out));
  expect_problem(status, "the leader does not answer");
}

}  // namespace
}  // namespace piccolo::tally
