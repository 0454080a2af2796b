#include "trace/follow/followed_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_sim/detail/file_lookup.hpp"
#include "piccolo/net_sim/detail/outside_volumes.hpp"
#include "piccolo/net_sim/host_disk.hpp"
#include "trace/traffic/words.hpp"

namespace piccolo::sim {
namespace {

using piccolo::detail::look_up_file;

std::string bytes_of_file(const DiskNode& node, std::uint64_t offset, std::size_t size) {
  std::string bytes(size, '\0');
  bytes.resize(HostDisk::peek(node, offset, std::as_writable_bytes(std::span(bytes))));
  return bytes;
}

std::string_view data_of_write(const StorageRequest& request) {
  return {reinterpret_cast<const char*>(request.data.data()), request.data.size()};
}

bool is_binary_part(std::string_view bytes) {
  return !traffic::is_text(bytes.substr(traffic::character_start(bytes, 0)), true);
}

bool is_value_in(const ValueForms& forms, std::string_view bytes) {
  return forms.may_be_in(bytes) && forms.find(bytes, is_binary_part(bytes));
}

bool is_value_in(const ValueForms& forms, const DiskNode& node) {
  constexpr std::size_t part_bytes = std::size_t{1} << 20U;
  for (std::uint64_t offset = 0; offset < HostDisk::size(node); offset += part_bytes) {
    if (is_value_in(forms, bytes_of_file(node, offset, part_bytes + forms.margin()))) return true;
  }
  return false;
}

FaultKind fault_behind(const std::error_code& code) {
  return code == std::errc::no_space_on_device ? FaultKind::full_disk : FaultKind::disk_error;
}

std::string text_of_write(std::string_view path, std::string_view encoding) {
  return fmt::format("writes it{}{} to {}", encoding.empty() ? "" : " ", encoding,
                     quoted_file(path));
}

// For "the name `x` was rolled back", which has the old name of a rename.
std::string reason_for_name(std::string_view what, std::string_view path,
                            std::string_view renamed_name) {
  constexpr std::string_view prefix = "the name `";
  if (!what.starts_with(prefix)) return {};
  const std::string_view name = what.substr(prefix.size(), what.rfind('`') - prefix.size());
  if (name != renamed_name && !fmt::format("/{}/", path).contains(fmt::format("/{}/", name)))
    return {};
  return fmt::format("the power loss undid the {} of {}, because its directory was not synced",
                     name == renamed_name ? "rename" : "creation", quoted_file(name));
}

}  // namespace

std::string disk_change_text(std::string_view what) {
  constexpr std::size_t characters_max = 300;
  return printable(what.ends_with(')') ? what.substr(0, what.rfind(" (#")) : what, characters_max);
}

void FollowedFiles::used(ProcessId process, std::string_view path, const StorageRequest& request,
                         const std::error_code& code) {
  using enum StorageRequest::Kind;
  if (log_.occurrences > StepLog::occurrences_max) return;
  const std::uint64_t ignored = log_.world.fault_counts()[FaultKind::ignored_sync].observed;
  const bool is_ignored = std::exchange(ignored_syncs_, ignored) != ignored;
  if (request.is_sync()) return synced(process, path, request, code, is_ignored);
  if (code && request.changes_content()) failed(process, path, request, code);
  if (code) return;
  if (request.kind == write || request.kind == append) wrote(process, path, request);
  if (copies_.empty()) return;
  if (request.kind == rename) renamed(process, path, request.new_path);
  const bool is_of_copy = std::ranges::count(copies_, path, &Copy::path) > 0;
  if (request.kind == remove || request.kind == rename) {
    drop_missing(process, request.kind == remove ? "removes the copy in" : "replaces the copy in");
  } else if (is_of_copy && request.kind != read && request.kind != append) {
    drop_missing(process, request.kind == write ? "overwrites it in" : "truncates it from");
  }
}

// A disk can also be full without a fault.
void FollowedFiles::show_fault(ProcessId process, FaultKind kind, StepRank rank) {
  const RunFault* const fault = log_.faults.latest(log_.world.process_host(process), kind);
  if (fault != nullptr && fault->watched->has_acted()) log_.hit(*fault, rank);
}

// Of the failures of other data, only the first one of each file that has the value is logged.
void FollowedFiles::failed(ProcessId process, std::string_view path, const StorageRequest& request,
                           const std::error_code& code) {
  const bool has_value = is_value_in(log_.forms, data_of_write(request));
  const HostId host = log_.world.process_host(process);
  if (has_value) {
    log_.count_occurrence();
  } else if (path.empty() || !has_copy(host, path) || !failed_files_.emplace(host, path).second) {
    return;
  }
  const StepRank rank = has_value && has_copy(host) ? StepRank::useful : StepRank::important;
  log_.add(PathStep::Kind::loss, process,
           fmt::format("fails to write {} to {}: {}", has_value ? "it" : "other data",
                       quoted_file(look_up_file(log_.world, process, path).shown_path),
                       error_name(code)),
           rank);
  show_fault(process, fault_behind(code), rank);
}

// Reads the file, because the value can begin in an earlier write. Databases write a page again and
// again, so only new places count.
void FollowedFiles::find_new_places(Copy& copy, std::uint64_t begin, std::uint64_t end) const {
  constexpr std::size_t places_max = 16;
  const DiskNodePtr node = copy.node.lock();
  const std::uint64_t first = begin - std::min<std::uint64_t>(begin, log_.forms.margin());
  const std::string bytes = bytes_of_file(*node, first, end + log_.forms.margin() - first);
  if (!log_.forms.may_be_in(bytes)) return;
  log_.forms.for_each(bytes, is_binary_part(bytes), begin - first, [&](const auto& sighting) {
    const std::uint64_t offset = first + sighting.at;
    const auto has_it = [&](const Copy& other) {
      return other.node.lock() == node &&
             std::ranges::count(other.places, offset, &Place::offset) > 0;
    };
    if (offset >= end || std::ranges::any_of(copies_, has_it)) return true;
    if (copy.places.empty()) copy.encoding = sighting.encoding;
    copy.places.push_back({offset, bytes.substr(sighting.at, sighting.size)});
    return copy.places.size() < places_max;
  });
}

void FollowedFiles::wrote(ProcessId process, std::string_view path, const StorageRequest& request) {
  const auto [node, shown_path] = look_up_file(log_.world, process, path);
  const std::string_view data = data_of_write(request);
  if (node == nullptr) {
    if (is_value_in(log_.forms, data)) add_stray_write(process, shown_path, false);
    return;
  }
  const std::uint64_t size = HostDisk::size(*node);
  const std::uint64_t begin = request.kind == StorageRequest::Kind::append
                                  ? size - std::min<std::uint64_t>(size, data.size())
                                  : request.offset;
  Copy copy{process, std::string(path), shown_path, shown_path, node, {}};
  find_new_places(copy, begin, begin + data.size());
  if (copy.places.empty()) {
    if (!is_value_in(log_.forms, data)) return blind_spots_.wrote_file(process, shown_path, data);
    if (bytes_of_file(*node, begin, data.size()) != data)
      add_stray_write(process, shown_path, true);
    return;
  }
  log_.count_occurrence();
  blind_spots_.shows(process, true);
  const bool is_in_file = std::ranges::count(copies_, path, &Copy::path) > 0;
  StepRank rank = is_in_file ? StepRank::important : StepRank::minor;
  if (!has_copy(log_.world.process_host(process))) rank = StepRank::essential;
  copy.step =
      &log_.add(PathStep::Kind::file, process, text_of_write(shown_path, copy.encoding), rank);
  copy.step->remark = "not synced";
  copies_.push_back(std::move(copy));
}

// The write has succeeded, but the file with that path does not have its data. Either the disk has
// dropped it, or the open file has lost its name.
void FollowedFiles::add_stray_write(ProcessId process, std::string_view shown_path, bool has_name) {
  log_.count_occurrence();
  blind_spots_.shows(process, true);
  const RunFault* const fault =
      log_.faults.latest(log_.world.process_host(process), FaultKind::damage);
  if (!has_name || fault == nullptr || fault->until < log_.world.now()) {
    log_.add(PathStep::Kind::file, process,
             "writes it to a file that was opened as " + quoted_file(shown_path), StepRank::useful);
    return;
  }
  log_.add(PathStep::Kind::loss, process, text_of_write(shown_path, {}), StepRank::essential)
      .remark = "the disk reports success, but does not store it there";
  log_.hit(*fault, StepRank::essential);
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
      copy.sync = Sync::failed;
      show_fault(process, fault_behind(code), copy.step->rank);
    } else if (is_ignored) {
      copy.step->remark = fmt::format("the disk ignored its sync at {} s", time);
      copy.sync = Sync::ignored;
      show_fault(process, FaultKind::ignored_sync, copy.step->rank);
    } else {
      copy.step->remark = fmt::format("synced at {} s", time);
      copy.sync = Sync::done;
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
    copy.earlier_path = std::exchange(copy.path, std::move(path));
    copy.renamed_name = from.substr(from.rfind('/') + 1);
    copy.shown_path = std::move(shown_path);
    copy.step->text =
        fmt::format("{}, later renamed to {}", text_of_write(copy.first_path, copy.encoding),
                    quoted_file(copy.shown_path));
  }
}

