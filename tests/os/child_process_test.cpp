#include "piccolo/os/child_process.hpp"

#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>

#include "catch.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "temporary_folder.hpp"

namespace piccolo::os {
namespace {

void wait_forever() {
  for (;;) ::pause();
}

int error_of_start(const Command& command) {
  try {
    const ChildProcess child(command);
  } catch (const std::system_error& error) {
    return error.code().value();
  }
  return 0;
}

TEST_CASE("a command gets its arguments as they are, and returns its output and status") {
  const CommandResult result =
      run({.arguments = {"sh", "-c", R"(cat; printf '<%s>' "$@"; exit 3)", "name", "a b", "$x'"}});
  CHECK(result.output == "<a b><$x'>");
  CHECK(WIFEXITED(result.status));
  CHECK(WEXITSTATUS(result.status) == 3);
}

TEST_CASE("output that exceeds the buffer of a pipe is collected") {
  CHECK(run({.arguments = {"head", "-c", "1000000", "/dev/zero"}}).output.size() == 1'000'000);
}

TEST_CASE("a command has its own name, directory and standard error") {
  const TemporaryFolder directory;
  Pipe errors = make_pipe();
  run({.arguments = {"name", "-c", "echo $0 >&2; pwd -P >&2"},
       .program = "/bin/sh",
       .directory = directory.path(),
       .errors = errors.writer.get()});
  CHECK(drain(errors) == "name\n" + std::filesystem::canonical(directory.path()).string() + "\n");
}

TEST_CASE("a command can have its own process group") {
  const ChildProcess own(Command{.arguments = {"sleep", "1000"}, .has_own_group = true});
  const ChildProcess shared(Command{.arguments = {"sleep", "1000"}});
  CHECK(::getpgid(own.id()) == own.id());
  CHECK(::getpgid(shared.id()) == ::getpgid(0));
}

TEST_CASE("a command that cannot start throws the reason") {
  const TemporaryFolder directory;
  CHECK(error_of_start({.arguments = {directory.path() + "/none"}}) == ENOENT);
  CHECK(error_of_start({.arguments = {directory.path()}}) == EACCES);
  CHECK(error_of_start({.arguments = {"true"}, .directory = "/dev/null"}) == ENOTDIR);
}

TEST_CASE("a command inherits no pipes") {
  Pipe pipe = make_pipe();
  const ChildProcess child(Command{.arguments = {"sleep", "1000"}});
  CHECK(drain(pipe).empty());
}

TEST_CASE("a process without standard streams can run a command") {
  ChildProcess child([] {
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) ::close(stream);
    const bool works =
        run({.arguments = {"echo", "a"}, .errors = Command::discard}).output == "a\n";
    ::_exit(works && error_of_start({.arguments = {"/dev/null/none"}}) == ENOTDIR ? 0 : 1);
  });
  CHECK(child.wait() == 0);
}

TEST_CASE("the destructor kills and reaps the child") {
  pid_t id = 0;
  {
    ChildProcess first(&wait_forever);
    ChildProcess moved(std::move(first));
    id = moved.id();
    CHECK(!moved.has_ended());
    CHECK(!moved.ends_within(std::chrono::milliseconds(1)));
  }
  CHECK(::waitpid(id, nullptr, WNOHANG) == -1);
}

TEST_CASE("the status tells the signal that ended a child") {
  ChildProcess child(&wait_forever);
  child.signal(SIGKILL);
  REQUIRE(child.ends_within(std::chrono::hours(1)));
  CHECK(WTERMSIG(child.status()) == SIGKILL);
  CHECK(child.wait() == child.status());
}

TEST_CASE("a child ends with its parent") {
  Pipe pipe = make_pipe();
  ChildProcess parent([] {
    const ChildProcess child(&wait_forever);
    ::_exit(0);
  });
  CHECK(parent.wait() == 0);
  CHECK(drain(pipe).empty());
}

TEST_CASE("buffered output is not written again by a fork") {
  Pipe pipe = make_pipe();
  std::FILE* const file = ::fdopen(pipe.writer.release(), "w");
  REQUIRE(file != nullptr);
  CHECK(std::fputs("once", file) >= 0);
  ChildProcess([file] { static_cast<void>(std::fflush(file)); }).wait();
  CHECK(std::fclose(file) == 0);
  CHECK(drain(pipe) == "once");
}

TEST_CASE("signals do not cut reading and waiting short") {
  ChildProcess child([] {
    Pipe output = make_pipe();
    ChildProcess slow(
        Command{.arguments = {"sh", "-c", "sleep 0.02; echo a; exec >&-; sleep 0.02; exit 3"},
                .output = output.writer.get()});
    struct sigaction action{};
    action.sa_handler = [](int /*signal*/) {};
    ::sigaction(SIGALRM, &action, nullptr);
    const itimerval often{{0, 1000}, {0, 1000}};
    ::setitimer(ITIMER_REAL, &often, nullptr);
    const std::string text = drain(output);
    const int status = slow.wait();
    ::_exit(text == "a\n" ? WEXITSTATUS(status) : 1);
  });
  const int status = child.wait();
  CHECK(WEXITSTATUS(status) == 3);
}

}  // namespace
}  // namespace piccolo::os
