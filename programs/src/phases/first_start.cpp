#include "first_start.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "checks/fail_line.hpp"
#include "first_disk.hpp"
#include "launch/watchdog.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/net_sim/detail/outside_volumes.hpp"
#include "piccolo/net_sim/detail/preemptions.hpp"
#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/posix/container.hpp"
#include "piccolo/sim/usage.hpp"
#include "restart_delays.hpp"

namespace piccolo::programs {
namespace {

using namespace std::chrono_literals;

class TrialStart final : private Observer {
 public:
  TrialStart(const World& of, HostId host, FirstStart programs)
      : world_(site_hash(of.host_name(host)), options_like(of)),
        host_(host),
        never_prints_(programs.never_prints) {
    for (HostId each = 0; each < of.host_count(); ++each) {
      world_.add_host(of.host_name(each));
      programs.names.erase(of.host_name(each));
    }
    for (HostId each = 0; each < of.host_count(); ++each) {
      if (of.has_fixed_address(each)) world_.fix_address(each, of.host_address(each));
    }
    const HostId other = world_.add_host("any other host");
    for (const std::string& name : programs.names) world_.add_name(name, {other});
    piccolo::detail::Preemptions::of(world_).random_max = 0;
    world_.add_observer(*this);
    programs.server.next_start = no_restart();
    server_ = world_.add_process(host, "server", posix::executable(std::move(programs.server)));
    if (!programs.ready) return;
    programs.ready->next_start = delays_until_success();
    ready_ = world_.add_process(host, "ready", posix::executable(std::move(*programs.ready)));
  }

  // Entrypoints first run a server that only they can reach, which would satisfy `ready`. Without
  // `ready`, one that listens may still be initialising itself.
  bool start(Duration timeout) {
    const TimePoint deadline = world_.now() + timeout;
    is_listening_ = is_ready_ = false;
    exit_code_.reset();
    world_.start(server_);
    if (!run_until(deadline, [this] { return is_listening_; })) return false;
    if (!ready_) return !run_until(world_.now() + 20s, [] { return false; }) && is_going_well();
    world_.start(*ready_);
    return run_until(deadline, [this] { return is_ready_; });
  }

  // Nothing unless it stops cleanly. A JVM does so with the exit code of SIGTERM.
  std::optional<DiskImage> stop() {
    constexpr int terminated = 143;
    world_.stop(server_);
    run_until(world_.now() + 30s, [] { return false; });
    if (!is_repeatable_ || world_.failure() || (exit_code_ != 0 && exit_code_ != terminated))
      return std::nullopt;
    world_.run_until(world_.now() + 1s);
    make_durable(world_, host_);
    return take_image(world_, host_);
  }

  bool has_failed() const noexcept { return world_.failure().has_value(); }

 private:
  static WorldOptions options_like(const World& other) {
    WorldOptions options;
    // So that no file is from the future.
    options.wall_start = other.wall_start() - 1h;
    return options;
  }

  bool is_going_well() const { return is_repeatable_ && !exit_code_ && !world_.failure(); }

  template <class Condition>
  bool run_until(TimePoint deadline, const Condition& is_met) {
    while (is_going_well() && !is_met() && world_.now() < deadline) world_.run_until(deadline);
    return is_going_well() && is_met();
  }

  void contact(const Address& address) {
    if (address.is_loopback() || address == world_.host_address(host_, address.family())) return;
    is_repeatable_ = false;
    world_.interrupt();
  }

  void listening(ProcessId /*process*/, const Endpoint& local) override {
    is_listening_ |= !local.address.is_loopback();
    world_.interrupt();
  }
  void connecting(ProcessId /*process*/, const Endpoint& remote) override {
    contact(remote.address);
  }
  void datagram_sent(ProcessId /*process*/, const Endpoint& /*from*/, const Endpoint& to,
                     std::span<const std::byte> /*data*/) override {
    contact(to.address);
  }
  void program_wrote(ProcessId /*process*/, const ProgramLine& line) override {
    is_repeatable_ &= !line.is_assertion && !line.is_in_checks_file;
  }
  // A pattern that is too costly is reported in the seed.
  void program_printed(ProcessId process, std::string_view line) override {
    try {
      if (process == server_ && never_prints_ &&
          (never_prints_->is_in(line) || never_prints_->is_in(without_colours(line))))
        is_repeatable_ = false;
    } catch (const std::runtime_error&) {
      is_repeatable_ = false;
    }
  }
  void program_exited(ProcessId process, int code) override {
    if (process == server_) exit_code_ = code;
    is_ready_ |= process == ready_ && code == 0;
    world_.interrupt();
  }

  bool is_repeatable_ = true;
  bool is_listening_ = false;
  bool is_ready_ = false;
  std::optional<int> exit_code_;
  World world_;
  const HostId host_;
  const std::optional<Pattern> never_prints_;
  ProcessId server_ = 0;
  std::optional<ProcessId> ready_;
};

bool has_changed_volume(const DiskImage& files, const posix::Executable& server) {
  const os::BaseTreePtr tree = posix::tree_of(*server.container);
  const auto absolute = [&tree](const std::string& path, const std::string& directory) {
    return path.starts_with('/') ? path
                                 : os::path_in(tree->resolve(directory).value_or(directory), path);
  };
  return std::ranges::any_of(changed_files(files), [&](const ChangedFile& file) {
    return file.type == ChangedFile::Type::regular &&
           std::ranges::any_of(server.container->mounts, [&](const auto& mount) {
             return os::is_within(absolute(file.path, server.directory),
                                  tree->resolve(mount.target).value_or(mount.target));
           });
  });
}

Trial try_first_start(const World& world, HostId host, const FirstStart& programs,
                      Duration timeout) {
  const Watchdog watchdog(std::max<Duration>(timeout, 5min), sim::exit_usage,
                          fmt::format("piccolo-run: the first start of {} is stuck computing; fix "
                                      "it, or set `cache_init = false`\n",
                                      one_line(world.host_name(host))));
  TrialStart trial(world, host, programs);
  const std::optional<DiskImage> files = trial.start(timeout) ? trial.stop() : std::nullopt;
  if (files && has_changed_volume(*files, programs.server) && trial.start(timeout))
    return {FirstDisk{*files}};
  return {std::nullopt, trial.has_failed()};
}

}  // namespace

void restore_first_start(World& world, HostId host, FirstStart programs, Duration timeout) {
  std::vector<std::string> settings{
      "first start", std::to_string(timeout.count()),
      programs.never_prints ? "=" + programs.never_prints->text() : ""};
  settings.insert(settings.end(), programs.names.begin(), programs.names.end());
  std::vector<posix::Executable*> executables{&programs.server};
  if (programs.ready) executables.push_back(&*programs.ready);
  const auto run_trial = [&] { return try_first_start(world, host, programs, timeout); };
  if (restore_first_disk(world, host, executables, settings, run_trial) != nullptr)
    piccolo::detail::note_first_start(world, host);
}

}  // namespace piccolo::programs
