// Faults as text: printed faults can be parsed, and invalid text is refused on one line.

#include <fmt/format.h>

#include <array>

#include "cluster.hpp"
#include "piccolo/sim/fault_plan.hpp"
#include "property.hpp"

namespace piccolo::test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

std::string fault_error(const std::string& line, std::uint32_t nodes = 5) {
  const auto fault = parse_fault(line, listed_scene(nodes));
  return fault ? "" : fault.error();
}

std::string wrong_list(std::vector<std::string> lines) {
  std::vector<ListedFault> listed;
  for (std::string& line : lines) {
    listed.push_back({fmt::format("list:{}", listed.size() + 1), std::move(line)});
  }
  const auto plan = parse_fault_plan(listed, listed_scene(5));
  return plan ? "" : plan.error();
}

bool says(const std::string& text, const std::string& words) {
  INFO(text);
  CHECK(text.find('\n') == std::string::npos);
  return text.find(words) != std::string::npos;
}

constexpr std::array examples{
    "1.204s isolate n2 for 3s",
    "2s cut n1 -> n3 for 500ms",
    "2s partition n1 <-> n2 for 1s",
    "0s split n1,n3 from the others for 2s",
    "1ns leave only a ring for 2s",
    "4s delay n1 -> n2 by 150ms for 2s",
    "4s delay n1 <-> n2 by 150ms for 2s",
    "5s lose 20% n1 <-> n2 for 2s",
    "5s lose 0.0001% n1 -> n2 for 2s",
    "5s duplicate 12.5% n1 -> n2 for 2s",
    "5s reorder 100% n1 <-> n2 by up to 10ms for 2s",
    "5s hold n1 -> n2 for 2s",
    "5s throttle n1 <-> n2 to 5000B/s for 2s",
    "5s swizzle n1,n2,n3 for 2s #18446744073709551615",
    "3s hang up (RST) on a stream n1 <-> n2 #17",
    "3s hang up (FIN) on a stream n1 <-> n1 #0",
    "6s step the wall clock of n1 by -3s",
    "6s step the wall clock of n1 by 1h",
    "6s drift the clock of n1 by 20000ppm for 4s",
    "6s drift the clock of n1 by -100000ppm for 4s",
    "7s pause n2 for 800ms",
    "7s n1 refuses connections for 800ms",
    "0s refuse connect 3 from n1 to n2",
    "7s kill n1, restart in 800ms",
    "7s power off n1, back in 23s",
    "7s power off n1, back in 1s, losing #2,63",
    "7s power off n1, back in 1s, losing nothing",
    "7s kill n1, restart in 1s at its next sync",
    "7s kill n1, restart in 1s 20us after its 3rd append",
    "7s power off n1, back in 1s at its next \"vote written\"",
    "7s pause n1 for 1s at its next step",
    "7s take port 65535 of n1 for 1s",
    "7s restart n1 with its port taken for 1s",
    "7s n5 has no descriptors for 1s",
    "7s short reads and writes on n1 for 1s",
    "7s name n1 is unknown for 1s",
    "7s name n1 is not answered for 1s",
    "7s name n1 is answered 250ms late for 1s",
    "7s name n1 leads to n2 for 1s",
    "8s slow the disk of n1 by 5ms for 1s",
    "8s stall the disk of n1 for 1s",
    "8s fail writes to the disk of n1 for 1s",
    "8s fail syncs on n1 for 1s",
    "8s fail reads from the disk of n1 for 1s",
    "8s fill the disk of n1 for 1s",
    "8s tear writes on n1 for 1s",
    "8s flip a bit in a file of n1 #7",
    "8s misdirect writes on n1 for 1s",
    "8s replace the disk of n1, back in 1s",
    "8s ignore syncs on n1 for 1s",
    "8s drop udp packets n1 -> n2 for 1s",
    "8s drop tcp,ipv6,port=80,size>100,size<1400,idle>5s packets n1 <-> n2 for 1s",
    "8s refuse port=#2 packets n1 <-> all for 1s",
    "8s reset the sender of idle>350ms packets n1 -> n2 for 1s",
    "8s reset both ends of all packets n1 <-> n2 for 1s",
    "8s reset port=7 connections at n1 with n2",
    "8s reset all connections n1 <-> n2",
    "8s forget idle>2s connections leader <-> n2",
    "8s name n1 has a silent address for 1s",
    "8s name n1 has a refusing address for 1s",
    "8s move n1 to a new address, back in 1s",
    "8s suspend n1 for 1s",
    "8s recreate n1, back in 1s",
    "9s upgrade n1, restart in 1s",
    "9s stop n1, restart in 1s",
    "9s run action #2 of n1",
    "9s preempt n1 thread 1001 before counter+0x1160 #1 for 1ms",
    "9s preempt n1 thread 1000 after munmap #2 for 8ms",
    "9s kill leader, restart in 1s",
    "9s power off all, back in 1s",
    "9s delay leader <-> all by 1s for 1s",
    "9s split leader,n2 from the others for 1s",
    "9s fail syncs on leader for 1s in files data/*.wal at its next sync",
    "9s isolate n1 for 1s 1ms after the 2nd \"a \" of b\" of n2",
    "9s leave only a ring for 1s at the next sync of anyone"};

}  // namespace

