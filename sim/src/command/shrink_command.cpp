// shrink: reduces a failing seed to a simple run that still fails.

#include <fmt/format.h>

#include <filesystem>
#include <memory>

#include "command/command_line.hpp"
#include "command/commands.hpp"
#include "command/crash_guard.hpp"
#include "command/in_test/request.hpp"
#include "command/interruption.hpp"
#include "command/out/out_directory.hpp"
#include "command/repro_run.hpp"
#include "command/seed_flags.hpp"
#include "command/shrink_progress.hpp"
#include "command/unusual_faults.hpp"
#include "faults/readable_faults.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/detail/shrink.hpp"
#include "results/failure_text.hpp"
#include "results/whole_file.hpp"
#include "run/world_extension.hpp"
#include "search/shrink/regression_test.hpp"
#include "secrets/references.hpp"

namespace piccolo::sim {
namespace {

struct ShrinkFlags : WorldFlags {
  std::string seed;
  std::optional<std::string> output;
  std::optional<std::string> out;
  std::string time_budget = "60s";
  std::string jobs = "0";
  std::string emit_test = "false";  // "true" without a value
  bool no_fork = false;
};

// By default, for the framework of this program, or else for Catch2.
std::optional<TestForm> test_form_of(const ShrinkFlags& flags) {
  const std::string& name = flags.emit_test;
  if (name == "false" || name == "0") return std::nullopt;
  TestForm form = check_request() ? check_request()->test_form.value_or(TestForm()) : TestForm();
  if (const auto found = find_name(name, framework_names)) {
    form.framework = static_cast<RunningTest::Framework>(*found);
  } else if (name != "true" && name != "1") {
    throw UsageError(fmt::format(
        "--emit-test: `{}` is not valid; use gtest, catch2, doctest or boost_test", name));
  }
  return form;
}

// A test in C++ cannot use the world of `piccolo-run`, which is in no library.
bool is_script(const ShrinkFlags& flags, const ChosenWorld& chosen) {
  return test_form_of(flags) && chosen.world->name == "programs";
}

void make_executable(const std::string& file) {
  using std::filesystem::perms;
  std::error_code error;
  std::filesystem::permissions(file, perms::owner_exec | perms::group_exec | perms::others_exec,
                               std::filesystem::perm_options::add, error);
  if (error) print_aside(fmt::format("warning: cannot make it executable: {}\n", error.message()));
}

bool is_file(const std::optional<std::string>& output) {
  return output && *output != "-" && !output->starts_with("/dev/");
}

// `--out` is easily taken for the long form of `-o`. It is not refused, because a directory may
// have any name.
std::string warning_about_out(const std::string& out) {
  std::error_code ignored;
  const std::filesystem::path extension = std::filesystem::path(out).extension();
  if ((extension != ".toml" && extension != ".cpp") || std::filesystem::exists(out, ignored))
    return {};
  return fmt::format(
      "warning: `--out {0}` creates a directory with that name; to write a single file, use `-o "
      "{0}`\n",
      one_line(out));
}

void write_repro(const std::string& called, const ShrinkFlags& flags, const ChosenWorld& chosen,
                 ShrinkResult result) {
  const std::optional<TestForm> form = test_form_of(flags);
  const bool is_case = form && !is_script(flags, chosen);
  // Nobody knows where a test case, or what goes to standard output, will be stored.
  const bool stays = !is_case && is_file(flags.output);
  std::optional<std::string> directory;
  if (stays) directory = weakly_canonical(std::filesystem::absolute(*flags.output).parent_path());
  const Project project = extension_of(*chosen.world).project_of(result.scenario);
  if (!extension_of(*chosen.world).prepare_repro(result.scenario, directory))
    print_aside("warning: a command is not UTF-8, so the file needs --node and --client\n");
  if (chosen.is_bundle)
    print_aside("note: a repro file needs the project's files; --out also writes a new bundle\n");
  const std::string file = flags.output.value_or("repro.toml");
  std::string text = is_case ? regression_test(result, chosen.world->name, called, *form)
                             : repro_toml(result, chosen.world->name, called, file);
  if (!is_case) text = with_references(text, project.directory).text;
  if (is_script(flags, chosen)) {
    text.insert(0,
                "#!/usr/bin/env -S piccolo-run replay --as-test\n"
                "# A test: execute this file. It exits with 0 once the bug is fixed.\n");
  }
  write_whole_file("-o", flags.output.value_or("-"), text);
  if (stays && is_script(flags, chosen)) make_executable(file);
  if (stays) {
    print_aside(fmt::format("wrote {0}; to replay it: {1} replay {0}\n", file_word(file), called));
  } else if (is_case && is_file(flags.output)) {
    print_aside(fmt::format("wrote the test case to {}\n", file_word(file)));
  }
  if (stays && result.end != ShrinkEnd::smallest)
    print_aside(fmt::format("to continue: {0} shrink {1} -o {1}\n", called, file_word(file)));
}

int shrink_seed(const std::string& called, ShrinkFlags flags,
                std::span<const WorldDescription> worlds) {
  const std::uint64_t seed = seed_or_repro(flags.seed, flags, worlds);
  static_cast<void>(test_form_of(flags));
  ShrinkOptions options;
  options.jobs = parse_jobs(flags.jobs);
  options.fork = !flags.no_fork;
  options.time_budget = parse_budget("--cpu-budget", flags.time_budget);
  const ChosenWorld chosen = choose_world_to_run(flags, worlds);
  if (flags.output) check_writable("-o", *flags.output);
  std::optional<OutDirectory> out;
  if (flags.out) {
    print_aside(warning_about_out(*flags.out));
    out.emplace(*flags.out, called, chosen, &print);
  }
  print_aside(chosen.warnings);
  const Interruption interruption;
  options.interrupted = &interruption.flag();
  auto result = shrink_with_progress(*chosen.world, chosen.scenario, seed, options);
  commands_of(*chosen.world).add_secrets_of_inputs(chosen.scenario);
  if (!result) throw UsageError(one_line(result.error()));
  print_aside(shrink_summary(*result));
  if (out) {
    out->save(*result, options);
  } else {
    complete_repro(chosen, *result, options.fork);
  }
  print_aside(extension_of(*chosen.world).missing_inputs().warnings);
  if (flags.output || !out) write_repro(called, flags, chosen, *result);
  if (out) return exit_passed;
  if (const auto& path = result->violation.failure.path)
    print_aside(readable_report(path_text(*path)) + "\n");
  for (const std::string& each : unusual_faults(*chosen.world, chosen.scenario, result->scenario))
    print_aside(fmt::format("note: {}\n", each));
  return exit_passed;
}

}  // namespace

void add_shrink_command(args::Command& app, int& exit_code, const Application& program,
                        const std::string& called) {
  args::Command* const command = app.add_subcommand(
      "shrink", "Reduce a failing seed to the faults that matter, and write a repro file");
  const auto flags = std::make_shared<ShrinkFlags>();
  command->add_option("-o,--output", flags->output, "File to write")
      ->type_name("FILE")
      ->default_str("standard output");
  add_cpu_budget_flag(*command, flags->time_budget,
                      "CPU time for each worker; when it is used up, write the best result so far",
                      program.worlds);
  command->add_option("--jobs", flags->jobs, "Worker processes; 0 for one per CPU")
      ->type_name("N")
      ->default_str(flags->jobs);
  command
      ->add_option(
          "--out", flags->out,
          "Write the repro file, bundle, report page, program output and host files to a new "
          "directory in DIR")
      ->type_name("DIR")
      ->default_str("none");
  command->add_flag("--emit-test", flags->emit_test,
                    "Write a regression test in C++; `--emit-test=gtest`, `=catch2`, `=doctest` or "
                    "`=boost_test` chooses the "
                    "framework. For `piccolo-run`, write an executable repro file");
  add_no_fork_flag(*command, flags->no_fork);
  add_world_flags(*command, *flags, program.worlds);
  add_seed_or_repro(*command, flags->seed, *flags);
  command->callback([flags, &program, called, &exit_code] {
    exit_code = shrink_seed(called, *flags, program.worlds);
  });
}

}  // namespace piccolo::sim
