#include "trace/follow/followed_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_sim/detail/file_lookup.hpp"
#include "piccolo/net_sim/host_disk.hpp"
#include "trace/follow/occurrences.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim {
namespace {

using piccolo::detail::look_up_file;

std::string bytes_of_file(const DiskNode& node, std::uint64_t offset, std::size_t size) {
  std::string bytes(size, '\0');
  bytes.resize(HostDisk::peek(node, offset, std::as_writable_bytes(std::span(bytes))));
  return bytes;
}

std::string file_name(std::string_view path) {
  constexpr std::size_t characters_max = 200;
  return "`" + printable(path, characters_max) + "`";
}

// Empty unless the text is a UUID.
std::string bytes_of_uuid(std::string digits) {
  constexpr std::size_t uuid_digits = 32;
  std::erase(digits, '-');
  if (digits.size() != uuid_digits ||
      digits.find_first_not_of("0123456789abcdefABCDEF") != std::string::npos)
    return {};
  std::string bytes;
  for (std::size_t at = 0; at < uuid_digits; at += 2)
    bytes += static_cast<char>(std::stoi(digits.substr(at, 2), nullptr, 16));
  return bytes;
}

}  // namespace

FollowedFiles::FollowedFiles(StepLog& log) : log_(log), forms_{log.value} {
  if (std::string bytes = bytes_of_uuid(log.value); !bytes.empty())
    forms_.push_back(std::move(bytes));
}

void FollowedFiles::used(ProcessId process, std::string_view path, const StorageRequest& request,
                         const std::error_code& code) {
  using enum StorageRequest::Kind;
  const std::uint64_t ignored = log_.world.fault_counts()[FaultKind::ignored_sync].observed;
  const bool is_ignored = std::exchange(ignored_syncs_, ignored) != ignored;
  if (request.is_sync()) return synced(process, path, request, code, is_ignored);
  if (request.kind == write || request.kind == append) wrote(process, path, request, code);
  if (code || copies_.empty()) return;
  if (request.kind == rename) renamed(process, path, request.new_path);
  const bool is_of_copy = std::ranges::count(copies_, path, &Copy::path) > 0;
  if (request.kind == remove || request.kind == rename) {
    drop_missing(process, request.kind == remove ? "removes the copy in" : "replaces the copy in",
                 false);
  } else if (is_of_copy && request.kind != read && request.kind != append) {
    drop_missing(process, request.kind == write ? "overwrites it in" : "truncates it from", false);
  }
}

// Reads the file, because the value can begin in an earlier write. Databases write a page again and
// again, so only new places count.
std::vector<std::uint64_t> FollowedFiles::new_offsets(const DiskNodePtr& node, std::uint64_t begin,
                                                      std::uint64_t end) const {
  constexpr std::size_t offsets_max = 16;
  const std::uint64_t margin = log_.value.size() + 2;
  const std::uint64_t first = begin - std::min(begin, margin);
  const std::string bytes = bytes_of_file(*node, first, end + margin - first);
  std::vector<std::uint64_t> offsets;
  for (const std::string& form : forms_) {
    if (!bytes.contains(form)) continue;
    const bool is_binary =
        !traffic::is_text(std::string_view(bytes).substr(traffic::character_start(bytes, 0)), true);
    for (std::size_t at = find_value(bytes, form, is_binary);
         at != std::string_view::npos && offsets.size() < offsets_max;
         at = find_value(bytes, form, is_binary, at + 1)) {
      const std::uint64_t offset = first + at;
      const auto has_it = [&](const Copy& copy) {
        return copy.node.lock() == node && std::ranges::count(copy.offsets, offset) > 0;
      };
      if (offset < end && offset + form.size() > begin && std::ranges::none_of(copies_, has_it))
        offsets.push_back(offset);
    }
  }
  return offsets;
}

void FollowedFiles::wrote(ProcessId process, std::string_view path, const StorageRequest& request,
                          const std::error_code& code) {
  if (log_.occurrences > StepLog::occurrences_max) return;
  const auto [node, shown_path] = look_up_file(log_.world, process, path);
  if (code || node == nullptr) {  // the file can have lost its name
    const std::string_view data(reinterpret_cast<const char*>(request.data.data()),
                                request.data.size());
    if (!data.contains(log_.value) ||
        find_value(data, log_.value, !traffic::is_text(data)) == std::string_view::npos)
      return;
    log_.count_occurrence();
    log_.add(
        code ? PathStep::Kind::loss : PathStep::Kind::file, process,
        code ? fmt::format("fails to write it to {}: {}", file_name(shown_path), error_name(code))
             : "writes it to a file that was opened as " + file_name(shown_path),
        StepRank::useful);
    return;
  }
  const std::uint64_t size = HostDisk::size(*node);
  const std::uint64_t begin = request.kind == StorageRequest::Kind::append
                                  ? size - std::min<std::uint64_t>(size, request.data.size())
                                  : request.offset;
  std::vector<std::uint64_t> offsets = new_offsets(node, begin, begin + request.data.size());
  if (offsets.empty()) return;
  log_.count_occurrence();
  const auto is_in_file = [&path](const Copy& copy) { return copy.path == path; };
  StepRank rank = std::ranges::any_of(copies_, is_in_file) ? StepRank::important : StepRank::minor;
  if (!has_copy(log_.world.process_host(process))) rank = StepRank::essential;
  LoggedStep& step =
      log_.add(PathStep::Kind::file, process, "writes it to " + file_name(shown_path), rank);
  step.remark = "not synced";
  copies_.push_back(
      {process, std::string(path), shown_path, shown_path, node, std::move(offsets), &step});
}

