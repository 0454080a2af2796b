#include <fstream>
#include <iterator>

#include "output/case_times.hpp"
#include "output/failed_cases.hpp"
#include "piccolo/config/printable.hpp"
#include "property.hpp"

namespace piccolo::programs {
namespace {

// Each runner wrote its file for three cases: one passes, one is refused, and one gets 14 instead
// of 7. The source, the stack or the log of the third also has the word "refused".
std::string junit_sample(const std::string& runner) {
  std::ifstream file(PICCOLO_JUNIT_SAMPLES "/" + runner + ".xml");
  return {std::istreambuf_iterator<char>(file), {}};
}

std::string only_message(const std::string& xml) {
  const auto file = parse_junit(xml);
  return file ? failed_cases(*file).at(0).message : file.error();
}

TEST_CASE("junit: the message of a case has neither its source nor its log") {
  for (const char* const runner : {"pytest", "go", "jest", "node", "catch2", "googletest"}) {
    const std::vector<FailedCase> cases = failed_cases(parse_junit(junit_sample(runner)).value());
    INFO(runner);
    REQUIRE(cases.size() == 2);
    INFO(cases[0].message + " | " + cases[1].message);
    CHECK(cases[0].name.ends_with("outage"));
    CHECK(cases[0].message.contains("connection refused"));
    CHECK(cases[1].name.ends_with("bug"));
    CHECK(cases[1].message.contains("14"));
    CHECK(!cases[1].message.contains("refused"));
  }
}

TEST_CASE("junit: a failure that node:test only counts is not lost") {
  const std::string start =
      "<testsuites><testsuite><testcase/></testsuite><testsuite><testcase><failure/></testcase>"
      "<testcase><failure/></testcase></testsuite>";
  CHECK(parse_junit(start + "<!-- fail 3 --></testsuites>").value().failures.size() == 2);
  CHECK(parse_junit(start + "<!-- fail 4 --></testsuites>").value().failures.size() == 3);
}

TEST_CASE("junit: encodings, colours and line ends do not matter") {
  const auto with = [](const std::string& body) {
    return "<testsuite>\r\n\t<testcase name='a'><failure>" + body +
           "</failure></testcase></testsuite>";
  };
  CHECK(only_message("\xef\xbb\xbf" + with("\x1b[31mnot\x1b[0m\r\n<![CDATA[<é>]]>")) == "not <é>");
  CHECK(only_message("\n<?xml version='1.0' encoding='ISO-8859-1'?>" + with("\xe9")) == "é");
  CHECK(only_message(with("\x01\xff")) == "\\x01\\xff");
  std::string wide = "\xff\xfe";
  for (const char c : with("wide")) wide += {c, '\0'};
  CHECK(only_message(wide) == "wide");
}

TEST_CASE("junit: another file is refused") {
  CHECK(only_message("<testsuite>\n<testcase>").starts_with("line 2: no element found"));
  CHECK(only_message("<html/>").contains("begins with `<html>`"));
  CHECK(only_message("<!DOCTYPE a [<!ENTITY b 'c'>]><testsuite/>").contains("declares entities"));
  std::string deep;
  for (int level = 0; level < 101; ++level) deep += "<testsuite>";
  CHECK(only_message(deep).contains("nested"));
}

TEST_CASE("junit: any body gives a message of one line") {
  const std::vector<std::string> parts{"\n",    " ",     "\t",      "FAILED:",  "at ",  "a.go:",
                                       "1",     ":",     "panic: ", "--- FAIL", "\xc3", "&#10;",
                                       "&#27;", "&#x0;", "&#38;",   "\x1b[",    "["};
  rc::prop("any parts", [&parts] {
    std::string body;
    for (const auto& part :
         *rc::gen::container<std::vector<std::string>>(rc::gen::elementOf(parts)))
      body += part;
    const auto file = parse_junit("<testsuite><error>" + body + "</error><error message='" + body +
                                  "'/></testsuite>");
    for (const FailedCase& each : failed_cases(file.value()))
      RC_ASSERT(!has_control_characters(message_pattern(each.message)));
  });
}

TEST_CASE("junit: the time of a case can be written in any locale") {
  using namespace std::chrono_literals;
  const auto time_of = [](const std::string& text) {
    return parse_junit("<testsuite><testcase time='" + text + "'/></testsuite>")
        .value()
        .cases.at(0)
        .time;
  };
  CHECK(time_of("0.25") == 250ms);
  CHECK(time_of("0,25") == 250ms);
  CHECK(time_of("1,234.5") == 1'234'500ms);
  CHECK(time_of("1e-05") == 10us);
  for (const char* const wrong : {"", "soon", "-1", "nan", "inf", "1e300"})
    CHECK(time_of(wrong) == 0s);
}

TEST_CASE("junit: cases are placed over the traffic of their pass, unless they ran in parallel") {
  using namespace std::chrono_literals;
  const std::vector<JunitFile::Case> cases = innermost_cases(
      {.cases = {{"TestA/one", "", 1s}, {"TestA/two", "", 3s}, {"TestA", "", 4s}}, .failures = {}});
  REQUIRE(cases.size() == 2);
  const auto starts = [&cases](Duration end, Duration first_use, Duration last_use) {
    const auto spans = place_cases(cases, {TimePoint(), TimePoint(end)},
                                   {TimePoint(first_use), TimePoint(last_use)});
    std::vector<Duration> times;
    for (const TimeSpan& each : spans.value_or(std::vector<TimeSpan>()))
      times.push_back(each.from.time_since_epoch());
    return times;
  };
  using Times = std::vector<Duration>;
  CHECK(starts(10s, 2s, 6s) == Times{2s, 3s});
  CHECK(starts(10s, 2s, 8s) == Times{2500ms, 4500ms});  // hooks have used the rest
  CHECK(starts(10s, 9s, 10s) == Times{6s, 7s});         // only the last case has made requests
  CHECK(starts(3s, 0s, 3s).empty());
}

TEST_CASE("messages that only differ in ids are one, but not those with another status") {
  CHECK(message_pattern("order-7f3 at 10.0.0.2: 500") ==
        message_pattern("order-a12 at 10.0.0.3: 500"));
  CHECK(message_pattern("status 500") != message_pattern("status 404"));
}

}  // namespace
}  // namespace piccolo::programs
