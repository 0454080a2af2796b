#include "workers/worker_record.hpp"

#include <algorithm>
#include <chrono>
#include <cstring>

namespace piccolo::sim {
namespace {

void copy_name(const std::string& name, std::array<char, 64>& to) noexcept {
  const std::size_t size = std::min(name.size(), to.size() - 1);
  std::memcpy(to.data(), name.data(), size);
  to[size] = '\0';
}

}  // namespace

RunWatch::RunWatch(WorkerRecord& record)
    : LogPrinter([this](std::string_view line) { keep_line(line); }, LogOptions()),
      record_(record) {}

void RunWatch::begin(PrintedLines* output) noexcept {
  output_ = output;
  seen_ = nullptr;
  record_.log_bytes = 0;
  resume();
}

void RunWatch::resume() noexcept {
  record_.since = Duration(std::chrono::steady_clock::now().time_since_epoch()).count();
  record_.is_watched = true;
  record_.busy_thread.is_wanted = false;
  record_.busy_thread.ticks = 0;
}

void RunWatch::begin_unwatched() noexcept {
  begin();
  record_.is_watched = false;
}

void RunWatch::follow(World& world) {
  LogPrinter::follow(world);
  world.add_observer(heartbeat_);
  seen_ = &world;
}

void RunWatch::program_printed(ProcessId process, std::string_view line) {
  if (output_ != nullptr) output_->add(seen_->now(), seen_->process_name(process), line);
  if (!keeps_log_) keep_line(format_log_line(seen_->now(), seen_->process_name(process), line));
}

void RunWatch::note_place() noexcept {
  if (seen_ == nullptr) return;
  record_.virtual_time = seen_->now().time_since_epoch().count();
  record_.events = seen_->trace().count();
  const auto process = seen_->current_process();
  if (!process) return;
  copy_name(seen_->process_name(*process), record_.process);
  copy_name(seen_->host_name(seen_->process_host(*process)), record_.host);
}

// If the buffer is full, its older half is removed.
void RunWatch::keep_line(std::string_view line) noexcept {
  char* const begin = record_.log.data();
  const std::size_t room = record_.log.size();
  line = line.substr(0, room / 4);
  if (record_.log_bytes + line.size() + 1 > room) {
    const std::string_view kept(begin, record_.log_bytes);
    const std::size_t removed = kept.find('\n', room / 2) + 1;
    std::memmove(begin, begin + removed, kept.size() - removed);
    record_.log_bytes -= removed;
  }
  std::memcpy(begin + record_.log_bytes, line.data(), line.size());
  record_.log_bytes += line.size();
  begin[record_.log_bytes++] = '\n';
}

}  // namespace piccolo::sim
