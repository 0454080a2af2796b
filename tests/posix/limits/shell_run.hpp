#pragma once

// Runs a shell command for a virtual minute, kills it, and collects the kernel's events. In the
// command, `$greedy` is the program of greedy.cpp.

#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/net_sim/world.hpp"
#include "piccolo/posix/executable.hpp"

namespace piccolo::posix {

struct ShellRun final : Observer {
  explicit ShellRun(const std::string& command, Executable::Limits limits = {}) {
    Executable shell;
    shell.path = "/bin/sh";
    shell.arguments = {"-c", command};
    shell.environment = {"greedy=" PICCOLO_GREEDY, "PATH=/usr/bin:/bin"};
    shell.line_buffered = true;
    shell.limits = limits;
    shell.request_ended = [this](int status) { requests += std::to_string(status) + '\n'; };
    World world(1, WorldOptions{});
    world.add_observer(*this);
    const ProcessId process =
        world.add_process(world.add_host("host"), "sh", executable(std::move(shell)));
    world.start(process);
    world.run_until(world.now() + std::chrono::minutes(1));
    if (world.failure()) failure = world.failure()->rule + ": " + world.failure()->detail;
    world.kill(process);
  }

  void program_wrote(ProcessId /*process*/, const ProgramLine& line) override {
    (line.is_assertion        ? assertions
     : line.is_in_checks_file ? checks
                              : output)
        .append(line.text) += '\n';
  }
  void program_exited(ProcessId /*process*/, int status) override { code = status; }
  void program_hit_limit(ProcessId /*process*/, std::string_view what) override { limit += what; }
  void program_buffered(ProcessId /*process*/, std::string_view lines, bool is_lost) override {
    (is_lost ? lost : late) += lines;
  }

  int code = -1;
  std::string output, checks, assertions, requests, limit, lost, late, failure;
};

}  // namespace piccolo::posix
