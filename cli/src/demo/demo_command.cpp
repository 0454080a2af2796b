#include "demo/demo_command.hpp"

#include <fmt/format.h>

#include <csignal>
#include <cstdio>
#include <memory>
#include <optional>

#include "demo/demo.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "piccolo/sim/detail/args.hpp"
#include "piccolo/sim/usage.hpp"
#include "settings/node_settings.hpp"

namespace piccolo::cli {
namespace {

int run_demo_command(const std::string& path, const std::string& program) {
  // So that this function always reaches its end, and no process or folder is left.
  hold_signals();
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));
  std::string end = "\nAll nodes have stopped.";
  {
    const DemoFolder folder(path);
    end += folder.is_temporary() ? " Their data was removed.\n"
                                 : fmt::format(" Their data is in {}.\n", folder.path().string());
    RealOptions real;
    real.log_level = LogLevel::off;
    RealWorld world(real);
    Demo demo(world.env(0), folder, program);
    world.start(0, [&demo](Env&) { return demo.run(); });
    world.run();
  }
  static_cast<void>(std::fputs(end.c_str(), stdout));
  return sim::exit_passed;
}

}  // namespace

void add_demo_command(args::Command& app, int& exit_code, const std::string& program) {
  args::Command* const command =
      app.add_subcommand("demo", "Run a three-member store on this machine");
  const auto folder = std::make_shared<std::string>();
  command
      ->add_option("--directory", *folder,
                   "Keep data, configuration and logs here, and resume from them next time")
      ->type_name("DIR")
      ->default_str("a temporary one")
      ->check(check_folder);
  command->add_old_option("--folder", "--directory");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback(
      [folder, program, &exit_code] { exit_code = run_demo_command(*folder, program); });
}

}  // namespace piccolo::cli
