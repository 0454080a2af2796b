#include "output/panic_scanner.hpp"

#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/config/printable.hpp"
#include "property.hpp"

namespace piccolo::programs {
namespace {

// The message of the last panic, after "!" if it counts without an exit.
std::string panic_in(const std::string& output) {
  PanicScanner scanner;
  std::string last;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    if (const auto panic = scanner.scan(line))
      last = (panic->needs_exit ? "" : "!") + panic->message;
  }
  return last;
}

TEST_CASE("the message of a panic is found among its stack frames") {
  CHECK(panic_in("panic: index [3]\n\ngoroutine 1 [running]:\nmain.main()\n\t/m.go:5 +0x1d") ==
        "panic: index [3]");
  CHECK(panic_in("12:00 http: panic serving a: no\ngoroutine 7") == "!http: panic serving a: no");
  CHECK(panic_in("thread 'a' panicked at m.rs:2:5:\nno\nnote: run") ==
        "!thread 'a' panicked at m.rs:2:5: no");
  CHECK(panic_in("Exception in thread \"a\" X: no\n\tat M.main(M.java:3)") ==
        "!Exception in thread \"a\" X: no");
  const std::string traceback =
      "Traceback (most recent call last):\r\n  File\n    ^^^\nKeyError: 1\r\nbye";
  CHECK(panic_in(traceback) == "KeyError: 1");
  CHECK(panic_in("Exception in thread Thread-1:\n" + traceback) == "!KeyError: 1");
  CHECK(panic_in("/s.js:1\nthrow e\n^\n\nTypeError: no\n    at f (s.js:1)\n\nNode.js v20") ==
        "TypeError: no");
  CHECK(panic_in("AssertionError [ERR]: no\n    at f (s.js:1)") == "AssertionError [ERR]: no");
  CHECK(panic_in("s.rb:3:in `f': no (RuntimeError)\n\tfrom s.rb:5") ==
        "s.rb:3:in `f': no (RuntimeError)");
  CHECK(panic_in("Exception occurred during processing of request from a\n" + traceback) ==
        "!KeyError: 1");
  CHECK(panic_in("#<Thread:0x1 s.rb:1 run> terminated with exception:\nno (E)") == "!no (E)");
  CHECK(panic_in("no at s.pl line 3.") == "no at s.pl line 3.");
  CHECK(panic_in("terminate called after throwing an instance of 'E'\n  what():  no") ==
        "what():  no");
}

TEST_CASE("a logged error is not a panic") {
  CHECK(panic_in("Error: disk full\nexiting\nno panic: all is well\nlistening at port 3.").empty());
}

TEST_CASE("any output gives a panic of one printable line, or none") {
  const std::vector<std::string> parts{
      "\n",      " ",        "^",
      ":",       "\x1b",     "\xc3",
      "panic: ", "thread '", " panicked at ",
      "Error",   "    at ",  "Traceback (most recent call last):\n",
      " line ",  "3."};
  rc::prop("any parts", [&parts] {
    std::string output;
    for (const auto& part :
         *rc::gen::container<std::vector<std::string>>(rc::gen::elementOf(parts)))
      output += part;
    RC_ASSERT(!has_control_characters(panic_in(output)));
  });
}

}  // namespace
}  // namespace piccolo::programs
