#include "board.hpp"

#include "piccolo/rpc.hpp"

using namespace piccolo;
using namespace std::chrono_literals;

Task<Result<void>> Board::load() {
  const auto bytes = co_await file_.read();
  if (!bytes && bytes.error() == std::errc::no_such_file_or_directory) co_return Result<void>();
  if (!bytes) co_return failure(bytes.error());
  const Result<Feed> feed = rpc::Codec<Feed>::decode(*bytes);
  if (!feed) co_return failure(feed.error());
  saved_ = *feed;
  for (const auto& [change, value] : saved_) {
    values_[value.topic] = value;
    if (bug_ != Bug::restarts_feed) last_change_ = change;
  }
  last_saved_ = last_change_;
  co_return Result<void>();
}

Task<Result<void>> Board::save() {
  Feed feed;
  for (const auto& [topic, value] : values_) feed[value.change] = value;
  const std::uint64_t last_in_file = last_change_;
  const std::string bytes = rpc::Codec<Feed>::encode(feed);
  const Result<void> written = co_await file_.write(bytes);
  if (!written) co_return written;
  saved_ = std::move(feed);
  last_saved_ = bug_ == Bug::confirms_too_much ? last_change_ : last_in_file;
  changed_.notify();
  co_return written;
}

Task<void> Board::keep_saving() {
  for (;;) {
    while (last_saved_ == last_change_) {
      const Result<void> waited = co_await changed_.wait();
      if (!waited) co_return;
    }
    const Result<void> saved = co_await save();
    if (saved) continue;
    const Result<void> slept = co_await env_.clock.sleep_for(200ms);
    if (!slept) co_return;
    env_.log.warn("Saving again after {}", format_error(saved.error()));
  }
}

void Board::merge(Value value) {
  const auto own = values_.find(value.topic);
  if (own != values_.end() &&
      std::tie(value.version, value.text) <= std::tie(own->second.version, own->second.text))
    return;
  ++last_change_;
  value.change = last_change_;
  values_[value.topic] = value;
  changed_.notify();
}

Task<Result<void>> Board::publish(std::string topic, std::string text) {
  // The time lets it win against older values that this node has not heard of yet.
  const auto now = static_cast<std::uint64_t>(env_.clock.wall_now().time_since_epoch().count());
  const std::uint64_t version = std::max(values_[topic].version + 1, now);
  merge({std::move(topic), std::move(text), version});
  const std::uint64_t change = last_change_;
  Result<void> waited;
  while (waited && last_saved_ < change) waited = co_await changed_.wait();
  co_return waited;
}

Task<Result<Value>> Board::next_after(std::uint64_t change) {
  for (;;) {
    const auto next = saved_.upper_bound(change);
    if (next != saved_.end()) co_return next->second;
    const Result<void> waited = co_await changed_.wait();
    if (!waited) co_return failure(waited.error());
  }
}