// A file that has replaced that of the copy may have the value at the same place.
bool FollowedFiles::is_intact(const Copy& copy, std::string_view path) const {
  const DiskNodePtr node = look_up_file(log_.world, copy.process, path).node;
  return node != nullptr && std::ranges::any_of(copy.places, [&node](const Place& place) {
           return bytes_of_file(*node, place.offset, place.bytes.size()) == place.bytes;
         });
}

std::vector<FollowedFiles::Copy> FollowedFiles::take_missing(ProcessId process) {
  const HostId host = log_.world.process_host(process);
  std::vector<Copy> missing;
  std::erase_if(copies_, [&](const Copy& copy) {
    if (copy.step->hosts.front() != host || is_intact(copy, copy.path)) return false;
    if (std::ranges::count(missing, copy.path, &Copy::path) == 0) missing.push_back(copy);
    return true;
  });
  return missing;
}

void FollowedFiles::drop_missing(ProcessId process, std::string_view how) {
  const HostId host = log_.world.process_host(process);
  for (Copy& copy : take_missing(process)) {
    if (!has_copy(host, copy.path)) {
      log_.add(PathStep::Kind::loss, copy.process,
               fmt::format("{} {}", how, quoted_file(copy.shown_path)),
               has_copy(host) ? StepRank::minor : StepRank::essential);
    }
    removed_.push_back(std::move(copy));
  }
  // If the program has replaced a file, a sync of the new one says nothing about the old one.
  for (Copy& copy : copies_) {
    const DiskNodePtr node = look_up_file(log_.world, copy.process, copy.path).node;
    if (node != copy.node.lock()) copy.awaits_sync = false;
    copy.node = node;
  }
}

