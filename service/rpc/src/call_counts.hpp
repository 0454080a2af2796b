#pragma once

// What servers and peers count for their metrics.

#include <map>
#include <string>

#include "piccolo/core/metrics.hpp"

namespace piccolo::rpc::detail {

struct CallCounts {
  void add(Duration took, const std::error_code& error) noexcept;
  void add_error(const std::error_code& error) noexcept;

  std::uint64_t calls = 0;
  std::map<std::string, std::uint64_t> errors;
  DurationHistogram durations;
  std::uint64_t messages_sent = 0;
  std::uint64_t messages_received = 0;
  bool is_stream = false;
};

class CallTable {
 public:
  CallCounts& of(std::string_view request);
  // `side` is "server" or "client".
  void write(MetricsWriter& metrics, std::string_view side,
             const MetricsWriter::Labels& labels) const;

 private:
  std::map<std::string, CallCounts, std::less<>> counts_;
};

}  // namespace piccolo::rpc::detail
