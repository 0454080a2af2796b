#include <fstream>
#include <iterator>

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

TEST_CASE("messages that only differ in ids are one, but not those with another status") {
  CHECK(message_pattern("order-7f3 at 10.0.0.2: 500") ==
        message_pattern("order-a12 at 10.0.0.3: 500"));
  CHECK(message_pattern("status 500") != message_pattern("status 404"));
}

}  // namespace
}  // namespace piccolo::programs