// The copies that their programs had removed, and that a power loss has brought back.
void FollowedFiles::find_returns(ProcessId process, const RunFault& fault) {
  const HostId host = log_.world.process_host(process);
  std::erase_if(removed_, [&](const Copy& copy) {
    if (copy.step->hosts.front() != host || !is_intact(copy, copy.path)) return false;
    if (has_copy(host, copy.path)) return true;
    const StepRank rank = has_copy(host) ? StepRank::useful : StepRank::essential;
    log_.add(PathStep::Kind::file, copy.process,
             fmt::format("has it in {} again", quoted_file(copy.shown_path)), rank)
        .remark = "the power loss undid its removal, which was not synced";
    log_.hit(fault, rank).has_own_step = true;
    copies_.push_back(copy);
    return true;
  });
}

void FollowedFiles::find_losses(ProcessId process, const RunFault* fault) {
  losses_.clear();
  if (fault != nullptr && fault->is_power_loss()) find_returns(process, *fault);
  for (Copy& copy : take_missing(process)) {
    const DiskNodePtr node = look_up_file(log_.world, copy.process, copy.path).node;
    const bool is_of_name = node == nullptr || node != copy.node.lock();
    const bool has_another = node != nullptr && is_value_in(log_.forms, *node);
    if (has_another && is_of_name) continue;  // an earlier version of the file is back
    const bool is_last = !has_another && !has_copy(log_.world.process_host(process));
    const StepRank rank = is_last && losses_.empty() ? StepRank::essential : StepRank::useful;
    LoggedStep& step = log_.add(PathStep::Kind::loss, copy.process,
                                fmt::format("loses {} from {}", has_another ? "a copy of it" : "it",
                                            quoted_file(copy.shown_path)),
                                rank);
    if (fault != nullptr) log_.hit(*fault, rank).has_own_step = true;
    losses_.push_back({std::move(copy), &step, is_of_name});
  }
  for (const Loss& loss : losses_) {
    if (loss.copy.earlier_path.empty() || !is_intact(loss.copy, loss.copy.earlier_path)) continue;
    Copy& back = copies_.emplace_back(loss.copy);
    back.path = std::exchange(back.earlier_path, {});
    back.shown_path = look_up_file(log_.world, back.process, back.path).shown_path;
    back.renamed_name.clear();
  }
  // A recreated host has new nodes for the files that it keeps.
  for (Copy& copy : copies_) copy.node = look_up_file(log_.world, copy.process, copy.path).node;
}

