#include "call_counts.hpp"

#include <fmt/format.h>

namespace piccolo::rpc::detail {

void CallCounts::add(Duration took, const std::error_code& error) noexcept {
  ++calls;
  durations.add(took);
  if (error) add_error(error);
}

// The other side chooses the errors, so their number needs a limit.
void CallCounts::add_error(const std::error_code& error) noexcept {
  constexpr std::size_t errors_max = 64;
  try {
    const std::string name = error_name(error);
    ++errors[errors.size() < errors_max || errors.contains(name) ? name : "other"];
  } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): only a count is lost
  }
}

CallCounts& CallTable::of(std::string_view request) {
  const auto known = counts_.find(request);
  return known != counts_.end() ? known->second : counts_[std::string(request)];
}

void CallTable::write(MetricsWriter& metrics, std::string_view side,
                      const MetricsWriter::Labels& labels) const {
  const std::string prefix = fmt::format("rpc_{}_", side);
  for (const auto& [request, counts] : counts_) {
    MetricsWriter::Labels own = labels;
    own.emplace_back("request", request);
    metrics.number(prefix + "calls_total", "Calls and streams that have ended.", counts.calls, own);
    if (counts.is_stream) {
      metrics.number(prefix + "sent_messages_total", "Messages that were queued on streams.",
                     counts.messages_sent, own);
      metrics.number(prefix + "received_messages_total", "Messages that were taken from streams.",
                     counts.messages_received, own);
      metrics.histogram(prefix + "stream_seconds", "How long a stream was open.", counts.durations,
                        own);
    } else {
      metrics.histogram(prefix + "call_seconds", "The time of a call, with its waits.",
                        counts.durations, own);
    }
    own.emplace_back("error", "");
    for (const auto& [error, count] : counts.errors) {
      own.back().second = error;
      metrics.number(prefix + "errors_total", "Calls and streams that have failed.", count, own);
    }
  }
}

}  // namespace piccolo::rpc::detail
