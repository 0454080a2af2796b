#pragma once

// The commands. Each function adds one to the application. The chosen command runs while the
// command line is parsed, and sets the exit code.

#include <string>

#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/run.hpp"

namespace piccolo::sim {

// `called`: how the program was started, as words for a shell, for commands in reports.
void add_sim_command(args::Command& app, int& exit_code, const Application& program,
                     const std::string& called);
// `sim` as `check` runs it in a test program.
void add_test_campaign_command(args::Command& app, int& exit_code, const Application& program,
                               const std::string& called);
void add_replay_command(args::Command& app, int& exit_code, const Application& program,
                        const std::string& called);
void add_debug_command(args::Command& app, int& exit_code, const Application& program,
                       const std::string& called);
void add_shrink_command(args::Command& app, int& exit_code, const Application& program,
                        const std::string& called);
void add_when_command(args::Command& app, int& exit_code, const Application& program,
                      const std::string& called);
void add_diff_command(args::Command& app, int& exit_code, const Application& program);
void add_list_command(args::Command& app, int& exit_code, const Application& program);
void add_scenario_command(args::Command& app, int& exit_code, const Application& program);
void add_merge_command(args::Command& app, int& exit_code);

}  // namespace piccolo::sim
