#pragma once

// The trace of a run. It adds every relevant event to a rolling 64-bit hash, and keeps the last
// events to help explain a failure. Two runs with the same hash did the same. Log lines are not
// part of the trace, so a new log line does not change the hash. The output of existing programs
// is.

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>
#include <vector>

#include "piccolo/core/random.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo {

class Executor;

enum class EventKind : std::uint8_t {
  event,            // the next event of the queue: a = its tie
  process_started,  // subject process
  process_ended,    // a = 0 by itself, 1 killed
  host_down,        // subject host
  host_up,
  listen,          // subject process, a = port
  connect,         // subject connection, a = process, b = remote port
  connected,       // subject connection
  connect_failed,  // a = errno
  accepted,        // subject connection, a = process
  read,            // subject connection, a = role, b = bytes (0: end of stream)
  write,           // a = role, b = bytes accepted, c = their hash
  failed,          // a read or write: a = role, b = errno
  closed,          // a = role, b = 1 for a reset
  packet_sent,     // subject connection or socket, a = its tag, b = sequence, c = length
  packet_arrived,
  packet_lost,
  packet_duplicated,
  datagram_bound,     // subject socket, a = process, b = port
  datagram_sent,      // subject socket, a = its number, b = remote port, c = its hash
  datagram_received,  // by the program: a = bytes, b = remote port, c = their hash
  datagram_dropped,   // a = its number, b = port, c = 0: no socket has the port, 1: buffer full
  datagram_closed,    // a = datagrams that were not received
  fault,              // subject of the fault, a = 2 * kind + (1 if it begins), b = amount
  buggified,          // subject process, a = hash of the site's name
  storage,  // subject process, a = `StorageRequest::Kind` + 256 * errno, b = offset, c = hash
  printed,  // subject process, c = hash of a line that an existing program has printed
};

std::string_view event_kind_name(EventKind kind) noexcept;

struct TraceEvent {
  TimePoint at;
  EventKind kind = EventKind::event;
  std::uint64_t subject = 0;
  std::uint64_t a = 0;
  std::uint64_t b = 0;
  std::uint64_t c = 0;

  // Assigns each member by itself. Copying the whole object would read recent small writes with
  // large loads, which must wait for them. That takes a tenth of the time of an echo.
  void assign(TimePoint when, EventKind what, std::uint64_t whose, std::uint64_t first,
              std::uint64_t second, std::uint64_t third) noexcept {
    at = when;
    kind = what;
    subject = whose;
    a = first;
    b = second;
    c = third;
  }
};

// Receives each event when it happens, to store all events or to stop at one.
class TraceSink {
 public:
  TraceSink() = default;
  TraceSink(const TraceSink&) = delete;
  TraceSink& operator=(const TraceSink&) = delete;
  virtual ~TraceSink() = default;

  // `number` counts from 0 and identifies the event in this run. Must not change the world.
  virtual void recorded(std::uint64_t number, const TraceEvent& event) noexcept = 0;
  // The last event made a waiting process runnable. `executor` belongs to that process.
  virtual void woke(std::uint32_t /*process*/, const Executor& /*executor*/) noexcept {}
};

namespace detail {

// Combines two words by a multiplication that uses all 128 bits of the result, as in wyhash and
// XXH3. The constants are from the fraction of pi. They prevent factors of zero for words of zero,
// which are common, and make the result depend on the order of the words.
template <std::uint64_t first = 0x13198a2e03707344ULL, std::uint64_t second = 0xa4093822299f31d0ULL>
std::uint64_t blend(std::uint64_t a, std::uint64_t b) noexcept {
  __extension__ using Wide = unsigned __int128;
  const Wide product = static_cast<Wide>(a ^ first) * (b ^ second);
  return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64U);
}

}  // namespace detail

class Trace {
 public:
  static constexpr std::size_t ring_size = 256;

  // Always inlined, because most callers pass constants, whose part of the hash is then constant.
  [[gnu::always_inline]] void record(TimePoint at, EventKind kind, std::uint64_t subject,
                                     std::uint64_t a, std::uint64_t b, std::uint64_t c) noexcept {
    fold(at, kind, subject, a, b, c);
    ring_[count_ % ring_size].assign(at, kind, subject, a, b, c);
    if (sink_ != nullptr) [[unlikely]]
      tell_sink();
    ++count_;
  }

  // Null removes it. The sink must outlive the trace or be removed.
  void set_sink(TraceSink* sink) noexcept { sink_ = sink; }
  TraceSink* sink() const noexcept { return sink_; }

  // The times of reported events count from the origin, and are 0 before it.
  void set_origin(TimePoint origin) noexcept { origin_ = origin; }
  TimePoint origin() const noexcept { return origin_; }
  TimePoint since_origin(TimePoint at) const noexcept {
    return at < origin_ ? TimePoint() : TimePoint(at - origin_);
  }

  std::uint64_t hash() const noexcept { return hash_; }
  std::uint64_t count() const noexcept { return count_; }
  // The last events, the oldest first.
  std::vector<TraceEvent> last_events() const;

 private:
  [[gnu::cold]] void tell_sink() const noexcept;  // about the event that is being recorded

  // The hash depends on every bit and on the order of events. The parts of an event are combined
  // first, so that only the last step has to wait for the previous event.
  [[gnu::always_inline]] void fold(TimePoint at, EventKind kind, std::uint64_t subject,
                                   std::uint64_t a, std::uint64_t b, std::uint64_t c) noexcept {
    const auto time = static_cast<std::uint64_t>(at.time_since_epoch().count());
    const std::uint64_t when =
        detail::blend(time ^ (static_cast<std::uint64_t>(kind) << 56U), subject);
    const std::uint64_t what = detail::blend<0x082efa98ec4e6c89ULL, 0x452821e638d01377ULL>(a, b);
    hash_ = std::rotl((hash_ ^ c) * 0x9fb21c651e98df25ULL, 29) ^ (when + what);
  }

  std::uint64_t hash_ = 0x243f6a8885a308d3ULL;  // the first 64 bits of pi's fraction
  std::uint64_t count_ = 0;
  TraceSink* sink_ = nullptr;
  std::array<TraceEvent, ring_size> ring_{};
  TimePoint origin_;
};

// For payloads. Processes sixteen bytes at a time.
inline std::uint64_t hash_bytes(std::span<const std::byte> bytes) noexcept {
  std::uint64_t hash = bytes.size();
  std::array<std::uint64_t, 2> words{};
  while (bytes.size() >= sizeof words) {
    std::memcpy(words.data(), bytes.data(), sizeof words);
    hash = detail::blend(words[0] ^ hash, words[1]);
    bytes = bytes.subspan(sizeof words);
  }
  if (bytes.empty()) return mix64(hash);
  words = {};
  std::memcpy(words.data(), bytes.data(), bytes.size());
  return mix64(detail::blend(words[0] ^ hash, words[1]));
}

}  // namespace piccolo
