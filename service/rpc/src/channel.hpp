#pragma once

// The buffers and the flow control of streams, as both sides need them.
//
// A side only gives credit for bytes that it has memory for. So a slow stream never stops its
// connection.

#include <map>
#include <optional>

#include "call_counts.hpp"
#include "piccolo/rpc/detail/message_pipe.hpp"
#include "piccolo/rpc/detail/wire.hpp"
#include "stream_memory.hpp"

namespace piccolo::rpc::detail {

class Connection;

inline constexpr std::size_t data_header_bytes =
    length_bytes + sizeof(Frame::kind) + sizeof(Frame::id);

// It is charged for its whole buffer, which a large message keeps until its last byte has left.
class ByteQueue {
 public:
  explicit ByteQueue(StreamCharge& charge) noexcept : charge_(charge) {}
  ~ByteQueue() = default;  // the charge ends with its stream
  ByteQueue(const ByteQueue&) = delete;
  ByteQueue& operator=(const ByteQueue&) = delete;

  std::string_view bytes() const noexcept { return {bytes_.data() + begin_, size()}; }
  std::size_t size() const noexcept { return bytes_.size() - begin_; }
  void add(std::string_view more);
  // The same without the first `spare` bytes. An empty queue takes the string itself.
  void add(std::string&& more, std::size_t spare);
  // Takes all bytes after this header, without a copy. Empty if the spare bytes do not fit it.
  std::string take_after(std::string_view header) noexcept;
  void remove(std::size_t count) noexcept;

 private:
  void update_charge() noexcept;

  StreamCharge& charge_;
  std::size_t charged_ = 0;
  std::string bytes_;
  std::size_t begin_ = 0;
};

class Channel : public MessagePipe {
 public:
  Channel(const Options& how, StreamAccount& account, CallCounts& counts, bool is_served) noexcept
      : MessagePipe(how, is_served ? Receiver::server : Receiver::client),
        account_(account),
        charge_(account, is_served),
        counts_(counts),
        is_served_(is_served),
        input_(charge_),
        output_(charge_) {}
  ~Channel() override;
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  Task<Result<void>> send(std::string message) override;
  void finish() noexcept final { finish_with({.kind = Kind::end}); }
  std::optional<Result<std::string_view>> peek() override;
  bool try_pop(std::size_t decoded_bytes) override;
  void fail(const std::error_code& error) noexcept final;

  // Takes data, an end or a credit. Returns false if that breaks the protocol. To save a copy,
  // `whole` can be the buffer that holds exactly this data frame.
  bool received(const Frame& frame, std::string whole = {});
  // Appends the frames that are due, with at most one of data.
  void write_frames(std::string& out);
  // Leaves the connection, and drops the output. Messages that have arrived can still be read.
  void close(const std::error_code& why) noexcept;

  Channel* previous = nullptr;  // among those that have frames to write
  Channel* next = nullptr;

 protected:
  void attach(Connection& connection, std::uint64_t id);
  // This frame follows the last message.
  void finish_with(const Frame& last) noexcept;
  virtual void failed(const std::error_code& error) noexcept = 0;
  virtual void closed() noexcept = 0;
  // On a server: the first frame of the client has arrived, and a `send` has to wait.
  virtual void first_heard() noexcept {}
  virtual void send_waits() noexcept {}
  // A credit of no bytes. From a server, it says that the stream is held back. From a client, it
  // says that a task waits for the stream.
  void send_empty_credit();

  StreamAccount& account_;
  StreamCharge charge_;
  CallCounts& counts_;
  Connection* connection_ = nullptr;  // from `attach` to `close`
  std::uint64_t id_ = 0;
  std::error_code why_closed_;
  Changes writable_;
  bool has_heard_ = false;  // a frame of the other side has arrived

 private:
  Task<Result<void>> enqueue(std::string prefixed);
  void write_data(std::string& out, std::size_t size);
  void make_room_for(std::size_t bytes);
  void widen_window() noexcept;
  std::size_t window_for(std::size_t message_bytes) const noexcept;
  void release_message() noexcept;
  void give_credit(std::size_t least) noexcept;
  void schedule() noexcept;
  void detach() noexcept;

  const bool is_served_;
  bool is_held_back_ = false;  // the server has said so, and has not been asked to start it yet
  bool has_reader_ = false;    // a task has waited for a message
  ByteQueue input_;
  std::error_code input_end_;
  std::size_t window_ = first_credit_bytes;
  std::size_t large_message_ = 0;  // its part of `StreamMemory::messages`
  std::size_t their_credit_ = first_credit_bytes;
  std::size_t unsent_credit_ = 0;  // a part of that
  bool waits_for_memory_ = false;
  bool has_failed_ = false;

  ByteQueue output_;
  std::uint64_t own_credit_ = first_credit_bytes;
  std::optional<Frame> last_frame_;  // until it is written
  bool is_finished_ = false;
  bool is_scheduled_ = false;
};

// The open streams of a connection.
struct Channels {
  Channel* find(std::uint64_t id) const noexcept;
  void close_after(std::uint64_t id, const std::error_code& why) const noexcept;
  // For one write. The streams take turns.
  std::string take_frames();

  std::map<std::uint64_t, Channel*> by_id;
  piccolo::detail::WaitList<Channel> scheduled;
  std::size_t new_bytes = 0;  // of the messages since the writer last looked
};

}  // namespace piccolo::rpc::detail
