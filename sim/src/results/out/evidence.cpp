#include "results/out/evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/net_sim/disk_image.hpp"
#include "piccolo/os/portable_names.hpp"
#include "piccolo/sim/detail/report_page.hpp"
#include "piccolo/sim/simulation.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/out/new_directory.hpp"
#include "results/out/output_tails.hpp"
#include "results/simulator_limits.hpp"
#include "results/whole_file.hpp"
#include "trace/page/run_page.hpp"
#include "workers/worker_pool.hpp"

namespace piccolo::sim {
namespace {

constexpr WriteLimits limits_of_host{.bytes = std::uint64_t{256} << 20U, .files = 10'000};

// Takes the images at once, because programs go on until the end of the current event.
class DisksAtFailure final : public Observer {
 public:
  explicit DisksAtFailure(World& world) : world_(world) {}
  // With the name of their host, or of their process in C++.
  const std::vector<std::pair<std::string, DiskImage>>& images() const noexcept { return images_; }

 private:
  void run_failed() override {
    for (HostId host = 0; host < world_.host_count(); ++host)
      images_.emplace_back(world_.host_name(host), take_image(world_, host));
    for (ProcessId process = 0; process < world_.process_count(); ++process)
      images_.emplace_back(world_.process_name(process), take_image_of_process(world_, process));
  }

  World& world_;
  std::vector<std::pair<std::string, DiskImage>> images_;
};

bool ends_its_process(const Violation& violation) {
  return !violation.event && (violation.invariant == "crash" || violation.invariant == "hang");
}

class Evidence {
 public:
  explicit Evidence(const EvidenceRequest& request) : request_(request) {}

  // The remarks are the warnings of the result.
  RunResult save() {
    Recording recording = record();
    const auto& violation = recording.result.violation;
    if (ends_its_process(request_.violation)) {
      recording.result.violation = request_.violation;
      remark(
          "the failure terminates the simulator, so the report, the output and the files stop just "
          "before it");
    } else if (!violation || !is_same_failure(*violation, request_.violation)) {
      remark("the repro did not fail in the same way when it was recorded");
    }
    if (output_ && disks_) {  // otherwise `build` has thrown
      write_output(recording);
      write_files();
    }
    const auto path = follow_failure(request_.world, request_.scenario, recording.result.seed,
                                     violation ? violation->value : "");
    if (path) result_.value_path = path_text(*path);
    if (page_lacks().empty()) {
      write_whole_file("--out", request_.directory / "report.html",
                       run_page(recording, request_.replay, path));
    } else {
      remark(std::string(page_lacks()));
    }
    return std::move(result_);
  }

 private:
  void remark(std::string text) { result_.totals.warnings.push_back({std::move(text)}); }

  Recording record() {
    WorldDescription watched = request_.world;
    watched.build = [this](Simulation& simulation) {
      request_.world.build(simulation);
      World& world = simulation.world();
      world.add_observer(output_.emplace(world));
      world.add_observer(disks_.emplace(world));
      if (!ends_its_process(request_.violation)) return;
      world.at(TimePoint(request_.violation.at),
               [&world] { world.report_failure("stopped", "the failure occurs at this time"); });
    };
    return record_world(watched, request_.scenario, request_.scenario.repro->seed);
  }

  void write_output(const Recording& recording) const {
    const std::filesystem::path directory = create_new_directory(request_.directory, "output");
    for (ProcessId process = 0; process < recording.processes.size(); ++process) {
      const std::string text = output_->text_of(process);
      if (text.empty()) continue;  // it never started
      write_whole_file("--out", unused_path(directory, recording.processes[process].name, ".log"),
                       text);
    }
  }

  void write_files() {
    std::optional<std::filesystem::path> directory;
    for (const auto& [name, image] : disks_->images()) {
      if (changed_files(image).empty()) continue;
      if (!directory) directory = create_new_directory(request_.directory, "files");
      write_host(image, *directory, name);
    }
  }

  void write_host(const DiskImage& image, const std::filesystem::path& parent,
                  const std::string& host) {
    constexpr std::size_t listed_max = 1000;
    const std::filesystem::path directory = unused_path(parent, host);
    const auto left_out = write_image(image, directory, limits_of_host);
    if (const std::size_t renamed = os::make_names_portable(directory); renamed > 0) {
      remark(
          fmt::format("{} of the files of {} renamed, such as `:` to `%3A`, because CI systems "
                      "refuse their names",
                      renamed, host));
    }
    if (!left_out) return remark(fmt::format("the files of {}: {}", host, left_out.error()));
    if (left_out->empty()) return;
    std::string text;
    for (std::size_t at = 0; at < std::min(left_out->size(), listed_max); ++at)
      text += one_line((*left_out)[at]) + "\n";
    const std::filesystem::path list = unused_path(parent, host, ".left-out.txt");
    write_whole_file("--out", list, text);
    remark(fmt::format("{} of the files of {} left out; see {}", left_out->size(), host,
                       list.string()));
  }

  const EvidenceRequest& request_;
  std::optional<OutputTails> output_;
  std::optional<DisksAtFailure> disks_;
  RunResult result_;
};

}  // namespace

SavedEvidence save_evidence(const EvidenceRequest& request, bool fork) {
  const auto work = [&request](const RunRequest& /*run*/, RunWatch& /*watch*/) {
    return Evidence(request).save();
  };
  // Recording is slower than the runs that the default timeout is for.
  WorkerPool pool(work, {.fork = fork, .patience = std::chrono::minutes(5)});
  RunResult result;
  try {
    result = pool.run_alone({.explained = false});
  } catch (const std::runtime_error& error) {  // a worker's exception loses its type
    throw UsageError(error.what());
  }
  if (is_unfinished(result)) return {{"no report, output or files: " + result.violation->detail}};
  if (result.violation) return {{"no report, output or files: the run terminates the simulator"}};
  std::vector<std::string> remarks;
  remarks.reserve(result.totals.warnings.size());
  for (RunWarning& each : result.totals.warnings) remarks.push_back(std::move(each.text));
  return {std::move(remarks), std::move(result.value_path)};
}

}  // namespace piccolo::sim