TEST_CASE("the examples in the documentation are parsed and printed unchanged") {
  FaultScene scene = listed_scene(5);
  scene.roles = {"leader"};
  scene.upgradable = {0};
  scene.recreatable = {0};
  scene.actions = {0, 0};
  std::array<bool, fault_kinds> seen{};
  for (const char* const line : examples) {
    INFO(line);
    const auto fault = parse_fault(line, scene);
    REQUIRE(fault.has_value());
    // An hour is printed in seconds.
    if (std::string_view(line) != "6s step the wall clock of n1 by 1h") {
      CHECK(to_line(*fault, scene) == line);
    }
    seen[static_cast<std::size_t>(fault->kind)] = true;
  }
  for (const bool kind : seen) CHECK(kind);
}

TEST_CASE("every random fault can be printed and parsed") {
  rc::prop("for every seed and size", [](std::uint64_t seed) {
    const FaultScene scene =
        listed_scene(*rc::gen::inRange(2U, 9U), milliseconds(*rc::gen::inRange(1000, 120'000)));
    const FaultSet kinds = FaultSet::parse("all,dead-flow,new-address,suspend").value();
    for (const Fault& fault : draw_fault_plan(scene, kinds, seed)) {
      const std::string line = to_line(fault, scene);
      RC_LOG() << line << "\n";
      const auto again = parse_fault(line, scene);
      RC_ASSERT(again.has_value());
      RC_ASSERT(*again == fault);
      RC_ASSERT(line.find('"') == std::string::npos);
    }
  });
}

TEST_CASE("every combination of conditions on packets can be printed and parsed") {
  rc::prop("for every selector", [] {
    const auto is_set = [] { return *rc::gen::arbitrary<bool>(); };
    const FaultScene scene = listed_scene(2);
    Fault fault = parse_fault("1s drop all packets n1 -> n2 for 1s", scene).value();
    PacketSelector& packets = fault.packets;
    if (is_set()) packets.protocol = is_set() ? PacketProtocol::tcp : PacketProtocol::udp;
    if (is_set()) packets.family = is_set() ? Address::Family::v4 : Address::Family::v6;
    if (is_set()) packets.port = *rc::gen::arbitrary<std::uint16_t>();
    if (packets.port == 0 && is_set()) fault.pick = *rc::gen::arbitrary<std::uint16_t>();
    if (is_set()) packets.above_bytes = *rc::gen::inRange<std::uint16_t>(0, 1000);
    if (is_set()) packets.below_bytes = *rc::gen::inRange<std::uint16_t>(1001, UINT16_MAX);
    if (is_set()) packets.idle = Duration(*rc::gen::inRange<std::int64_t>(0, INT64_MAX));
    RC_ASSERT(parse_fault(to_line(fault, scene), scene).value() == fault);
  });
}

TEST_CASE("a selector that no packet can meet is refused with its fix") {
  const auto of = [](const std::string& selector) {
    return fault_error("1s drop " + selector + " packets n1 -> n2 for 1s");
  };
  CHECK(says(of("sctp"), "`sctp` does not select packets; use `all`, or some of tcp, udp"));
  CHECK(says(of("udp,"), "does not select packets"));
  CHECK(says(of("tcp,udp"), "give the protocol once"));
  CHECK(says(of("port=1,port=#2"), "give the port once"));
  CHECK(says(of("port=65536"), "use a number from 1 to 65535 after `port=`"));
  CHECK(says(of("size>0"), "use a number from 1 to 65535 after `size>`"));
  CHECK(says(of("size>100,size<101"), "no packet has a size within these limits"));
  CHECK(says(of("idle>5"), "`5` is not a time"));
  CHECK(says(of("icmp,port=1"), "ICMP has no ports"));
  CHECK(says(fault_error("1s reset the sender of udp packets n1 -> n2 for 1s"), "only TCP"));
  CHECK(says(fault_error("1s forget size>9 connections n1 <-> n2"), "a connection has no size"));
  CHECK(says(fault_error("1s drop udp n1 -> n2 for 1s"),
             "use `drop SELECTOR packets HOST -> HOST for TIME`"));
}

namespace {

// A line of the documentation with some characters changed, removed or added.
std::string misspelled() {
  std::string line = examples.at(*rc::gen::inRange<std::size_t>(0, examples.size()));
  const int slips = *rc::gen::inRange(1, 6);
  for (int slip = 0; slip < slips; ++slip) {
    const auto at = *rc::gen::inRange<std::size_t>(0, line.size() + 1);
    const bool likely = *rc::gen::arbitrary<bool>();
    const char c = likely ? *rc::gen::elementOf(std::string("0123456789 -.,<>#%nsmhup"))
                          : *rc::gen::arbitrary<char>();
    line.replace(at, *rc::gen::inRange<std::size_t>(0, 3), *rc::gen::inRange<std::size_t>(0, 3), c);
  }
  return line;
}

}  // namespace

TEST_CASE("any line is either a fault that can be printed and parsed, or refused") {
  rc::prop("any misspelled line", [] {
    const FaultScene scene = listed_scene(5);
    const std::string line = misspelled();
    RC_LOG() << line << "\n";
    const auto fault = parse_fault(line, scene);
    if (!fault) {
      RC_ASSERT(!fault.error().empty());
      RC_ASSERT(fault.error().size() < 1000);
      return;
    }
    RC_ASSERT(complaint_about(*fault, scene) == "");
    const auto again = parse_fault(to_line(*fault, scene), scene);
    RC_ASSERT(again.has_value());
    RC_ASSERT(*again == *fault);
  });
}

TEST_CASE("additional blanks between words are ignored") {
  CHECK(parse_fault("  2s\tisolate  n2 for 3s \r", listed_scene(3)) ==
        parse_fault("2s isolate n2 for 3s", listed_scene(3)));
}

TEST_CASE("the name of a node can stand for its host") {
  FaultScene scene = listed_scene(4);
  scene.hosts = {"h1", "h2"};
  scene.host_of = {0, 1, 0, 1};
  const auto fault = parse_fault("2s cut n3 -> h2 for 1s", scene);
  REQUIRE(fault.has_value());
  CHECK(to_line(*fault, scene) == "2s cut h1 -> h2 for 1s");
  const auto pause = parse_fault("2s pause n3 for 1s", scene);
  REQUIRE(pause.has_value());
  CHECK(pause->subjects == std::vector<std::uint32_t>{2});
  CHECK(says(parse_fault("2s cut n1 -> n3 for 1s", scene).error(), "names h1 twice"));
  CHECK(says(parse_fault("2s pause h1 for 1s", scene).error(), "there is no node `h1`"));
}

TEST_CASE("an invalid line suggests the most similar form") {
  CHECK(says(fault_error("2s isolat n2 for 3s"), "use `isolate HOST for TIME`"));
  CHECK(says(fault_error("2s isolate n2"), "use `isolate HOST for TIME`"));
  CHECK(says(fault_error("2s pauze n2 for 3s"), "use `pause NODE for TIME`"));
  CHECK(says(fault_error("2s hold n1 -> n2"), "use `hold HOST -> HOST for TIME`"));
  CHECK(says(fault_error("2s lose 20 n1 <-> n2 for 3s"), "use `lose N% HOST <-> HOST for TIME`"));
  CHECK(says(fault_error("2s xyzzy"), "is not a fault; use one such as"));
  CHECK(says(fault_error("2s"), "missing fault"));
  CHECK(says(fault_error(""), "missing fault"));
}

TEST_CASE("a line that begins with the name of a kind is shown all forms of that kind") {
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    for (const char* const rest : {"", " n1", " n1 -> n2 for 1s please"}) {
      const std::string error = fault_error("1s " + std::string(fault_kind_name(kind)) + rest);
      for (const std::string& form : fault_lines(kind)) CHECK(says(error, "`" + form + "`"));
    }
  }
  CHECK(fault_error("1s crash n1").ends_with("use `kill NODE, restart in TIME`"));
  CHECK(says(fault_error("1s power loss n1"), "use `power off HOST, back in TIME"));
  CHECK(says(fault_error("1s clock_step n1"), "use `step the wall clock of HOST by [-]TIME`"));
  CHECK(says(fault_error("1s stalls n1"), "`pause NODE for TIME` or `suspend HOST for TIME`"));
}

TEST_CASE("the kind `crash` is also called `kill`, but is stored under its first name") {
  CHECK(FaultSet::parse("kill,hup").value().to_string() == "hup,crash");
  CHECK(FaultSet::parse("all,-kill").value() == FaultSet::parse("all,-crash").value());
}

TEST_CASE("an unknown name suggests a similar one") {
  CHECK(says(fault_error("2s isolate n9 for 3s"), "there is no host `n9`; did you mean `n1`?"));
  CHECK(says(fault_error("2s pause m3 for 3s"), "there is no node `m3`"));
  CHECK(says(fault_error("2s split n1,,n2 from the others for 3s"), "there is no host ``"));
}

TEST_CASE("invalid times are refused") {
  CHECK(says(fault_error("-2s isolate n1 for 3s"), "`-2s` is negative"));
  CHECK(says(fault_error("2s isolate n1 for -3s"), "`-3s` is negative"));
  CHECK(says(fault_error("2s delay n1 -> n2 by -1s for 3s"), "`-1s` is negative"));
  CHECK(says(fault_error("x isolate n1 for 3s"), "must begin with its time: `x` is not a time"));
  CHECK(says(fault_error("2s isolate n1 for 9999999999h"), "292 years"));
  CHECK(says(fault_error("9999999999h isolate n1 for 1s"), "292 years"));
  CHECK(says(fault_error("2s isolate n1 for 0s"), "has no effect"));
  CHECK(says(fault_error("6s step the wall clock of n1 by 0s"), "has no effect"));
  CHECK(says(fault_error("6s step the wall clock of n1 by --3s"), "negative"));
}

TEST_CASE("a fault that ends after the run is refused") {
  CHECK(says(fault_error("29s isolate n1 for 2s"), "use at most 1s for a fault at 29s"));
  CHECK(says(fault_error("29s isolate n1 for 2562047h"), "use at most 1s for a fault at 29s"));
  CHECK(says(fault_error("30s isolate n1 for 1s"), "use a time before 30s"));
  CHECK(says(fault_error("2562047h step the wall clock of n1 by -3s"), "use a time before 30s"));
  CHECK(fault_error("29s isolate n1 for 1s") == "");
}

TEST_CASE("amounts out of range are refused") {
  CHECK(says(fault_error("5s lose 0% n1 <-> n2 for 2s"), "such as 20%"));
  CHECK(says(fault_error("5s lose 100.0001% n1 <-> n2 for 2s"), "such as 20%"));
  CHECK(says(fault_error("5s lose 1.00001% n1 <-> n2 for 2s"), "such as 20%"));
  CHECK(says(fault_error("5s lose .5% n1 <-> n2 for 2s"), "such as 20%"));
  CHECK(says(fault_error("5s lose 1.% n1 <-> n2 for 2s"), "such as 20%"));
  CHECK(says(fault_error("5s lose -1% n1 <-> n2 for 2s"), "such as 20%"));
  CHECK(
      says(fault_error("6s drift the clock of n1 by 100001ppm for 4s"), "-100000ppm to 100000ppm"));
  CHECK(says(fault_error("6s drift the clock of n1 by -100001ppm for 4s"),
             "-100000ppm to 100000ppm"));
  CHECK(says(fault_error("6s drift the clock of n1 by 0ppm for 4s"), "has no effect"));
  CHECK(says(fault_error("6s drift the clock of n1 by 1e3ppm for 4s"), "such as 20000ppm"));
  CHECK(says(fault_error("7s take port 0 of n1 for 1s"), "1 to 65535"));
  CHECK(says(fault_error("7s take port 65536 of n1 for 1s"), "1 to 65535"));
  CHECK(says(fault_error("5s throttle n1 -> n2 to 0B/s for 2s"), "such as 5000B/s"));
  CHECK(says(fault_error("5s throttle n1 -> n2 to 99999999999999999999B/s for 2s"),
             "such as 5000B/s"));
  CHECK(says(fault_error("5s swizzle n1 for 2s #-1"), "an integer"));
}

TEST_CASE("delays must be positive and at most an hour") {
  for (const char* const line :
       {"5s delay n1 -> n2 by {} for 2s", "5s delay n1 <-> n2 by {} for 2s",
        "5s reorder 10% n1 -> n2 by up to {} for 2s", "5s name n1 is answered {} late for 2s"}) {
    const auto with = [&](std::string_view time) {
      std::string text = line;
      return fault_error(text.replace(text.find("{}"), 2, time));
    };
    CHECK(says(with("0s"), "has no effect"));
    CHECK(says(with("3600.000000001s"), "is more than 3600s"));
    CHECK(says(with("2562047h"), "use a time such as 150ms"));
    CHECK(with("1ns") == "");
    CHECK(with("1h") == "");
  }
}

TEST_CASE("impossible topologies are refused") {
  CHECK(says(fault_error("2s cut n1 -> n1 for 1s"), "names n1 twice"));
  CHECK(says(fault_error("2s hold n2 <-> n2 for 1s"), "names n2 twice"));
  CHECK(says(fault_error("2s name n2 leads to n2 for 1s"), "names n2 twice"));
  CHECK(says(fault_error("2s swizzle n1,n2,n1 for 1s #1"), "names n1 twice"));
  CHECK(says(fault_error("2s leave only a ring for 1s", 3), "a ring needs at least 4 hosts"));
  CHECK(says(fault_error("2s split n1,n2,n3 from the others for 1s", 3), "hosts on both sides"));
  CHECK(says(fault_error("2s split n1 from the others for 1s", 1), "needs 2 hosts"));
  CHECK(fault_error("2s leave only a ring for 1s", 4) == "");
}

TEST_CASE("contradictory faults are refused with both places") {
  const char* const drift = "2s drift the clock of n1 by 20000ppm for 4s";
  CHECK(says(wrong_list({drift, "1s pause n1 for 1s", "5s drift the clock of n1 by 1ppm for 1s"}),
             "list:3: `drift the clock of n1 by 20000ppm for 4s` is already active from 2s to 6s, "
             "by list:1"));
  CHECK(says(wrong_list({drift, "1s drift the clock of n1 by 1ppm for 2s"}), "list:2"));
  CHECK(wrong_list({drift, "6s drift the clock of n1 by 1ppm for 1s"}) == "");
  CHECK(wrong_list({drift, "3s drift the clock of n2 by 1ppm for 1s"}) == "");
  for (const char* const what :
       {"power off n1, back in", "kill n1, restart in", "pause n1 for", "n1 has no descriptors for",
        "name n1 is unknown for", "restart n1 with its port taken for"}) {
    const std::string first = fmt::format("2s {} 3s", what);
    const std::string second = fmt::format("3s {} 3s", what);
    CHECK(says(wrong_list({first, second}), "let one end before the other begins"));
  }
  CHECK(
      says(wrong_list({"2s take port 80 of n1 for 3s", "3s restart n1 with its port taken for 3s"}),
           "list:2"));
  for (const char* const what :
       {"isolate n1 for", "n1 refuses connections for", "lose 20% n1 -> n2 for",
        "short reads and writes on n1 for", "hold n1 -> n2 for"}) {
    const std::string first = fmt::format("2s {} 3s", what);
    CHECK(wrong_list({first, first}) == "");
  }
}

TEST_CASE("a list of faults is sorted by time, and errors name the place") {
  const std::vector<ListedFault> lines{{"a", "5s isolate n1 for 1s"},
                                       {"b", "2s isolate n2 for 1s"}};
  const auto plan = parse_fault_plan(lines, listed_scene(3));
  REQUIRE(plan.has_value());
  CHECK(plan->front().at == seconds(2));
  CHECK(says(wrong_list({"5s isolate n1 for 1s", "5s isolate n6 for 1s"}),
             "list:2: there is no host"));
}

TEST_CASE("a run with listed faults has no other faults") {
  Cluster cluster(3, FaultSet::all(), seconds(5));
  cluster.scenario.heal = sim::Heal::all;
  cluster.scenario.listed = {{"", "1s partition n1 <-> n2 for 3s"},
                             {"", "500ms hang up (RST) on a stream n1 <-> n3 #4"}};
  const sim::RunResult run = cluster.run(7);
  CHECK_FALSE(run.violation.has_value());
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    const bool listed = kind == FaultKind::partition || kind == FaultKind::hup;
    CHECK((run.totals.faults[kind].injected > 0) == listed);
    CHECK(enabled_faults(cluster.scenario).has(kind) == listed);
  }
}

TEST_CASE("the same faults give the same run, whether listed or random") {
  int compared = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Cluster drawn;
    Cluster listed;
    drawn.scenario.heal = sim::Heal::all;  // as with listed faults
    drawn.scenario.profile.steady = true;  // otherwise the plan depends on the run
    listed.scenario.listed.emplace();
    FaultScene scene = listed_scene(5);
    scene.exchange = Duration(0);
    for (const Fault& fault :
         draw_fault_plan(scene, enabled_faults(drawn.scenario), seed, drawn.scenario.profile)) {
      listed.scenario.listed->push_back({"drawn", to_line(fault, scene)});
    }
    // One seed in four places several nodes on one machine, which lists never do.
    if (drawn.run(seed).trace_hash == listed.run(seed).trace_hash) ++compared;
  }
  CHECK(compared >= 10);
}

}  // namespace piccolo::test