// Empty if the change is not the one that has taken the copy.
std::string FollowedFiles::reason_for(const Loss& loss, std::string_view what,
                                      const RunFault* fault) {
  constexpr std::uint64_t page_bytes = 4096;
  constexpr std::array<std::string_view, 4> causes{
      "the write was not synced", "its sync had failed", "the disk had ignored its sync",
      "a later change was not synced"};
  const Copy& copy = loss.copy;
  if (what.ends_with(piccolo::detail::lost_outside_volumes))
    return "the file is outside the volumes";
  const std::string_view cause = causes.at(static_cast<std::size_t>(copy.sync));
  if (loss.is_of_name) {
    std::string reason = reason_for_name(what, copy.path, copy.renamed_name);
    if (reason.empty() || copy.sync == Sync::done) return reason;
    return fmt::format("{}; {}", cause, reason);
  }
  const std::string name = "`" + copy.shown_path + "`";
  const std::size_t name_at = what.find(name);
  if (name_at == std::string_view::npos || what.contains("` reverted to ")) return {};
  const auto is_in_page = [what](const Place& place) {
    const auto is_named = [what](std::uint64_t offset) {
      return what.starts_with(fmt::format("page {} ", offset / page_bytes));
    };
    return is_named(place.offset) || is_named(place.offset + place.bytes.size() - 1);
  };
  if (what.starts_with("page ") && std::ranges::none_of(copy.places, is_in_page)) return {};
  std::string change =
      disk_change_text(std::string(what).replace(name_at, name.size(), "the file"));
  if (fault == nullptr || !fault->is_power_loss()) return change;
  return fmt::format("{}, so {}", cause, change);
}

// The disk makes all changes of a fault before it reports the first one.
void FollowedFiles::disk_changed(ProcessId process, std::string_view what, const RunFault* fault) {
  const std::pair now(process, log_.world.trace().count());
  if (std::exchange(losses_of_, now) != now) find_losses(process, fault);
  for (const Loss& loss : losses_) {
    if (loss.step->remark.empty()) loss.step->remark = reason_for(loss, what, fault);
  }
  const auto is_changed = [&](const Copy& copy) {
    return copy.step->hosts.front() == log_.world.process_host(process) &&
           what.contains("`" + copy.shown_path + "`");
  };
  if (fault != nullptr && std::ranges::any_of(copies_, is_changed))
    log_.hit(*fault, StepRank::useful).disk_change = what;
}

// A new disk reports no changes.
void FollowedFiles::process_started(ProcessId process) {
  const RunFault* const fault =
      log_.faults.latest(log_.world.process_host(process), FaultKind::new_disk);
  if (fault == nullptr || fault->until < log_.world.now()) return;
  find_losses(process, fault);
  for (const Loss& loss : losses_) loss.step->remark = "the disk was replaced";
}

// What is missing now was changed through a memory mapping, and not by the fault.
void FollowedFiles::process_ended(ProcessId process, const RunFault* fault) {
  if (fault == nullptr) return;
  const HostId host = log_.world.process_host(process);
  if (fault->kind != FaultKind::new_disk) drop_missing(process, "no longer has it in");
  if (has_copy(host)) log_.hit(*fault, StepRank::unrelated).hosts_with_copy.insert(host);
}

bool FollowedFiles::has_copy(HostId host, std::string_view path) const {
  return std::ranges::any_of(copies_, [&](const Copy& copy) {
    return copy.step->hosts.front() == host && (path.empty() || copy.path == path);
  });
}

}  // namespace piccolo::sim
