#pragma once

// A model of one direction between two machines: latency, loss, duplication, reordering, bandwidth
// with a finite queue, and faults on top. It computes only times, and neither stores packets nor
// knows their contents. So it serves the simulated links, and also a relay between real kernels.

#include <array>
#include <cstdint>
#include <vector>

#include "piccolo/core/random.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo {

// The latency of one direction. Each packet draws its own. Packets of one flow do not overtake each
// other.
struct LatencyModel {
  enum class Shape : std::uint8_t {
    constant,     // `base`
    uniform,      // `base` to `base + spread`
    exponential,  // `base` plus an exponential with mean `spread` (at most 16 times the mean)
    long_tailed,  // `base` plus up to `spread` / 2^k, k geometric: mostly `base`, rarely much more
  };
  Shape shape = Shape::constant;
  Duration base = std::chrono::microseconds(100);
  Duration spread{0};

  Duration draw(Draws& draws) const noexcept;
  bool operator==(const LatencyModel&) const = default;
};

// Probabilities are parts per million, because integers give the same results on every machine.
inline constexpr std::uint32_t ppm_always = 1'000'000;

struct LinkOptions {
  LinkOptions() noexcept = default;
  // A link that only has a latency.
  LinkOptions(const LatencyModel& model) noexcept : latency(model) {}  // NOLINT(*-explicit-*)

  LatencyModel latency;
  std::uint32_t loss_ppm = 0;
  std::uint32_t duplicate_ppm = 0;
  // A reordered packet is delayed by up to `reorder_by`, so that later packets can overtake it.
  std::uint32_t reorder_ppm = 0;
  Duration reorder_by = std::chrono::milliseconds(1);
  // Counts IP packets with their headers; 0: unlimited. Packets wait in a queue of `queue_bytes`.
  // Packets that do not fit are dropped (tail drop).
  std::uint64_t bandwidth_bytes_per_second = 0;
  std::uint64_t queue_bytes = 262'144;
  // Longer packets are dropped silently.
  std::uint32_t mtu_bytes = 1500;

  bool operator==(const LinkOptions&) const = default;
};

// Empty if the options are valid, else one line that names the member and the fix.
std::string_view complaint_about(const LinkOptions& options) noexcept;

// The result of sending one packet.
struct PacketFate {
  enum class Loss : std::uint8_t { none, cut, too_long, chance, fault, queue_full };
  Loss loss = Loss::none;
  std::uint8_t copies = 1;  // 0: lost; 2: duplicated
  TimePoint departs;        // when it leaves the queue
  std::array<TimePoint, 2> arrivals{};
  bool reordered = false;  // later packets may arrive earlier
  // The faults that affected it.
  bool delayed_by_fault = false;
  bool duplicated_by_fault = false;
  bool reordered_by_fault = false;
  bool throttled_by_fault = false;
};

// What a fault adds to the link's own options.
struct LinkFault {
  Duration delay{0};
  std::uint64_t loss_ppm = 0;
  std::uint64_t duplicate_ppm = 0;
  std::uint64_t reorder_ppm = 0;
  Duration reorder_by{0};
  // Beside a `delay`, each packet is later by up to so much: uniformly, and with a long tail.
  Duration jitter{0};
  Duration rare_jitter{0};
};

class LinkModel {
 public:
  explicit LinkModel(const LinkOptions& options) noexcept : options_(options) { classify(); }

  // Sends a packet of `bytes` (with its IP header) now. `not_before` is the arrival time of the
  // previous packet of the same flow. The packet does not arrive earlier, unless it is reordered.
  PacketFate send(TimePoint now, std::uint32_t bytes, TimePoint not_before, Draws& draws) noexcept;

  // True if the link only adds its latency. Then the caller can draw that and skip `send`.
  bool is_plain() const noexcept { return plain_; }

  const LinkOptions& options() const noexcept { return options_; }
  void set_options(const LinkOptions& options) noexcept {
    if (options.mtu_bytes < options_.mtu_bytes) narrowed_ = true;
    options_ = options;
    classify();
  }

  // ---- faults: they add up, and each is removed on its own ----

  // A link is cut until `restore` was called as often as `cut`.
  void cut() noexcept {
    ++cuts_;
    classify();
  }
  void restore() noexcept;
  bool is_cut() const noexcept { return cuts_ > 0; }
  std::uint32_t cuts() const noexcept { return cuts_; }
  // The probabilities are added to the link's own. A sum above 100 % counts as 100 %.
  void add(const LinkFault& fault) noexcept;
  void remove(const LinkFault& fault) noexcept;  // one that was added
  // The lowest of all throttles and of the link's own bandwidth counts. If packets are waiting when
  // it changes, the caller calls `empty_queue`, and then `depart` for each of them in order.
  void throttle(std::uint64_t bytes_per_second) {
    throttles_.push_back(bytes_per_second);
    classify();
  }
  void unthrottle(std::uint64_t bytes_per_second) noexcept;
  bool is_limited() const noexcept { return rate() != 0; }
  void empty_queue(TimePoint now) noexcept { wire_free_at_ = now; }
  // Puts a packet into the queue, even if that is full. Returns the time when it leaves the queue.
  TimePoint depart(TimePoint now, std::uint32_t bytes) noexcept;

#if __has_include("piccolo/compat/link_model.inc")
#include "piccolo/compat/link_model.inc"
#endif

 private:
  std::uint64_t rate() const noexcept;  // bytes per second; 0: unlimited
  bool queue_has_room(TimePoint now, std::uint32_t bytes) const noexcept;
  void classify() noexcept;

  LinkOptions options_;
  std::uint32_t cuts_ = 0;
  LinkFault extra_;  // the sum of all faults
  std::vector<std::uint64_t> throttles_;
  bool plain_ = true;
  bool narrowed_ = false;   // the MTU was reduced, so packets may be too long
  TimePoint wire_free_at_;  // when the last queued packet leaves
};

}  // namespace piccolo
