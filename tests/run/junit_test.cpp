#include <fstream>
#include <iterator>
#include <map>

#include "output/announced_cases.hpp"
#include "output/case_excerpt.hpp"
#include "output/case_names.hpp"
#include "output/case_times.hpp"
#include "output/failed_cases.hpp"
#include "output/message_lines.hpp"
#include "piccolo/config/printable.hpp"
#include "property.hpp"
#include "run/case_counts.hpp"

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

using Texts = std::vector<std::string>;

// Of one case with these attributes and this content. A message that is not certain begins with
// `?`.
Texts messages_of(const std::string& content, const std::string& attributes = "name='a'") {
  const JunitFile file =
      parse_junit("<testsuite><testcase " + attributes + ">" + content + "</testcase></testsuite>")
          .value();
  Texts messages;
  for (const FailedCase& each : failed_cases(file))
    messages.push_back((each.is_certain ? "" : "?") + each.message);
  return messages;
}

Texts messages_of_ctest(const std::string& output) {
  return messages_of("<failure message=''/><system-out><![CDATA[" + output + "]]></system-out>",
                     "name='a' classname='a' status='fail'");
}

TEST_CASE("junit: Go's earlier errors count, but not its log") {
  CHECK(messages_of(
            "<failure message='Failed'>    a_test.go:4: expected an empty list\n"
            "    a_test.go:5: got 14, want 7\n    a_test.go:6: \n        Error Trace: "
            "a_test.go:6\n        Error: Should be true\n    a_test.go:9: refused</failure>") ==
        Texts{"?got 14, want 7", "Error Trace: a_test.go:6 Error: Should be true", "refused"});
}

TEST_CASE("junit: each item of a list of failures is a failure") {
  CHECK(messages_of("<failure message='Multiple Failures (2 failures)&#10;&#9;expected 1&#10;but 2"
                    "&#10;&#9;refused'/>") == Texts{"expected 1 but 2", "refused"});
  CHECK(messages_of("<failure>Got 2 failures:\n\n  1) expected 1\n     got 2\n\n  2) refused"
                    "</failure>") == Texts{"1) expected 1 got 2", "2) refused"});
  CHECK(messages_of("<error message='refused'>E: refused\n\tat A.b(A.java:1)\n\tSuppressed: "
                    "java.io.IOException: detail\n\tSuppressed: java.lang.AssertionError: 2 rows"
                    "</error>") == Texts{"refused", "java.lang.AssertionError: 2 rows"});
  CHECK(
      messages_of("<failure>thread 'w' panicked at a.rs:1:1:\nwrong\nnote: run with\nthread 'a' "
                  "panicked at a.rs:2:1:\nrefused</failure>") ==
      Texts{"?thread 'w' panicked at a.rs:1:1: wrong", "thread 'a' panicked at a.rs:2:1: refused"});
}

TEST_CASE("junit: what a test may have handled is not certainly a failure") {
  CHECK(messages_of("<error message='refused (2 failures)&#10; try 1&#10; try 2'/>") ==
        Texts{"?try 1", "?try 2", "refused (2 failures) try 1 try 2"});
  CHECK(messages_of("<failure type='org.opentest4j.MultipleFailuresError' "
                    "message='order (2 failures)&#10; 14&#10; refused'/>") ==
        Texts{"14", "refused"});
  CHECK(
      messages_of("<error message='refused'>\tSuppressed: saml.AssertionException: old</error>") ==
      Texts{"refused", "?saml.AssertionException: old"});
  CHECK(messages_of_ctest("client.cpp:4: ERROR: retrying\nnot ok 1 - later # todo\nrefused\n") ==
        Texts{"?retrying", "refused"});
  CHECK(
      messages_of_ctest("thread 'w' panicked at a.rs:1:1:\nassertion failed: x\n\n"
                        "thread 'a' panicked at a.rs:2:1:\ncaught\n\n"
                        "thread 'a' panicked at a.rs:3:1:\nwrong\n\n"
                        "thread 'b' panicked at a.rs:4:1:\nrefused\n\nfailures:\n    a\n    b\n") ==
      Texts{"thread 'w' panicked at a.rs:1:1: assertion failed: x",
            "?thread 'a' panicked at a.rs:2:1: caught", "thread 'a' panicked at a.rs:3:1: wrong",
            "thread 'b' panicked at a.rs:4:1: refused"});
  const JunitFile parent =
      parse_junit(
          "<testsuite><testcase name='A/b'><failure message='Failed'>  a_test.go:9: refused"
          "</failure></testcase><testcase name='A'><failure message='Failed'>  a_test.go:4: "
          "got 2, want 3</failure></testcase></testsuite>")
          .value();
  CHECK(!failed_cases(parent).at(1).is_certain);
}

