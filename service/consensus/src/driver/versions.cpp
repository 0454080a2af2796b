// When the data version and the format of a group rise, and how its files keep older programs out.

#include <algorithm>

#include "piccolo/consensus/detail/driver.hpp"

namespace piccolo::consensus {

bool Driver::are_versions_held() const {
  if (abilities_->holder() == 0) return false;
  if (raft_->snapshot().last_included.index > 0) return true;
  const raft::Log& log = raft_->log();
  for (raft::Index index = log.base().index; index < log.last_index();) {
    if (log[++index].kind == raft::Entry::Kind::command) return true;
  }
  return false;
}

std::uint32_t Driver::version_to_write() const {
  return std::max({files_.data_version(), machine_.versions().data,
                   are_versions_held() ? first_version : abilities_->common_version()});
}

std::uint32_t Driver::format_to_write() const {
  return std::max({files_.format(), machine_.versions().format,
                   are_versions_held() ? first_version : abilities_->common_format()});
}

// Of the data, and of the entries after this one.
Versions Driver::versions_after(raft::Index index) const {
  const Versions newest{settings_.version, settings_.format};
  if (!exceeds_files(newest)) return newest;
  Versions used = machine_.versions();
  while (index < raft_->log().last_index()) {
    const raft::Entry& entry = raft_->log()[++index];
    if (entry.kind != raft::Entry::Kind::command) continue;
    const Versions own = machine_.versions_of(*entry.data);
    used = {std::max(used.data, own.data), std::max(used.format, own.format)};
  }
  return {std::min(used.data, newest.data), std::min(used.format, newest.format)};
}

bool Driver::exceeds_files(Versions versions) const noexcept {
  return versions.data > files_.data_version() || versions.format > files_.format();
}

// Before an entry of these versions is stored or sent.
Task<Result<void>> Driver::use_versions(Versions versions) {
  if (versions.format > files_.format()) {
    const Result<void> done = co_await files_.raise_format(versions.format, raft_->vote());
    if (!done) co_return done;
    env_.log.info("This member uses format {} from now on, and refuses members that do not know it",
                  versions.format);
  }
  if (versions.data > files_.data_version()) {
    const Result<void> done = co_await files_.raise_data_version(versions.data, raft_->vote());
    if (!done) co_return done;
    env_.probes.reached("data version raised");
    env_.log.info("This member uses data version {} from now on, and refuses older members",
                  versions.data);
  }
  health_->review();
  co_return Result<void>();
}

}  // namespace piccolo::consensus
