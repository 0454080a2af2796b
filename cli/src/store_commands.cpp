#include "store_commands.hpp"

#include "certs/certs_command.hpp"
#include "cluster/backup_command.hpp"
#include "cluster/member_command.hpp"
#include "cluster/restore_command.hpp"
#include "cluster/status_command.hpp"
#include "demo/demo_command.hpp"
#include "piccolo/node/world/store_world.hpp"

namespace piccolo::cli {

sim::WorldDescription world_of_store() { return sim::store_world(); }

void add_store_commands(args::Command& app, int& exit_code, const std::string& called) {
  add_demo_command(app, exit_code, called);
  add_status_command(app, exit_code);
  add_member_command(app, exit_code);
  add_backup_command(app, exit_code);
  add_restore_command(app, exit_code);
  add_certs_command(app, exit_code);
}

}  // namespace piccolo::cli
