// A shell turns each quoted word back into the original text and runs nothing.

#include "results/shell_word.hpp"

#include <string>
#include <vector>

#include "catch.hpp"
#include "piccolo/os/child_process.hpp"

namespace piccolo::sim {
namespace {

const std::vector<std::string> texts{"",          "plain",    "2s isolate n1 for 3s",
                                     "$(reboot)", "`reboot`", "it's",
                                     "''",        "'",        "\"",
                                     "\\",        "\\'",      "a\nb\n",
                                     "\x1b[2J",   "a'\x1b'",  "~",
                                     "*",         "#",        "=x",
                                     "a;b&",      "!!",       "\xff\xfe",
                                     "ü",         "\u009b2J", "-x",
                                     "{a,b} [c]", "$'x'"};

std::string output_of(const std::string& command) {
  const os::CommandResult shell = os::run({.arguments = {"/bin/sh", "-c", command}});
  REQUIRE(shell.status == 0);
  return shell.output;
}

}  // namespace

TEST_CASE("a shell reads each quoted word as the original text") {
  for (const std::string& text : texts) {
    const std::string word = shell_word(text);
    INFO(word);
    CHECK(word.find_first_of("\n\x1b") == std::string::npos);
    CHECK(are_shell_words("--flag " + word));
    // bash, because not every sh supports $'...'.
    const std::string print = "printf %s " + word;
    CHECK(output_of("bash -c " + shell_word(print)) == text);
  }
}

TEST_CASE("text that a shell would execute is not accepted as a list of words") {
  for (const char* const text : {"a; b", "$(a)", "`a`", "a\nb", "'a", "'a'$b", "a > b", "\\",
                                 "\"a\"", "$'a\\'; b'", "$'a\\' '; b #'", "a&", "a|b", "~", "*"}) {
    INFO(text);
    CHECK_FALSE(are_shell_words(text));
  }
}

}  // namespace piccolo::sim