TEST_CASE("junit: CTest's failures are in the output of the test") {
  CHECK(messages_of_ctest("retry: refused\nthe total is 14\n\n") == Texts{"the total is 14"});
  CHECK(messages_of_ctest("") == Texts{""});
  CHECK(messages_of_ctest("a.cc:4: Failure\nExpected equality of these values:\n  14\n  7\n"
                          "log: refused\nunknown file: Failure\nC++ exception \"reset\"\n"
                          "[  FAILED  ] A.b\n") ==
        Texts{"Expected equality of these values: 14 7", "C++ exception \"reset\""});
  CHECK(messages_of_ctest("a.cpp:4: FAILED:\n  CHECK( refused == 7 )\nwith expansion:\n  14 == 7\n"
                          "\n1 failed\n") == Texts{"with expansion: 14 == 7"});
  CHECK(messages_of_ctest("a.cpp:4: ERROR: CHECK( refused == 7 ) is NOT correct!\n"
                          "  values: CHECK( 14 == 7 )\n") == Texts{"values: CHECK( 14 == 7 )"});
  CHECK(messages_of_ctest("a.cpp(4): [NON-XML-CHAR-0x1B][1;31merror: in \"refused\": check x has "
                          "failed[NON-XML-CHAR-0x1B][0m\n*** 1 failure\n") ==
        Texts{"check x has failed"});
  CHECK(messages_of_ctest("FAIL: 14 is not 7\nterminate called after throwing 'E'\n  what():  reset"
                          "\nAborted\n") ==
        Texts{"FAIL: 14 is not 7", "terminate called after throwing 'E' what(): reset"});
}

TEST_CASE("junit: what CTest says about a case counts, unless an outage explains it") {
  const auto after_outage = [](const std::string& message) {
    return messages_of(
        "<failure message='" + message + "'/><system-out>14\nFAIL: refused</system-out>",
        "name='a' classname='a' status='fail'");
  };
  const std::string found = "Error regular expression found in output. Regex=";
  CHECK(after_outage("SEGFAULT") == Texts{"FAIL: refused", "SEGFAULT"});
  CHECK(after_outage("Timeout") == Texts{"FAIL: refused", "Timeout"});
  CHECK(after_outage(found + "[1[0-9]]") == Texts{"FAIL: refused", "?" + found + "[1[0-9]]"});
  for (const std::string& each : Texts{"Failed", "Subprocess aborted", found + "[FAIL]",
                                       "Required regular expression not found. Regex=[ok]"})
    CHECK(after_outage(each) == Texts{"FAIL: refused"});
}

TEST_CASE("junit: patterns see no name of a case, a class, a file or a thread") {
  const auto seen = [](std::string name, std::string class_name, std::string message) {
    return without_names({std::move(name), std::move(message), std::move(class_name)});
  };
  CHECK(seen("afterReset", "WalletTest", "WalletTest::afterReset is 2 /app/ResetTest.php:31") ==
        "*::* is 2 *");
  CHECK(seen("a", "b", "thread 'timed_out' panicked at src/refused.rs:4:1: no") ==
        "thread '*' panicked at *: no");
  CHECK(seen("test_a[x]", "tests.test_timeout.TestReset",
             "<tests.test_timeout.TestReset> test_a") == "<*> *");
  CHECK(seen("survives a reset", "", "survives a reset: 1 != 2") == "*: 1 != 2");
  CHECK(seen("", "", "FAILED test_reset.py::test_refused - assert 0") == "FAILED * - assert 0");
  const std::string outage = "redis.exceptions.ConnectionError: i/o timeout at db:6379";
  CHECK(seen("timeout", "redis.tests.Pool", outage) == outage);
}

TEST_CASE("junit: the excerpt of a case has its output, and its place in the test") {
  const JunitFile file = parse_junit(junit_sample("pytest")).value();
  CHECK(excerpt_of(file.failures.at(1)) == Texts{"retry: connection refused",
                                                 ">       assert total == 7",
                                                 "test_shop.py:6: AssertionError"});
}

