#include "launch/lone_host.hpp"

#include <fmt/format.h>

#include <typeinfo>
#include <utility>

#include "piccolo/net_sim/detail/failure_source.hpp"
#include "piccolo/net_sim/detail/preemptions.hpp"
#include "piccolo/os/frozen_tree.hpp"

namespace piccolo::programs {
namespace {

WorldOptions starting_at(WallTime start) {
  WorldOptions options;
  options.wall_start = start;
  return options;
}

}  // namespace

LoneHost::LoneHost(std::uint64_t seed, WallTime start, std::span<const std::string> names,
                   HostId host, const DiskImage& files)
    : world_(seed, starting_at(start)), host_(host) {
  for (const std::string& name : names) world_.add_host(name);
  // As in the setup of a run: what a command leaves on the disk should not depend on a schedule.
  piccolo::detail::Preemptions::of(world_).random_max = 0;
  restore_image(world_, host_, files);
  world_.add_observer(*this);
}

FinishedProgram LoneHost::run(Program program, Duration limit, LineSink on_report) {
  on_report_ = std::move(on_report);
  const TimePoint start = world_.now();
  const auto inspected = [this, start_program = std::move(program)](Env& env) {
    host_states(env)[typeid(piccolo::detail::Inspection)] = inspection_;
    return start_program(env);
  };
  world_.start(world_.add_process(host_, world_.host_name(host_), inspected));
  if (!world_.run_until(start + limit)) {
    if (const os::FrozenTree* const tree = os::current_frozen_tree()) tree->check_copies();
    program_.code.reset();
    program_.has_reached_limit = piccolo::detail::FailureSource::of(world_).origin ==
                                 piccolo::detail::FailureOrigin::unfinished;
    program_.failure = fmt::format("{}: {}", world_.failure()->rule, world_.failure()->detail);
  }
  on_report_ = nullptr;
  program_.has_missed_input = inspection_->has_missed_input;
  program_.took = world_.now() - start;
  return std::exchange(program_, {});
}

DiskImage LoneHost::durable_files() {
  make_durable(world_, host_);
  return take_image(world_, host_);
}

void LoneHost::program_loaded(ProcessId /*process*/, std::string_view path) {
  program_.loaded.emplace(path);
}

void LoneHost::program_printed(ProcessId /*process*/, std::string_view line) {
  program_.is_output_cut |= program_.output.size() + line.size() >= FinishedProgram::output_max;
  if (!program_.is_output_cut) program_.output.append(line) += '\n';
}

void LoneHost::program_wrote(ProcessId /*process*/, const ProgramLine& line) {
  if (!line.is_assertion && !line.is_in_checks_file) return;
  program_.has_reports = true;
  if (on_report_) on_report_(line);
}

void LoneHost::program_refused(ProcessId /*process*/, std::string_view call) {
  program_.refused.emplace(call);
}

void LoneHost::program_probed(ProcessId /*process*/, std::string_view call) {
  program_.probed.emplace(call);
}

void LoneHost::program_hit_limit(ProcessId /*process*/, std::string_view what) {
  if (program_.host_limit.empty()) program_.host_limit = what;
}

void LoneHost::program_exited(ProcessId /*process*/, int code) {
  program_.code = code;
  world_.interrupt();
}

void LoneHost::note_network_use() {
  program_.used_network = true;
  if (stops_at_network_) world_.interrupt();
}

// The name may be an alias, or that of a group.
void LoneHost::name_unknown(ProcessId /*process*/, std::string_view /*name*/) {
  note_network_use();
}

void LoneHost::listening(ProcessId /*process*/, const Endpoint& local) {
  if (!local.address.is_loopback()) note_network_use();
}

void LoneHost::connecting(ProcessId /*process*/, const Endpoint& remote) {
  if (!remote.address.is_loopback()) note_network_use();
}

void LoneHost::datagram_sent(ProcessId /*process*/, const Endpoint& /*from*/, const Endpoint& to,
                             std::span<const std::byte> /*data*/) {
  if (!to.address.is_loopback()) note_network_use();
}

}  // namespace piccolo::programs
