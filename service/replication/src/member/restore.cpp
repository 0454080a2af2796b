#include "member/restore.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "piccolo/consensus/detail/fencing.hpp"
#include "piccolo/core/error.hpp"

namespace piccolo::replication::detail {
namespace {

std::string complaint_for(const std::error_code& error) {
  if (error == Errc::damaged_data) return "is damaged or incomplete, or is no backup at all";
  if (error == Errc::unknown_version) return "was written by a newer release of Piccolo";
  return "cannot be restored: " + error_name(error);
}

std::int64_t milliseconds_of(WallTime time) noexcept {
  return time.time_since_epoch() / std::chrono::milliseconds(1);
}

// Format 1 has no place for a jump of the index, or of the fencing numbers of leader tasks.
bool jumps(const SnapshotHead& head, const NumberingOptions& numbering) noexcept {
  return !numbering.keeps_numbering || head.format != first_format;
}

std::uint64_t last_number_in(const SnapshotHead& head) noexcept {
  return std::max(head.last_index(), head.fence_base);
}

// For a backup that has been checked. Returns why its numbers could repeat, or an empty string.
Task<std::string> check_clock(Env& env, NumberingOptions numbering) {
  const std::string path(store::ServerFiles::backup_path);
  Result<store::SnapshotReader> reader = co_await store::SnapshotReader::open(env.storage, path);
  if (!reader) co_return complaint_for(reader.error());
  const Result<std::vector<std::byte>> slice = co_await reader->next();
  if (!slice) co_return complaint_for(slice.error());
  const std::string_view bytes(reinterpret_cast<const char*>(slice->data()), slice->size());
  const SnapshotHead head = rpc::Codec<SnapshotHead>::decode(bytes).value();
  if (!jumps(head, numbering)) co_return std::string();
  co_return consensus::complaint_about_clock(last_number_in(head), milliseconds_of(head.time),
                                             milliseconds_of(env.clock.wall_now()));
}

// Edits the first slice of a backup, which has been checked. Returns the new last index.
std::uint64_t jump_ahead(std::string& slice, WallTime now, const NumberingOptions& numbering) {
  SnapshotHead head = rpc::Codec<SnapshotHead>::decode(slice).value();
  if (!jumps(head, numbering)) return head.last_index();
  const std::uint64_t clock = consensus::fence_at(milliseconds_of(now));
  const std::uint64_t last = last_number_in(head);
  const bool follows_clock =
      head.fence_base != 0 && consensus::can_follow_clock(last, milliseconds_of(now));
  head.fence_base = follows_clock ? clock : consensus::jumped_fence(last, clock);
  if (!numbering.keeps_numbering) head.index_base += head.fence_base - head.last_index();
  head.format = newest_format;
  slice = rpc::Codec<SnapshotHead>::encode(head);
  return head.last_index();
}

class SalvagedState final : public consensus::Salvager {
 public:
  explicit SalvagedState(State& state) noexcept : state_(state) {}

  Result<void> restore(std::string_view slice) override {
    state_.restore(slice);
    return {};
  }
  void end_restore() override { state_.end_restore(); }
  std::string apply(std::string_view entry) override {
    try {
      state_.apply(entry, nullptr);
    } catch (const Unreadable& error) {
      return error.what();
    }
    return {};
  }
  void begin_snapshot() override { slices_ = state_.snapshot(std::size_t{1} << 20U); }
  bool next_slice(std::string& slice) override {
    slice = slices_();
    return !slice.empty();
  }

 private:
  State& state_;
  Slices slices_;
};

}  // namespace

Task<Result<void>> salvage_state(Env& env, std::string application, State* state,
                                 consensus::Remains* remains) {
  SalvagedState salvager(*state);
  try {
    co_return co_await consensus::salvage(env, std::move(application), &salvager, remains);
  } catch (const Unreadable& error) {
    remains->problem = std::string("its snapshot has ") + error.what();
  } catch (const MachineFailed& error) {
    remains->problem = error.what();
  }
  co_return failure(Errc::unknown_version);
}

Task<std::string> load_snapshot(store::SnapshotReader* reader, State* state) {
  try {
    for (;;) {
      const Result<std::vector<std::byte>> slice = co_await reader->next();
      if (!slice) co_return complaint_for(slice.error());
      if (slice->empty()) break;
      state->restore({reinterpret_cast<const char*>(slice->data()), slice->size()});
    }
    state->end_restore();
  } catch (const Unreadable& error) {
    co_return std::string("has ") + error.what();
  } catch (const MachineFailed& error) {
    co_return std::string("cannot be loaded, because ") + error.what();
  }
  co_return std::string();
}

Task<std::string> restore_backup(Env& env, std::string application, std::string address,
                                 NumberingOptions numbering, State* state,
                                 std::uint64_t* last_index) {
  constexpr std::uint64_t segment_bytes = 4096;  // the log stays empty
  std::string path(store::ServerFiles::backup_path);
  Result<store::SnapshotReader> reader =
      co_await store::SnapshotReader::open(env.storage, std::move(path));
  if (!reader) co_return complaint_for(reader.error());
  std::string complaint = co_await load_snapshot(&*reader, state);
  if (complaint.empty() && !numbering.allows_repeats)
    complaint = co_await check_clock(env, numbering);
  if (!complaint.empty()) co_return complaint;
  store::ServerFiles files(env, segment_bytes, std::move(application));
  const auto edit = [&, is_head = true](std::string& slice) mutable {
    if (std::exchange(is_head, false))
      *last_index = jump_ahead(slice, env.clock.wall_now(), numbering);
    return std::string();
  };
  Task<Result<void>> restoring = files.restore_edited(std::move(address), edit);
  const Result<void> done = co_await std::move(restoring);
  co_return done ? std::string() : complaint_for(done.error());
}

}  // namespace piccolo::replication::detail
