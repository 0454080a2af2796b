#pragma once

// The frames that a connection has not written yet.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <utility>

#include "piccolo/core/block_pool.hpp"
#include "piccolo/rpc/detail/wire.hpp"

namespace piccolo::rpc::detail {

class Outbox {
 public:
  void add(const Hello& hello) {
    Queued added;
    append_hello(added.bytes, hello);
    push(std::move(added));
  }
  void add(const Frame& frame) {
    Queued added{.id = frame.kind == Kind::request || frame.kind == Kind::reply ? frame.id : 0};
    append_frame(added.bytes, frame);
    push(std::move(added));
  }

  // It holds only one batch of the frames of streams, so that a call never waits behind many.
  bool has_stream_frames() const noexcept { return has_stream_frames_; }
  void add_stream_frames(std::string frames) {
    push({.bytes = std::move(frames), .is_of_streams = true});
    has_stream_frames_ = true;
  }

  // Removes a request or a reply. Returns false if it has been taken.
  bool withdraw(std::uint64_t id) noexcept {
    const auto found = by_id_.find(id);
    if (found == by_id_.end()) return false;
    bytes_ -= found->second->bytes.size();
    frames_.erase(found->second);
    by_id_.erase(found);
    return true;
  }

  // The first frame, and further small ones, for one write. There must be one.
  std::string take() {
    constexpr std::size_t batch_bytes = std::size_t{64} << 10U;
    std::string batch = pop();
    while (!frames_.empty() && batch.size() + frames_.front().bytes.size() <= batch_bytes)
      batch += pop();
    return batch;
  }

  std::size_t frames() const noexcept { return frames_.size(); }
  std::size_t bytes() const noexcept { return bytes_; }

 private:
  struct Queued {
    std::uint64_t id = 0;  // 0: it cannot be withdrawn
    std::string bytes = {};
    bool is_of_streams = false;
  };

  using Frames = std::list<Queued, block_pool::Allocator<Queued>>;
  using Index = std::map<std::uint64_t, Frames::iterator, std::less<>,
                         block_pool::Allocator<std::pair<const std::uint64_t, Frames::iterator>>>;

  // Changes nothing if it throws std::bad_alloc.
  void push(Queued frame) {
    Frames added;
    const auto place = added.insert(added.end(), std::move(frame));
    if (place->id != 0) by_id_.emplace_hint(by_id_.end(), place->id, place);
    bytes_ += place->bytes.size();
    frames_.splice(frames_.end(), added);
  }
  std::string pop() noexcept {
    std::string first = std::move(frames_.front().bytes);
    if (frames_.front().is_of_streams) has_stream_frames_ = false;
    by_id_.erase(frames_.front().id);
    frames_.pop_front();
    bytes_ -= first.size();
    return first;
  }

  Frames frames_;
  Index by_id_;  // the frames that can be withdrawn; thousands of calls can be canceled at once
  std::size_t bytes_ = 0;
  bool has_stream_frames_ = false;
};

}  // namespace piccolo::rpc::detail
