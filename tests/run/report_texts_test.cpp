// The parts of a report that work on text: readable faults, and the numbers that a path avoids.

#include <string>
#include <utility>
#include <vector>

#include "faults/readable_faults.hpp"
#include "property.hpp"
#include "run/machine_numbers.hpp"

namespace piccolo::test::report_texts {

TEST_CASE("a readable fault has rounded times, and only the remarks that help a reader") {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"stop db, restart in 245.591325ms 256us after the 3rd request of anyone (aimed at anyone)",
       "stop db, restart in 246ms; triggered 256us after the 3rd request"},
      {"power off db, back in 999.7ms, tearing pages 8.004us after its next append (aimed at all)",
       "power off db, back in 1s, tearing pages; triggered 8us after its next append"},
      {"power off db, back in 1ms, losing unsynced data in files a.*.1234ms at its next sync",
       "power off db, back in 1ms, losing unsynced data in files a.*.1234ms; triggered at its next "
       "sync"},
      {"ended: isolate n1 for 1620.4s (aimed at busiest)",
       "ended: isolate n1 for 1620s (aimed at the busiest node)"},
      {"kill n2, restart in 1s at its next \"vote (2) cast\" (aimed at leader) (n2 had the value)",
       "kill n2, restart in 1s (aimed at leader); triggered at its next \"vote (2) cast\" (n2 had "
       "the value)"},
      {"hang up (RST) on a stream c <-> s #696223 at the 3rd request of s (between c and s)",
       "hang up (RST) on a stream c <-> s; triggered at the 3rd request of s (between c and s)"},
      {"step the wall clock of n1 by -5.76043949s", "step the wall clock of n1 by -5.76s"},
      {"delay all links by 180.04us and rarely up to 316.42241ms more for 30s",
       "delay all links by 180us and rarely up to 316ms more for 30s"}};
  for (const auto& [exact, readable] : cases) CHECK(readable_fault(exact) == readable);
  for (const char* const text :
       {"preempt db thread 2 before main+0x10 #3 for 1.2345ms", "pause n1 for 1.2345s or so",
        "damage: a bit of `a` has flipped", "power off db, back in 1s, losing #0,2", ""})
    CHECK(readable_fault(text) == text);
}

TEST_CASE("a readable report changes only its faults and their losses") {
  CHECK(readable_report("a (#1)\n"
                        "    1.000000  fault: power off db, back in 1.23456s\n"
                        "    1.000000    page 0 of `a (#7)` kept its old content (#1), and 2 more\n"
                        "    1.100000  db: fault: pause n1 for 1.23456s (#2)\n"
                        "    1.200000    indented output (#3)\n"
                        "  GET a; hit by `pause db for 1.23456s` at 1.000000 s") ==
        "a (#1)\n"
        "    1.000000  fault: power off db, back in 1.23s\n"
        "    1.000000    page 0 of `a (#7)` kept its old content, and 2 more\n"
        "    1.100000  db: fault: pause n1 for 1.23456s (#2)\n"
        "    1.200000    indented output (#3)\n"
        "  GET a; hit by `pause db for 1.23s` at 1.000000 s");
}

TEST_CASE("a readable line of a log changes only a fault or a loss") {
  CHECK(readable_log_line("    1.000000  *     fault: pause db for 1.23456s") ==
        "    1.000000  *     fault: pause db for 1.23s");
  CHECK(readable_log_line("    1.000000  db    power loss: the name `a` was rolled back (#2)") ==
        "    1.000000  db    power loss: the name `a` was rolled back");
  CHECK(readable_report("log:\n  1.000000  *     fault: pause db for 1.23456s") ==
        "log:\n  1.000000  *     fault: pause db for 1.23s");
  const std::string other = "    1.000000  db    fault: pause db for 1.23456s (#2)";
  CHECK(readable_log_line(other) == other);
}

TEST_CASE("any text can be made readable, and keeps its lines") {
  rc::prop("of pieces of reports", [] {
    const auto piece = rc::gen::element<std::string>(
        "\n", " ", "  ", "1.5  ", "fault: ", "pause n1 for ", "kill a, restart in ", "1.23456s",
        "-", "9223372036.854775807s", " at its next ", " after the 2nd ", "\"", " (", ")", " (#",
        "`", "(aimed at ", " of anyone", " in files ", "; hit by `", "` at ",
        "ended: ", "pid 1043");
    std::string text;
    for (const std::string& each : *rc::gen::container<std::vector<std::string>>(piece))
      text += each;
    RC_ASSERT(std::ranges::count(readable_report(text), '\n') == std::ranges::count(text, '\n'));
    if (!text.contains("fault: ") && !text.contains("; hit by `"))
      RC_ASSERT(readable_report(text) == text);
    const std::size_t size = text.size();
    sim::blank_machine_numbers(text);
    RC_ASSERT(text.size() == size);
  });
}

TEST_CASE("a path does not follow the numbers of the machine") {
  const auto keeps_number = [](std::string text) {
    sim::blank_machine_numbers(text);
    return text.contains("1043");
  };
  for (const char* const text :
       {"after `2026-01-01 00:00:01.250 UTC [1043] PANIC: no`", "`1043:M 01 Jan 2026 # error`",
        "Jan 1 00:00:01 db sshd[1043]: no", "server process (PID 1043) was terminated",
        "{\"pid\": 1043}", "process id 1043", "E0101 00:00:01.000 1043 log.cc:7] no", "port=1043",
        "read only 1043 bytes", "[2026-01-01 00:00:00 +0000] [1043] [ERROR] boot"}) {
    INFO(text);
    CHECK_FALSE(keeps_number(text));
  }
  for (const char* const text :
       {"no order 1043", "00:00:01 UTC [1001] ERROR: order 1043 exists", "expected [1043], got []",
        "id=1043", "`1043` is missing", "order_id: 1043", "00:00:01\n1043", "pid order-1043",
        "offset 1043 was acknowledged", "12:00:01 ERROR 1043 is missing"}) {
    INFO(text);
    CHECK(keeps_number(text));
  }
}

}  // namespace piccolo::test::report_texts
