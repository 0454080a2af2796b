#include "results/out/evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/portable_names.hpp"
#include "piccolo/sim/detail/report_page.hpp"
#include "results/lost_output.hpp"
#include "results/out/new_directory.hpp"
#include "results/out/saved_secrets.hpp"
#include "results/whole_file.hpp"
#include "run/failure.hpp"
#include "trace/page/run_page.hpp"

namespace piccolo::sim {
namespace {

constexpr WriteLimits limits_of_host{.bytes = std::uint64_t{256} << 20U, .files = 10'000};

bool ends_its_worker(const Violation& violation) {
  return is_from(violation, Failure::Origin::worker_crash) ||
         is_from(violation, Failure::Origin::worker_hang);
}

}  // namespace

void Evidence::follow(World& world) {
  world_ = &world;
  world.add_observer(output_.emplace(world));
  if (!ends_its_worker(request_.violation)) return;
  world.at(TimePoint(request_.violation.at),
           [&world] { world.report_failure("stopped", "the failure occurs at this time"); });
}

// Takes the images at once, because programs go on until the end of the current event.
void Evidence::run_failed() {
  for (HostId host = 0; host < world_->host_count(); ++host)
    images_.emplace_back(world_->host_name(host), take_image(*world_, host));
  for (ProcessId process = 0; process < world_->process_count(); ++process)
    images_.emplace_back(world_->process_name(process), take_image_of_process(*world_, process));
}

std::vector<std::string> Evidence::save(Recording recording, const RunResult& result) {
  recording.result = result;
  std::optional<Violation>& violation = recording.result.violation;
  if (ends_its_worker(request_.violation)) {
    violation = request_.violation;
    remarks_.emplace_back(
        "the failure terminates the simulator, so the report, the output and the files stop just "
        "before it");
  } else if (!violation || !is_same_failure(*violation, request_.violation)) {
    remarks_.emplace_back("the repro did not fail in the same way when it was recorded");
  }
  try {
    write_output(recording);
    write_files();
  } catch (const LostOutput& lost) {
    report_lost_output(lost);
  }
  if (page_lacks().empty()) {
    write_whole_file(
        "--out", request_.directory + "/report.html",
        run_page(recording, request_.replay, violation ? violation->failure.path : std::nullopt));
  } else {
    remarks_.emplace_back(page_lacks());
  }
  return std::move(remarks_);
}

void Evidence::write_output(const Recording& recording) const {
  std::optional<std::filesystem::path> directory;
  for (ProcessId process = 0; process < recording.processes.size(); ++process) {
    const std::string text = output_->text_of(process);
    if (text.empty()) continue;  // it never started
    if (!directory) directory = create_new_directory(request_.directory, "output");
    write_whole_file("--out", unused_path(*directory, recording.processes[process].name, ".log"),
                     text);
  }
}

void Evidence::write_files() {
  std::optional<std::filesystem::path> directory;
  for (const auto& [name, image] : images_) {
    if (changed_files(image).empty()) continue;
    if (!directory) directory = create_new_directory(request_.directory, "files");
    write_host(image, *directory, name);
  }
}

void Evidence::write_host(const DiskImage& image, const std::string& parent,
                          const std::string& host) {
  constexpr std::size_t listed_max = 1000;
  const std::filesystem::path directory = unused_path(parent, host);
  const auto left_out = write_image(image, directory, limits_of_host);
  const std::error_code why(errno, std::generic_category());
  blank_secrets_below(directory);
  if (const std::size_t renamed = os::make_names_portable(directory); renamed > 0) {
    remarks_.push_back(
        fmt::format("{} of the files of {} renamed, such as `:` to `%3A`, because CI systems "
                    "refuse their names",
                    renamed, host));
  }
  if (!left_out && is_disk_failure(why)) throw LostOutput("--out", directory.native(), why);
  if (!left_out)
    return remarks_.push_back(fmt::format("the files of {}: {}", host, left_out.error()));
  if (left_out->empty()) return;
  std::string text;
  for (std::size_t at = 0; at < std::min(left_out->size(), listed_max); ++at)
    text += one_line((*left_out)[at]) + "\n";
  const std::filesystem::path list = unused_path(parent, host, ".left-out.txt");
  write_whole_file("--out", list, text);
  remarks_.push_back(
      fmt::format("{} of the files of {} left out; see {}", left_out->size(), host, list.string()));
}

}  // namespace piccolo::sim
