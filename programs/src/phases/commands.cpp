#include "commands.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <utility>

#include "checks/checks.hpp"
#include "container_values.hpp"
#include "launch/find_executable.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/posix/container.hpp"
#include "piccolo/sim/scenario.hpp"
#include "project_paths.hpp"
#include "section_rules.hpp"
#include "shared_mounts.hpp"

namespace piccolo::programs {
namespace {

using sim::ProgramSection;
using sim::ShellCommand;
using MountKind = Commands::Container::Mount::Kind;

MountKind kind_in_container(ProgramSection::Mount::Kind kind) {
  using enum ProgramSection::Mount::Kind;
  if (kind == volume) return MountKind::volume;
  if (kind == bind) return MountKind::bind;
  return kind == tmpfs ? MountKind::tmpfs : MountKind::file;
}

// A test that ignored SIGTERM as PID 1 would only make each seed longer.
posix::Executable::Role role_of(const ProgramSection& section, const ShellCommand& command,
                                bool is_client) {
  using enum posix::Executable::Role;
  if (!section.on.empty() || (&command != &section.run && &command != &section.upgrade))
    return guest;
  return is_client || section.container.init_process ? main_init : main;
}

// antithesis/quiet_periods.hpp reads its line.
Commands::Container::Mount stop_faults_program() {
  constexpr std::uint32_t executable = 0555;
  return {MountKind::file,
          fmt::format("#!/bin/sh\nprintf '{{\"piccolo_stop_faults\": \"%s\"}}\\n' \"$1\" >{}\n",
                      posix::assertions_path),
          "/opt/antithesis/stop_faults", true, executable};
}

// Another command may add the user first.
std::string problem_with_settings(const Commands::Container& container,
                                  const ProgramSection& section, const CommandContext& context) {
  const auto directory = posix::tree_of(container)->status(context.directory);
  if (directory && !S_ISDIR(directory->mode))
    return fmt::format("`{}` is not a directory; fix `working_dir`",
                       printable(context.directory, 200));
  return context.may_appear ? ""
                            : one_line(posix::problem_with_user(container, section.container.user));
}

}  // namespace

bool has_shared_mount(const Commands::Container* container) {
  return container != nullptr && std::ranges::count(container->mounts, MountKind::shared,
                                                    &Commands::Container::Mount::kind) > 0;
}

Commands::Commands(sim::Simulation& simulation, const sim::Programs& programs)
    : simulation_(simulation), programs_(programs) {}

posix::Executable Commands::server(const Instance& node, const ShellCommand& command) {
  posix::Executable found = find(node, command);
  found.may_daemonize = true;
  // A line that is judged must not wait in a buffer that is lost when its program is stopped.
  found.line_buffered = node.section->never_prints || node.section->leader ||
                        node.section->checks || !node.section->log_checks.empty();
  return found;
}

posix::Executable Commands::tool(const Instance& instance, const ShellCommand& command,
                                 RestartDelay delay) {
  posix::Executable found = find(instance, command);
  found.line_buffered = true;
  found.ends_daemons = true;
  found.next_start = std::move(delay);
  return found;
}

posix::Executable Commands::find(const Instance& instance, const ShellCommand& command) {
  const ProgramSection& section = *instance.section;
  const auto container = container_of(section);
  CommandContext context{container
                             ? (std::filesystem::path("/") / section.container.working_dir).native()
                             : section.directory,
                         {"PATH=" + search_path_of(section), "PICCOLO_HOST=" + instance.host,
                          fmt::format("PICCOLO_INDEX={}", instance.index),
                          fmt::format("PICCOLO_SEED={}", simulation_.world().seed())},
                         (&command != &section.init && prepared_hosts_.contains(instance.host)) ||
                             (has_shared_mount(container.get()) && !section.depends_on.empty()),
                         container};
  if (!container)
    std::ranges::copy(simulation_.scenario().programs.setup.environment,
                      std::back_inserter(context.variables));
  if (container && std::ranges::count(container->mounts, stop_faults_program()) > 0)
    context.variables.push_back("ANTITHESIS_STOP_FAULTS=" + stop_faults_program().target);
  std::ranges::copy(section.environment, std::back_inserter(context.variables));
  auto found = find_executable(command.text, context);
  if (container) {
    if (std::string problem = problem_with_settings(*container, section, context); !problem.empty())
      found = std::unexpected(std::move(problem));
  }
  if (!found) {
    const std::string image = printable(section.container.image.text, 200);
    throw CannotStart(fmt::format(
        "{}{}: {}{}", command.place.starts_with("--") ? "" : command.place + ": ", instance.name,
        container ? "in the image `" + image + "`, " : "", found.error()));
  }
  found->restarts_after = std::chrono::seconds(1);
  found->may_abort = section.may_abort;
  found->children_may_crash |= section.children_may_crash;
  found->user = section.container.user;
  const bool is_client =
      std::ranges::count(programs_.clients, section.name, &ProgramSection::name) > 0;
  if (container) found->role = role_of(section, command, is_client);
  if (&command == &section.run || &command == &section.upgrade)
    found->stop_signal = signal_number(section.stop_signal).value_or(SIGTERM);
  set_limits(instance, *found);
  Checks::prepare(*found);
  return std::move(*found);
}

std::shared_ptr<const Commands::Container> Commands::container_of(const ProgramSection& section) {
  if (!section.container.image) return nullptr;
  const ProgramSection& owner = section.on.empty() ? section : *owner_of_hosts(programs_, section);
  std::shared_ptr<const Container>& known = containers_[owner.name];
  if (known) return known;
  Container container{.root = os::image_root(owner.container.image.text),
                      .hostname = owner.container.hostname};
  for (const ProgramSection::Mount& each : owner.mounts) {
    // Docker creates a missing directory, which is only useful if it can be written.
    if (each.kind == ProgramSection::Mount::Kind::bind && each.read_only &&
        !os::current_tree()->status(each.source)) {
      throw CannotStart(
          fmt::format("{}: {}: there is no `{}` to mount at `{}`; create it, or fix `volumes`",
                      owner.container.image.place, owner.name, printable(each.source, 200),
                      printable(each.target, 200)));
    }
    container.mounts.push_back(
        {is_shared(programs_, each) ? MountKind::shared : kind_in_container(each.kind), each.source,
         each.target, each.read_only});
  }
  // A repro file lists them in another order.
  std::ranges::sort(container.mounts, {}, &Container::Mount::target);
  try {
    const os::BaseTreePtr tree = posix::tree_of(container);
    if (tree->status("/opt/antithesis") && tree->status("/bin/sh") &&
        !tree->status(stop_faults_program().target)) {
      container.mounts.push_back(stop_faults_program());
      posix::tree_of(container);
    }
  } catch (const std::runtime_error& error) {
    throw CannotStart(
        fmt::format("{}: {}: {}", owner.container.image.place, owner.name, one_line(error.what())));
  }
  return known = std::make_shared<const Container>(std::move(container));
}

// Nodes that share a host share its limits, whichever of them sets them.
void Commands::set_limits(const Instance& instance, posix::Executable& program) const {
  const auto take = [&limits = program.limits](const ProgramSection& section) {
    limits.memory = std::max(limits.memory, section.memory);
    limits.disk_size = std::max(limits.disk_size, section.disk_size);
    if (section.processes > limits.processes) limits.processes = section.processes;
  };
  take(*instance.section);
  for (const ProgramSection& node : programs_.nodes) {
    if (std::ranges::count(programs_.hosts_of(node), instance.host) > 0) take(node);
  }
  const ProgramSection& top = programs_.setup;
  if (!program.limits.memory) program.limits.memory = top.memory;
  if (!program.limits.disk_size) program.limits.disk_size = top.disk_size;
  if (!program.limits.processes) program.limits.processes = top.processes;
}

}  // namespace piccolo::programs
