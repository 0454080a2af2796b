#pragma once

// Observes a failing run, and writes what it shows: `report.html`, `output/PROGRAM.log` and
// `files/HOST`.

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/sim/detail/recording.hpp"
#include "piccolo/sim/run_observer.hpp"
#include "results/out/output_tails.hpp"

namespace piccolo::sim {

struct EvidenceRequest {
  std::string directory;  // a new one
  std::string replay;     // the command, for the page
  Violation violation;    // of an earlier run. If it ends its worker, this run stops just before it
};

class Evidence final : public RunObserver {
 public:
  // `request` must outlive this.
  explicit Evidence(const EvidenceRequest& request) : request_(request) {}

  // After the run. Returns a line for each part that is missing or incomplete. Throws UsageError.
  std::vector<std::string> save(Recording recording, const RunResult& result);

  LogLevel level() const noexcept override { return LogLevel::debug; }
  void follow(World& world) override;
  void run_failed() override;

 private:
  void write_output(const Recording& recording) const;
  void write_files();
  void write_host(const DiskImage& image, const std::string& parent, const std::string& host);

  const EvidenceRequest& request_;
  World* world_ = nullptr;
  std::optional<OutputTails> output_;
  // With the name of their host, or of their process in C++.
  std::vector<std::pair<std::string, DiskImage>> images_;
  std::vector<std::string> remarks_;
};

}  // namespace piccolo::sim
