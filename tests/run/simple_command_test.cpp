// A command that starts without a shell gets the words that the shell would give it.

#include "simple_command.hpp"

#include <string>
#include <vector>

#include "piccolo/os/child_process.hpp"
#include "property.hpp"

namespace piccolo {
namespace {

std::string output_of_shell(const std::string& command) {
  return os::run({.arguments = {"/bin/sh", "-c", command}}).output;
}

TEST_CASE("a simple command is split as by the shell") {
  const std::vector<std::string> variables{"A=old", "A=x", "B=y z", "E="};
  const std::vector<std::string> parts{"a",  " ",    "\t", "=",  "'b c'",  "\"d\"", "''",   "\\ ",
                                       "$A", "${A}", "$B", "$E", "\"$B\"", "'$A'",  "\\$A", "#",
                                       "'",  "\"",   "\\", "$",  "]",      "!",     "\xc3"};
  int compared = 0;
  rc::prop("any parts", [&] {
    std::string text = "/usr/bin/printf '<%s>' first ";
    const auto chosen = rc::gen::container<std::vector<std::string>>(rc::gen::elementOf(parts));
    for (const std::string& part : *rc::gen::resize(6, chosen)) text += part;
    const auto words = programs::split_simple_command(text, variables);
    if (!words) return;
    ++compared;
    RC_ASSERT(os::run({.arguments = *words}).output == output_of_shell("A=x B='y z' E=; " + text));
  });
  CHECK(compared >= 10);
}

TEST_CASE("what only a shell can do is left to it") {
  for (const char* const text : {"a | b", "a; b", "a > f", "cd x", "X=1 exec a", "a *", "a $NONE",
                                 "a $(b)", "a\nb", "'X=1' a", "echo 'a\\n'"}) {
    INFO(text);
    CHECK_FALSE(programs::split_simple_command(text, {}).has_value());
  }
}

}  // namespace
}  // namespace piccolo
