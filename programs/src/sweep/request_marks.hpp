#pragma once

// Recognises a request in another pass of its suite, where its keys and values can differ.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "faults/suite_pass.hpp"
#include "health/connections.hpp"

namespace piccolo::programs {

using piccolo::detail::RequestMarks;
using piccolo::detail::SuiteSweep;

inline constexpr Duration round_trip = 2 * piccolo::detail::paced_latency;  // of a measured pass

// One write that begins a request. If it has several, as a pipeline does, they count as one.
struct SuiteRequest {
  std::uint64_t id = 0;  // counts those of the run
  ProcessId caller = 0;
  HostPair hosts;
  ConnectionId connection = 0;
  std::uint32_t position = 0;  // on its connection
  TimePoint at;
  RequestMarks marks = {};  // only the hashes
  bool is_readable = false;
  std::uint64_t call = 0;  // as in `SuiteSweep::Request`
  std::uint64_t reply = 0;
  std::optional<TimePoint> replied_at = {};  // when the server wrote its reply
  bool is_pipelined = false;  // the caller has not read since the previous one on its connection
};

// Replaces each word that has a digit, except the SHA-1 digest of a script.
std::string shape_of_request(std::string_view text);
// `text` is that of a decoder, and empty if it cannot read the request. Then only the size is
// known.
RequestMarks marks_of_request(HostPair hosts, std::string_view text, std::size_t bytes);

// Completes the marks of the requests of one pass, and sorts out those that are not in its order.
class PassReader {
 public:
  enum class Place : std::uint8_t { ignored, ordered, unordered };

  // It uses the links, the handshakes and the polls of `sweep`, which must outlive it.
  explicit PassReader(const SuiteSweep& sweep) noexcept : sweep_(&sweep) {}

  Place read(SuiteRequest& request);

 private:
  struct Stream {
    std::uint32_t polls = 0;
    bool has_other_request = false;  // besides those and its handshake
  };

  const SuiteSweep* sweep_;
  std::map<ConnectionId, Stream> streams_;
  std::set<std::uint64_t> texts_;
  std::optional<TimePoint> previous_;
};

}  // namespace piccolo::programs
