// Without the store, each use of it says what to install.

#include "store_commands.hpp"

#include "certs/certs_command.hpp"
#include "node/store_node.hpp"
#include "piccolo/sim/simulation.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

constexpr const char* no_store = "this build has no store; install " PICCOLO_STORE_LACKS
                                 " (as Debian names it), and build Piccolo again. The store needs "
                                 "a Lua that was compiled as C++";
constexpr const char* left_out = "Not in this build, which lacks " PICCOLO_STORE_LACKS;

}  // namespace

sim::WorldDescription world_of_store() {
  return {"store", left_out, {}, [](sim::Simulation& simulation) { simulation.refuse(no_store); }};
}

void add_store_commands(args::Command& app, [[maybe_unused]] int& exit_code,
                        const std::string& /*called*/) {
  const auto refuse = [&app](const char* name, const char* why) {
    app.add_subcommand(name, left_out)->prefix_command()->preparse_callback([why] {
      throw sim::UsageError(why);
    });
  };
  for (const char* const name : {"demo", "status", "member", "backup", "restore"})
    refuse(name, no_store);
#if PICCOLO_HAS_TLS
  add_certs_command(app, exit_code);
#else
  refuse("certs",
         "this build has no TLS; install libssl-dev (as Debian names it), and build Piccolo again");
#endif
}

int run_store_node(const NodeSettings& /*settings*/, const std::string& /*first_warning*/) {
  throw sim::UsageError(no_store);
}

}  // namespace piccolo::cli
