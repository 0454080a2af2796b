#pragma once

// Runs programs to their end, one after the other, in a world of their own without faults.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/posix/detail/inspection.hpp"

namespace piccolo::programs {

struct FinishedProgram {
  static constexpr std::size_t output_max = std::size_t{16} << 20U;

  std::optional<int> code;  // empty if it crashed or did not end
  std::string failure;      // of the world, such as a crash; several lines
  std::string output;       // standard output and error
  bool is_output_cut = false;
  bool has_reached_limit = false;  // of the simulator, which `failure` names
  bool has_reports = false;        // assertions, or lines in $PICCOLO_CHECKS
  std::string host_limit;          // the first of `Observer::program_hit_limit`
  bool has_missed_input = false;   // see `Inspection`
  Duration took{0};
  std::set<std::string> loaded;   // see `Observer::program_loaded`
  std::set<std::string> refused;  // see `Observer::program_refused`
  std::set<std::string> probed;   // see `Observer::program_probed`
  bool used_network = false;      // other than loopback

  bool succeeded() const noexcept { return code == 0; }
};

class LoneHost final : private Observer {
 public:
  using LineSink = std::function<void(const ProgramLine&)>;

  // The world has all these hosts, but only `host` runs programs.
  LoneHost(std::uint64_t seed, WallTime start, std::span<const std::string> names, HostId host,
           const DiskImage& files);

  // After a program that did not end, no other can run.
  FinishedProgram run(Program program, Duration limit, LineSink on_report = {});
  // Of the program that is running.
  const FinishedProgram& so_far() const noexcept { return program_; }

  // For the following programs.
  piccolo::detail::Inspection& inspection() noexcept { return *inspection_; }
  // One that uses the network is abandoned then, like one that does not end.
  void stop_at_network() noexcept { stops_at_network_ = true; }
  World& world() noexcept { return world_; }
  DiskImage durable_files();

 private:
  void note_network_use();

  void program_loaded(ProcessId process, std::string_view path) override;
  void program_printed(ProcessId process, std::string_view line) override;
  void program_wrote(ProcessId process, const ProgramLine& line) override;
  void program_refused(ProcessId process, std::string_view call) override;
  void program_probed(ProcessId process, std::string_view call) override;
  void program_hit_limit(ProcessId process, std::string_view what) override;
  void program_exited(ProcessId process, int code) override;
  void name_unknown(ProcessId process, std::string_view name) override;
  void listening(ProcessId process, const Endpoint& local) override;
  void connecting(ProcessId process, const Endpoint& remote) override;
  void datagram_sent(ProcessId process, const Endpoint& from, const Endpoint& to,
                     std::span<const std::byte> data) override;

  FinishedProgram program_;
  LineSink on_report_;
  bool stops_at_network_ = false;
  std::shared_ptr<piccolo::detail::Inspection> inspection_ =
      std::make_shared<piccolo::detail::Inspection>();
  World world_;
  const HostId host_;
};

}  // namespace piccolo::programs
