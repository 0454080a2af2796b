#include "recording.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

namespace piccolo::programs::crash_test {

std::string Recording::output_until(std::size_t number) const {
  const Step& last = step(number);
  return output.substr(0, last.output_bytes) + (last.unfinished ? *last.unfinished : "");
}

std::size_t Recording::step_of_change(std::uint64_t change) const {
  const auto found = std::ranges::lower_bound(steps, change, {}, &Step::last_change);
  return std::min(static_cast<std::size_t>(found - steps.begin()) + 1, steps.size());
}

Recorder::Recorder(LoneHost& host, std::size_t wanted_step, std::optional<ErrorId> error)
    : host_(host), world_(host.world()), wanted_step_(wanted_step), error_(error) {
  world_.add_observer(*this);
  host_.inspection().wrote = [this](const void* stream, std::string_view bytes) {
    note_write(stream, bytes);
  };
  watch_disk(world_, 0, [this](FileOperation operation) { add_operation(std::move(operation)); });
  inject_error_if_due();
}

Recorder::~Recorder() {
  host_.inspection().wrote = nullptr;
  watch_disk(world_, 0, nullptr);
  world_.end_programs();
}

Recording Recorder::finish(DiskImage before, std::string output) {
  note_error();
  recording_.after = take_image(world_, 0);
  if (!recording_.steps.empty())
    recording_.points.try_emplace(recording_.steps.size(),
                                  CrashPoint{recording_.after, last_step_at_});
  recording_.before = std::move(before);
  recording_.output = std::move(output);
  return std::move(recording_);
}

// Stores to mappings are no events. They are found before each other step.
void Recorder::storage_begun(ProcessId /*process*/, const StorageRequest& /*request*/) {
  collect_stores(world_, 0);
  offer_point();
}

void Recorder::storage_used(ProcessId /*process*/, std::string_view /*path*/,
                            const StorageRequest& /*request*/, const std::error_code& /*error*/) {
  note_error();
  offer_point();
}

void Recorder::settled() { offer_point(); }

// Runs are deterministic, so the next operation is the one that was recorded without the error.
void Recorder::inject_error_if_due() {
  if (!error_ || operations_ + 1 != error_->operation) return;
  using Of = DiskError::Of;
  const Of of = error_->kind == ErrorId::Kind::sync ? Of::syncs : Of::writes;
  injected_ = error_->kind == ErrorId::Kind::full ? world_.inject(FullDisk{0, error_->free_pages})
                                                  : world_.inject(DiskError{0, of});
}

void Recorder::note_error() {
  if (!error_ || !recording_.error.empty()) return;
  const bool is_full = error_->kind == ErrorId::Kind::full;
  if (world_.fault_counts()[is_full ? FaultKind::full_disk : FaultKind::disk_error].observed == 0)
    return;
  if (!is_full) injected_.heal();
  constexpr std::array<std::string_view, 3> names{"a write that failed with EIO",
                                                  "a sync that failed with EIO", "a full disk"};
  const std::string_view name = error_->free_pages > 0
                                    ? "a short write to a full disk"
                                    : names[static_cast<std::size_t>(error_->kind)];
  // A short write is a step itself, and a failed call is none.
  const std::size_t steps = recording_.steps.size();
  recording_.error = error_->free_pages > 0 ? fmt::format("{} in step {}", name, steps)
                     : steps == 0           ? fmt::format("{} at the start", name)
                                            : fmt::format("{} after step {}", name, steps);
}

// A promise counts from its first byte, not from the end of its line.
void Recorder::note_write(const void* stream, std::string_view bytes) {
  constexpr std::size_t line_max = 1024;
  auto found = std::ranges::find(unfinished_, stream, [](const auto& each) { return each.first; });
  if (found == unfinished_.end()) found = unfinished_.insert(found, {stream, {}});
  std::string& line = found->second;
  if (const std::size_t newline = bytes.rfind('\n'); newline != std::string_view::npos) {
    line.clear();
    bytes.remove_prefix(newline + 1);
  } else if (line.size() == line_max) {
    return;
  }
  line += bytes.substr(0, line_max - line.size());
  add_output();
}

// Only the end of the output completes a line without a write.
void Recorder::program_wrote(ProcessId /*process*/, const ProgramLine& line) {
  if (line.end != ProgramLine::End::closed || line.is_assertion || line.is_in_checks_file) return;
  std::erase_if(unfinished_,
                [&line](const auto& each) { return line.text.starts_with(each.second); });
  add_output();
}

// Lines that follow each other are one step, unless the disk could write back between them.
void Recorder::add_output() {
  collect_stores(world_, 0);
  offer_point();
  std::vector<Step>& steps = recording_.steps;
  const bool continues = !steps.empty() && !steps.back().operation &&
                         world_.now() - last_step_at_ < std::chrono::seconds(1);
  if (!continues) add_step(std::nullopt);
  steps.back().output_bytes = host_.so_far().output.size();
  std::string text;
  for (const auto& [stream, line] : unfinished_)
    text += text.empty() || line.empty() ? line : '\n' + line;
  steps.back().unfinished =
      text.empty() ? nullptr : std::make_shared<const std::string>(std::move(text));
  offer_point();
}

// A change of attributes takes no time, so `storage_used` does not follow it.
void Recorder::add_operation(FileOperation operation) {
  const bool is_complete = operation.kind == FileOperation::Kind::set_attributes;
  add_step(std::move(operation));
  if (is_complete) offer_point();
  ++operations_;
  inject_error_if_due();
}

void Recorder::add_step(std::optional<FileOperation> operation) {
  std::vector<Step>& steps = recording_.steps;
  if (steps.size() == steps_max) {
    world_.report_failure("limit", fmt::format("more than {} file operations", steps_max));
    return;
  }
  Step step{std::move(operation)};
  if (!steps.empty()) {
    step.output_bytes = steps.back().output_bytes;
    step.unfinished = steps.back().unfinished;
    step.last_change = steps.back().last_change;
  }
  if (step.operation) step.last_change = step.operation->last_change;
  steps.push_back(std::move(step));
  last_step_at_ = world_.now();
}

// The steps must not depend on which points are kept, so all of them collect stores.
void Recorder::offer_point() {
  if (offered_steps_ == recording_.steps.size()) return;
  collect_stores(world_, 0);
  offered_steps_ = recording_.steps.size();
  ++offered_points_;
  if (offered_points_ % stride_ == 0 || offered_steps_ == wanted_step_) keep_point();
}

void Recorder::keep_point() {
  auto& points = recording_.points;
  const DiskImage disk = take_image(world_, 0);
  points.try_emplace(offered_steps_, CrashPoint{disk, world_.now()});
  memory_ += memory_of(disk);
  if (memory_ <= memory_max || points.size() < 2) return;
  recording_.has_all_points = false;
  stride_ *= 2;
  std::size_t seen = 0;
  std::erase_if(points, [&](const auto& each) {
    if (++seen % 2 == 0 || each.first == wanted_step_) return false;
    memory_ -= memory_of(each.second.disk);
    return true;
  });
}

}  // namespace piccolo::programs::crash_test
