#include <cstdlib>
#include <fstream>
#include <string>

#include "../empty_folder.hpp"
#include "catch.hpp"
#include "shell_run.hpp"

namespace piccolo::posix {
namespace {

TEST_CASE("interpreters write each line at once, and see no terminal") {
  for (const std::string command :
       {R"(perl -we 'print "a\n"; print "\@b\n" unless -t STDOUT; sleep')",
        R"(perl -e 'binmode STDOUT, q{:encoding(UTF-8)}; print "a\n\@b\n"; sleep' | cat)",
        R"(ruby --disable-gems -e 'puts "a"; puts "@b" unless STDOUT.tty?; sleep')",
        R"(python3 -Sc 'import time; print("a\n@b"); time.sleep(99)')",
        R"(env -i python3 -Sc 'import time; print("a\n@b"); time.sleep(99)')",
        R"(python3 -SIc 'import time; print("a\n@b"); time.sleep(99)')"}) {
    CAPTURE(command);
    const ShellRun run(command);
    CHECK(run.output == "a\n@b\n");
    CHECK(run.lost.empty());
  }
}

TEST_CASE("musl writes each line at once, and sees no terminal") {
  const EmptyFolder directory;
  std::ofstream("m.c") << "#include <stdio.h>\n#include <unistd.h>\n"
                          "int main() { for (int i = 0; i < 3; ++i) printf(\"%d\\n\", "
                          "isatty(fileno(stdout))); pause(); }";
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the test has one thread
  REQUIRE(std::system("musl-gcc -O2 m.c -o dynamic && musl-gcc -O2 -static -s m.c -o static") == 0);
  CHECK(ShellRun("./dynamic").output == "0\n0\n0\n");
  CHECK(ShellRun("./static").output == "0\n0\n0\n");
}

TEST_CASE("check lines that stay in a buffer are reported") {
  const std::string lines = "@rises n 1\n@rises n 2\n";
  CHECK(ShellRun("$greedy hold stdio").output == lines);
  CHECK(ShellRun("$greedy hold stdio | grep @").lost == lines);
  CHECK(ShellRun("$greedy hold iostream").lost == lines);
  CHECK(ShellRun("timeout 1 $greedy hold iostream").lost == lines);
  CHECK(ShellRun(R"(perl -Te 'print "\@a\n"; sleep')").lost == "@a\n");
  const std::string slow = "(echo @rises n 1; sleep 1; echo @rises n 2";
  CHECK(ShellRun(slow + ") | grep @ | cat").late == lines);
  CHECK(ShellRun(slow + "; sleep 99) | sort").lost == "@rises n 1\n");
  const ShellRun flushed("$greedy hold flushed | grep @");
  CHECK(flushed.late == lines);
  CHECK(flushed.lost.empty());
}

TEST_CASE("files and the text of scripts are not buffered checks") {
  for (const std::string command :
       {"$greedy hold stdio >file", R"(perl -e 'print "\@a\n"; sleep' >file)",
        "cat >history <<END\n@a 1\n@a 2\nEND\nsleep 1; cat history; tail -f history",
        "bash -c 'sleep 99; echo \"\n@fail a\n@fail b\n\"'",
        R"(perl -e 'sleep 99; print "\@fail a\n"')"}) {
    CAPTURE(command);
    const ShellRun run(command);
    CHECK((run.lost + run.late + run.failure).empty());
  }
}

TEST_CASE("the files for checks and assertions can be used like regular ones") {
  const ShellRun run(R"(set -e; echo a >/dev/checks; echo b >>/dev/checks
    truncate -s 0 /dev/checks; sync /dev/checks; touch /dev/checks
    mkdir -p /dev/antithesis; echo {} >>/dev/antithesis/sdk.jsonl
    perl -e 'truncate "/dev/checks", 0 or die; open F, ">>/dev/checks"; print F "c\n"; sleep' &
    sleep 1; ruby --disable-gems -e 'f = open("/dev/checks", "a"); f.puts "d"; sleep' &
    sleep 1; python3 -Sc 'import time; f = open("/dev/checks", "w"); f.write("e\n"); time.sleep(99)')");
  CHECK(run.checks == "a\nb\nc\nd\ne\n");
  CHECK(run.assertions == "{}\n");
  CHECK(run.output.empty());
}

TEST_CASE("a request is a process that has connected beyond the loopback") {
  const ShellRun run(
      "bash -c 'true >/dev/tcp/127.0.0.1/1; exit 3'; bash -c 'true >/dev/tcp/host/1; (exit 4); "
      "exit 5'");
  CHECK(run.requests == "5\n");
}

}  // namespace
}  // namespace piccolo::posix
