#include "piccolo/node/store/keyspace.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "keyspace/content.hpp"
#include "keyspace/executor.hpp"
#include "keyspace/revision_jump.hpp"

namespace piccolo::store {
namespace {

// Applies a header, and removes it. An invalid one stays, and is then an unknown command.
void take_entry_header(std::string_view& requests, Keyspace& keyspace) {
  EntryHeader header;
  const std::size_t length = parse_entry_header(requests, header).value_or(0);
  if (length == 0) return;
  keyspace.apply(header);
  requests.remove_prefix(length);
}

}  // namespace

Keyspace::Keyspace(std::uint64_t seed, std::size_t longest_replies, std::size_t tables,
                   Upgrade upgrade)
    : content_(std::make_unique<Content>(seed, tables)),
      executor_(std::make_unique<Executor>(*content_, upgrade)),
      longest_replies_(longest_replies) {}
Keyspace::~Keyspace() = default;

void Keyspace::execute(std::string_view requests, Reply& replies) {
  take_entry_header(requests, *this);
  executor_->begin_requests();
  const std::uint64_t work_before = work();
  if (replies.allows_parts() && executor_->makes_parts()) {
    executor_->execute_part(requests, replies, longest_replies_);
  } else {
    const std::size_t begin = replies.bytes().size();
    const std::size_t budget = std::max(replies.value_bytes(), replies_bytes_min);
    const std::size_t replies_end = begin + std::min(longest_replies_, budget);
    executor_->set_values_end(begin + std::min(budget, SIZE_MAX - begin));
    while (!requests.empty()) executor_->execute_first(requests, replies, replies_end);
    executor_->set_values_end(SIZE_MAX);
  }
  replies.add_work(work() - work_before);
}

void Keyspace::execute(std::string_view requests) {
  take_entry_header(requests, *this);
  executor_->begin_requests();
  std::string text;
  for (Reply unread(text); !requests.empty(); text.clear()) {
    executor_->execute_first(requests, unread, 0);
  }
}

void Keyspace::prefetch(std::span<const std::string_view> keys) const noexcept {
  content_->prefetch(keys);
}

void Keyspace::apply(const EntryHeader& header) {
  executor_->set_present({});
  content_->apply(header);
  executor_->set_limits(header);
  executor_->begin_entry();
}

void Keyspace::set_present(std::int64_t elapsed_ms, std::int64_t wall_ms) noexcept {
  executor_->set_present({elapsed_ms, wall_ms});
}

void Keyspace::set_position(std::uint64_t index) noexcept { executor_->set_position(index); }

void Keyspace::set_listener(KeyspaceListener* listener) noexcept {
  content_->set_listener(listener);
}

void Keyspace::set_progress_hook(std::uint64_t work, std::function<void()> hook) noexcept {
  content_->set_progress_hook(work, std::move(hook));
}

std::optional<std::int64_t> Keyspace::next_expiry_ms() const noexcept {
  // So that callers can convert the difference to nanoseconds.
  constexpr std::int64_t century_ms = std::int64_t{100} * 365 * 24 * 3600 * 1000;
  const std::optional<std::int64_t> deadline = content_->deadlines().next();
  if (!deadline) return std::nullopt;
  return time_ms() + std::min(*deadline - time_ms(), century_ms) + 1;
}

std::uint32_t Keyspace::data_version() const noexcept { return content_->counters().version; }
std::int64_t Keyspace::time_ms() const noexcept { return content_->counters().time_ms; }
bool Keyspace::has_expired_keys() const noexcept { return content_->deadlines().passed() > 0; }
std::uint64_t Keyspace::revision() const noexcept { return content_->counters().revision; }
std::uint64_t Keyspace::used_bytes() const noexcept { return content_->used_bytes(); }
std::uint64_t Keyspace::quota_bytes() const noexcept { return content_->counters().quota_bytes; }
std::uint64_t Keyspace::work() const noexcept { return content_->work(); }
std::uint64_t Keyspace::size() const noexcept { return content_->size(); }
std::uint64_t Keyspace::keys_with_deadline() const noexcept {
  return content_->deadlines().size() - content_->deadlines().passed();
}
std::uint64_t Keyspace::expired_keys() const noexcept { return content_->expired_keys(); }
std::uint64_t Keyspace::digest() const noexcept { return content_->digest(); }
void Keyspace::begin_snapshot() { content_->begin_snapshot(); }
bool Keyspace::next_slice(std::string& to, std::size_t bytes) {
  return content_->next_slice(to, bytes);
}
void Keyspace::drop_snapshot() { content_->drop_snapshot(); }
void Keyspace::clear() {
  executor_->set_present({});
  content_->clear();
}
Result<void> Keyspace::restore(std::string_view slice) { return content_->restore(slice); }

// The revision becomes at least the microseconds since 1970. No store makes a million changes each
// second for long, so this also passes a store that was restored earlier from the same backup.
std::string Keyspace::revision_jump_slice(std::int64_t wall_ms) {
  return RevisionJump().slice(wall_ms);
}

}  // namespace piccolo::store
