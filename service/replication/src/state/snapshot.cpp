// Writes and reads the content of a snapshot: a head, the sessions, and the state machine.

#include <fmt/format.h>

#include <utility>

#include "piccolo/rpc/codec.hpp"
#include "state/state.hpp"
#include "state/user_code.hpp"

namespace piccolo::replication::detail {
namespace {

// The files take a much larger slice for damage.
constexpr std::size_t own_slice_bytes_max = std::size_t{16} << 20U;

constexpr auto encoding = [] { return "encoding the state"; };

// Produces the slices of one snapshot.
struct SnapshotCursor {
  std::string operator()() {
    if (!head.empty()) return std::exchange(head, {});
    for (Blob* const blob : {&sessions, &fields}) {
      if (blob->taken >= blob->bytes.size()) continue;
      return blob->bytes.substr(std::exchange(blob->taken, blob->taken + slice_bytes), slice_bytes);
    }
    if (!own_slices) return {};
    std::string slice = call_user_code(encoding, own_slices);
    if (slice.size() > own_slice_bytes_max) {
      throw MachineFailed(fmt::format("`snapshot` returned a slice of {} bytes; the limit is {}",
                                      slice.size(), own_slice_bytes_max));
    }
    return slice;
  }

  struct Blob {
    std::string bytes;
    std::size_t taken = 0;
  };
  std::size_t slice_bytes = 0;
  std::string head;
  Blob sessions;
  Blob fields;
  std::shared_ptr<const AnyMachine> machine;  // which `own_slices` reads
  Slices own_slices;
};

}  // namespace

bool State::is_snapshot_live() const noexcept {
  return type_->is_sliced(head_.version) && !type_->applies_during_snapshot;
}

Slices State::snapshot(std::size_t slice_bytes) const {
  SnapshotCursor cursor;
  cursor.slice_bytes = slice_bytes;
  cursor.sessions.bytes = sessions_.encode(head_.format);
  SnapshotHead head = head_;
  head.is_sliced = type_->is_sliced(head_.version);
  head.sessions_bytes = cursor.sessions.bytes.size();
  put_in_format(cursor.head, head, head.format);
  Slices slices = call_user_code(encoding, [&] { return machine_->snapshot(head.is_sliced); });
  if (head.is_sliced) {
    cursor.machine = machine_;
    cursor.own_slices = std::move(slices);
  } else {
    cursor.fields.bytes = slices();
  }
  return cursor;
}

void State::restore(std::string_view slice) {
  if (!std::exchange(has_head_, true)) {
    restore_head(slice);
  } else if (saved_sessions_.size() < head_.sessions_bytes) {
    saved_sessions_ += slice;
  } else if (head_.is_sliced) {
    restore_machine(slice);
  } else {
    saved_fields_ += slice;
  }
}

void State::restore_head(std::string_view slice) {
  Result<SnapshotHead> head = rpc::Codec<SnapshotHead>::decode(slice);
  if (!head || head->format < first_format || head->format > type_->format ||
      head->application.empty())
    throw Unreadable("the data of another program, or of a newer release of Piccolo");
  if (head->application != type_->name)
    throw Unreadable(
        fmt::format("the state of `{}`, not of `{}`", printable(head->application), type_->name));
  if (head->version > type_->version)
    throw Unreadable(fmt::format("version {} of `{}`", head->version, type_->name));
  head_ = *std::move(head);
  if (head_.writer_version != type_->version) head_.replies_hash = head_.digest = std::nullopt;
}

void State::restore_machine(std::string_view slice) {
  if (call_user_code([] { return "`restore`"; },
                     [&] { return machine_->restore(slice, head_.is_sliced); }))
    return;
  throw Unreadable(fmt::format("a state from version {} of `{}`, which this program cannot decode",
                               head_.writer_version, type_->name));
}

void State::end_restore() {
  if (!has_head_ || !sessions_.decode(std::exchange(saved_sessions_, {})))
    throw Unreadable("sessions that this release of Piccolo cannot decode");
  // After `restore` has raised the format of a backup, its sessions still have wall times.
  if (head_.format > first_format) sessions_.set_back(session_time());
  if (!head_.is_sliced) restore_machine(std::exchange(saved_fields_, {}));
  head_.writer_version = type_->version;
  if (type_->has_timers(head_.version))
    next_timer_ =
        call_user_code([] { return "`next_timer`"; }, [this] { return machine_->next_timer(); });
}

}  // namespace piccolo::replication::detail
