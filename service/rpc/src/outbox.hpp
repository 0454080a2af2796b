#pragma once

// The frames that a connection has not written yet.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <list>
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
    const auto found = std::ranges::find(frames_, id, &Queued::id);
    if (id == 0 || found == frames_.end()) return false;
    bytes_ -= found->bytes.size();
    frames_.erase(found);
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

  void push(Queued frame) { bytes_ += frames_.emplace_back(std::move(frame)).bytes.size(); }
  std::string pop() noexcept {
    std::string first = std::move(frames_.front().bytes);
    if (frames_.front().is_of_streams) has_stream_frames_ = false;
    frames_.pop_front();
    bytes_ -= first.size();
    return first;
  }

  std::list<Queued, block_pool::Allocator<Queued>> frames_;
  std::size_t bytes_ = 0;
  bool has_stream_frames_ = false;
};

}  // namespace piccolo::rpc::detail
