#pragma once

// The commands. Each function adds one to the application. The chosen command runs while the
// command line is parsed, and sets the exit code.

#include <CLI/CLI.hpp>
#include <string>

#include "piccolo/sim/run.hpp"

namespace piccolo::sim {

// `called`: how the program was started, as words for a shell, for commands in reports.
void add_sim_command(CLI::App& app, int& exit_code, const Application& program,
                     const std::string& called);
// `sim` as `check` runs it in a test program.
void add_test_campaign_command(CLI::App& app, int& exit_code, const Application& program,
                               const std::string& called);
void add_replay_command(CLI::App& app, int& exit_code, const Application& program,
                        const std::string& called);
void add_debug_command(CLI::App& app, int& exit_code, const Application& program,
                       const std::string& called);
void add_shrink_command(CLI::App& app, int& exit_code, const Application& program,
                        const std::string& called);
void add_when_command(CLI::App& app, int& exit_code, const Application& program,
                      const std::string& called);
void add_diff_command(CLI::App& app, int& exit_code, const Application& program);
void add_list_command(CLI::App& app, int& exit_code, const Application& program);
void add_scenario_command(CLI::App& app, int& exit_code, const Application& program);
void add_merge_command(CLI::App& app, int& exit_code);

}  // namespace piccolo::sim