void FollowedFiles::synced(ProcessId process, std::string_view path, const StorageRequest& request,
                           const std::error_code& code, bool is_ignored) {
  if (copies_.empty()) return;
  const DiskNodePtr file = look_up_file(log_.world, process, path).node;
  // Of `sync` and `syncfs`, the trace only has the directory.
  const bool may_sync_all = request.kind == StorageRequest::Kind::sync_folder && path == ".";
  for (Copy& copy : copies_) {
    const DiskNodePtr node = copy.node.lock();
    if (!copy.awaits_sync || node == nullptr) continue;
    const bool is_clean = HostDisk::unsynced_bytes(*node) == 0;
    const bool is_of_host = copy.step->hosts.front() == log_.world.process_host(process);
    if (node != file && !(may_sync_all && is_clean && is_of_host)) continue;
    const std::string time = format_seconds(log_.world.now().time_since_epoch());
    if (code) {
      copy.step->remark = fmt::format("its sync failed at {} s: {}", time, error_name(code));
    } else if (is_ignored) {
      copy.step->remark = fmt::format("the disk ignored its sync at {} s", time);
    } else {
      copy.step->remark = fmt::format("synced at {} s", time);
    }
    // After a failed sync, a later one succeeds without writing the page.
    copy.awaits_sync = !code && is_ignored;
  }
}

// Of the file, or of a directory above it.
void FollowedFiles::renamed(ProcessId process, std::string_view from, std::string_view to) {
  for (Copy& copy : copies_) {
    if (!copy.path.starts_with(from)) continue;
    std::string path = std::string(to) + copy.path.substr(from.size());
    auto [node, shown_path] = look_up_file(log_.world, process, path);
    if (node == nullptr || node != copy.node.lock()) continue;
    copy.path = std::move(path);
    copy.shown_path = std::move(shown_path);
    copy.step->text = fmt::format("writes it to {}, later renamed to {}",
                                  file_name(copy.first_path), file_name(copy.shown_path));
  }
}

bool FollowedFiles::is_intact(const Copy& copy) const {
  const DiskNodePtr node = look_up_file(log_.world, copy.process, copy.path).node;
  if (node == nullptr) return false;
  // A file that has replaced it may have the value at the same place.
  return std::ranges::any_of(copy.offsets, [&](std::uint64_t offset) {
    const std::string bytes = bytes_of_file(*node, offset, log_.value.size());
    return std::ranges::any_of(
        forms_, [&bytes](const std::string& form) { return bytes.starts_with(form); });
  });
}

void FollowedFiles::drop_missing(ProcessId process, std::string_view how, bool is_by_fault) {
  const HostId host = log_.world.process_host(process);
  std::vector<Copy> missing;
  std::erase_if(copies_, [&](const Copy& copy) {
    if (copy.step->hosts.front() != host || is_intact(copy)) return false;
    missing.push_back(copy);
    return true;
  });
  // A recreated host has new nodes for the files that it keeps. But if the program has replaced a
  // file, a sync of the new one says nothing about a write to the old one.
  for (Copy& copy : copies_) {
    const DiskNodePtr node = look_up_file(log_.world, copy.process, copy.path).node;
    if (!is_by_fault && node != copy.node.lock()) copy.awaits_sync = false;
    copy.node = node;
  }
  for (std::size_t index = 0; index < missing.size(); ++index) {
    const Copy& copy = missing[index];
    if (index > 0 && missing[index - 1].path == copy.path) continue;
    const bool is_last = !has_copy(host);
    if (!is_last && !is_by_fault) continue;
    log_.add(PathStep::Kind::loss, copy.process,
             fmt::format("{} {}", how, file_name(copy.shown_path)),
             is_last && index == 0 ? StepRank::essential : StepRank::useful);
    // A program that recovers from a crash may drop what it takes for damaged.
    LoggedStep* const outage = log_.last_outage(host);
    if (outage != nullptr && outage->event >= copy.step->event)
      outage->rank = std::min(outage->rank, is_last ? StepRank::essential : StepRank::useful);
  }
}

void FollowedFiles::check_after_fault(ProcessId process) {
  drop_missing(process, "loses it from", true);
}

bool FollowedFiles::has_copy(HostId host) const {
  return std::ranges::any_of(copies_,
                             [host](const Copy& copy) { return copy.step->hosts.front() == host; });
}

}  // namespace piccolo::sim
