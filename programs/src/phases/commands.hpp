#pragma once

// Turns the commands of sections into executables.

#include <map>
#include <memory>
#include <set>
#include <string>

#include "instances.hpp"
#include "piccolo/posix/executable.hpp"
#include "piccolo/sim/simulation.hpp"
#include "restart_delays.hpp"

namespace piccolo::programs {

// All functions throw CannotStart.
class Commands {
 public:
  using Container = posix::Executable::Container;

  // `programs` have their image defaults. Both arguments must outlive this.
  Commands(sim::Simulation& simulation, const sim::Programs& programs);

  // Another command runs there first, and may create the programs of later ones.
  void expect_files_on(const std::string& host) { prepared_hosts_.insert(host); }
  // `command` is a member of the instance's section, unless it only runs beside that.
  posix::Executable server(const Instance& node, const sim::ShellCommand& command);
  // For a command that ends by itself. A null `delay` restarts it after a second.
  posix::Executable tool(const Instance& instance, const sim::ShellCommand& command,
                         RestartDelay delay);
  // Null if the section has no image.
  std::shared_ptr<const Container> container_of(const sim::ProgramSection& section);

 private:
  posix::Executable find(const Instance& instance, const sim::ShellCommand& command);
  void set_limits(const Instance& instance, posix::Executable& program) const;

  sim::Simulation& simulation_;
  const sim::Programs& programs_;
  std::set<std::string> prepared_hosts_;
  std::map<std::string, std::shared_ptr<const Container>> containers_;  // by the hosts' section
};

bool has_shared_mount(const Commands::Container* container);

}  // namespace piccolo::programs