TEST_CASE("the announcements of Go give the times of its cases, unless they overlap") {
  using namespace std::chrono_literals;
  const std::vector<JunitFile::Case> cases{{"TestB", ""}, {"TestA", ""}};
  AnnouncedCases announced;
  announced.wrote(1, "\x16=== RUN   TestA\n", TimePoint(1ms));
  CHECK(!announced.spans_of(cases, TimePoint(9ms)));
  AnnouncedCases parallel = announced;
  announced.wrote(1, "--- PASS: TestA (0.00s)\n=== RUN   TestB\n", TimePoint(2ms));
  const std::vector<TimeSpan> spans = announced.spans_of(cases, TimePoint(9ms)).value();
  CHECK((spans[0].from == TimePoint(2ms) && spans[0].until == TimePoint(9ms)));
  CHECK((spans[1].from == TimePoint(1ms) && spans[1].until == TimePoint(2ms)));
  parallel.wrote(2, "=== RUN   TestB\n", TimePoint(2ms));
  CHECK(!parallel.spans_of(cases, TimePoint(9ms)));
}

TEST_CASE("junit: the message of a case has neither its source nor its log") {
  for (const char* const runner :
       {"pytest", "go", "jest", "node", "catch2", "googletest", "mocha"}) {
    const JunitFile file = parse_junit(junit_sample(runner)).value();
    const std::vector<FailedCase> cases = failed_cases(file);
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

TEST_CASE("junit: a message that Minitest has cut is completed, without frames and source code") {
  const JunitFile file = parse_junit(junit_sample("minitest")).value();
  Texts messages;
  for (const FailedCase& each : failed_cases(file)) {
    messages.push_back(each.message);
    CHECK(each.is_completed);
    CHECK(each.summary == each.source->message);
  }
  const std::string raised = "[KeyError] exception expected, not Class: ";
  CHECK(messages ==
        Texts{raised + "<Errno::ECONNREFUSED> Message: <\"Connection refused\">",
              "IOError: the request failed connection refused", "Expected: 7 Actual: 14",
              "NoMethodError: undefined method `fetch' for nil:NilClass",
              raised + "<NoMethodError> Message: <\"undefined method `fetch' for nil:NilClass",
              "NameError: uninitialized constant StoreTest::ConectionError",
              raised + "<NameError> Message: <\"uninitialized constant StoreTest::ConectionError",
              "connection refused"});
  CHECK(excerpt_of(file.failures.at(1)) ==
        Texts{"test_b(Minitest::Result) [store_test.rb:5]:", "IOError: the request failed",
              "connection refused", "store_test.rb:5:in `fetch_refused'",
              "store_test.rb:9:in `test_b'"});
}

TEST_CASE("junit: Ruby's additions are also left out if an assertion quotes the exception") {
  const auto completed = [](const std::string& first, const std::string& rest) {
    const JunitFile file{
        {}, {{"a", "B", "", first + "...", "\nFailure:\na(B) [b.rb:1]:\n" + first + '\n' + rest}}};
    return failed_cases(file).at(0).message;
  };
  CHECK(completed("--- expected", "+[#<TypeError: nil\n+\n+  a.push(Refused)\n+   ^^^^^>]") ==
        "--- expected +[#<TypeError: nil +");
  CHECK(completed("--- expected", "+[#<NameError: Refuse\n+Did you mean?  Refused>]") ==
        "--- expected +[#<NameError: Refuse");
  CHECK(completed("failed with nil", "\n  a.push(Refused)\n   ^^^^^ in a thread") ==
        "failed with nil");
  for (const std::string carets : {"^^^^^.", "^^^^^]", "^^^^^(2)", "^^x", "^", "^.", "^;", "^!"}) {
    INFO(carets);
    CHECK(completed("failed with nil", "\n  a.push(Refused)\n   " + carets) == "failed with nil");
  }
  CHECK(completed("--- expected", "-#<TypeError: nil\n-\n-  a.push(Refused)\n-   ^^^^^>\n+7") ==
        "--- expected -#<TypeError: nil - +7");
  CHECK(completed("--- expected", "-#<NameError: Refuse\n-Did you mean?  Refused>\n+7") ==
        "--- expected -#<NameError: Refuse");
  CHECK(completed("--- expected", "+refused\n+^[a-z]") == "--- expected +refused +^[a-z]");
  CHECK(completed("--- expected", "-Did you mean? a\n+refused") ==
        "--- expected -Did you mean? a +refused");
}

TEST_CASE("junit: other messages that end with dots stay as they are") {
  CHECK(messages_of("<failure message='waiting...'>waiting\nlog: refused</failure>") ==
        Texts{"waiting..."});
  CHECK(messages_of("<failure message='waiting...'>Failure:\na(B) [b.rb:1]:\nwaiting...\n"
                    "log: refused</failure>") == Texts{"waiting..."});
}

TEST_CASE("junit: any message that Minitest cuts is restored, and never gets its backtrace") {
  const Texts parts{"refused", " ", "\n", "...", "Failure:", "a.rb:1", ": 14", "é", "\\n"};
  const Texts backtraces{"", "\n    /lib/timeout.rb:9:in `wait'", "\n---Backtrace---\ntimeout",
                         "\n    <internal:timeout>:9:in 'Kernel#wait'"};
  rc::prop("any lines", [&] {
    std::string whole = "first\n";
    for (const auto& part : *rc::gen::container<Texts>(rc::gen::elementOf(parts))) whole += part;
    const std::string body = "\nFailure:\na(B) [timeout_test.rb:1]:\n" + whole;
    const JunitFile file{
        {}, {{"a", "B", "", "first...", body + *rc::gen::elementOf(backtraces) + "\n  "}}};
    RC_ASSERT(failed_cases(file).at(0).message == as_message(lines_in(whole)));
  });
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

TEST_CASE("junit: the beginning of a file tells whether it is a result") {
  rc::prop("any length", [] {
    const std::string xml = junit_sample(*rc::gen::element<std::string>("pytest", "go", "mocha"));
    const std::size_t root_end = xml.find('>', xml.find("<testsuite"));
    const auto length = *rc::gen::inRange<std::size_t>(0, xml.size() + 1);
    RC_ASSERT(begins_as_junit(xml.substr(0, length)) == (length > root_end));
    RC_ASSERT(!begins_as_junit("<project>" + xml.substr(xml.find("<testsuite"), length)));
    RC_ASSERT(!begins_as_junit("a log " + xml.substr(0, length)));
  });
}

TEST_CASE("junit: any body gives a message of one line") {
  const std::vector<std::string> parts{
      "\n",
      " ",
      "\t",
      "FAILED:",
      "at ",
      "a.go:",
      "1",
      ":",
      "panic: ",
      "--- FAIL",
      "\xc3",
      "&#10;",
      "&#27;",
      "&#x0;",
      "&#38;",
      "\x1b[",
      "[",
      "E ",
      "a.py:",
      " in ",
      "def ",
      "+-+---",
      "+---",
      "|",
      "> ",
      "finally:",
      "File \"",
      "\", line ",
      ", in ",
      "a.cc:1",
      ": Failure",
      ": ERROR: ",
      "1) ",
      " failures)",
      "thread &apos;",
      " panicked at ",
      "::",
      "): error: in \"",
      "Suppressed: ",
      "\nDuring handling of the above exception, another exception occurred:\n"};
  rc::prop("any parts", [&parts] {
    std::string body;
    for (const auto& part :
         *rc::gen::container<std::vector<std::string>>(rc::gen::elementOf(parts)))
      body += part;
    const auto file = parse_junit("<testsuite><error>" + body + "</error><error message='" + body +
                                  "'/><testcase status='fail'><failure/><system-out>" + body +
                                  "</system-out></testcase></testsuite>");
    const std::vector<FailedCase> cases = failed_cases(file.value());
    RC_ASSERT(cases.size() >= 3U);
    for (const FailedCase& each : cases) {
      RC_ASSERT(!has_control_characters(message_pattern(each.message) + without_names(each)));
      for (const std::string& line : excerpt_of(*each.source))
        RC_ASSERT(!has_control_characters(line));
    }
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

TEST_CASE("the counts of cases add up in any order, and stay sorted") {
  rc::prop("any passes", [](const std::vector<std::vector<std::uint8_t>>& passes) {
    std::vector<sim::RunTotals::Case> sums;
    std::map<std::string, std::uint64_t> wanted;
    for (const auto& pass : passes) {
      std::vector<sim::RunTotals::Case> counts;
      for (const std::uint8_t number : pass) {
        counts.push_back({"tests", "", std::to_string(number), 1});
        ++wanted[counts.back().name];
      }
      sim::add_cases(sums, counts);
    }
    RC_ASSERT(std::ranges::equal(sums, wanted, [](const auto& sum, const auto& each) {
      return sum.name == each.first && sum.passes == each.second;
    }));
  });
}

TEST_CASE("messages that only differ in ids are one, but not those with another status") {
  CHECK(message_pattern("order-7f3 at 10.0.0.2: 500") ==
        message_pattern("order-a12 at 10.0.0.3: 500"));
  CHECK(message_pattern("status 500") != message_pattern("status 404"));
}

}  // namespace
}  // namespace piccolo::programs
