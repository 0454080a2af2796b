#pragma once

// Metrics in the text format of Prometheus: docs/guide/servers.md.
//
//   const auto write = [&](MetricsWriter& metrics) {
//     metrics.number("orders_total", "Orders that were accepted.", orders);
//     rpc::write_metrics(metrics, server);
//   };
//   scope.spawn(serve_metrics(env, Endpoint(Address(), 9100), write));

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo {

// Counts durations in fixed buckets, for a Prometheus histogram.
struct DurationHistogram {
  // The upper bounds of the buckets, in microseconds.
  static constexpr std::array<std::int64_t, 14> bounds{
      250,    500,     1000,    2500,    5000,      10'000,    25'000,
      50'000, 100'000, 250'000, 500'000, 1'000'000, 2'500'000, 5'000'000};

  void add(Duration duration, std::uint64_t times = 1) noexcept {
    const std::int64_t us = std::chrono::ceil<std::chrono::microseconds>(duration).count();
    counts[static_cast<std::size_t>(std::ranges::lower_bound(bounds, us) - bounds.begin())] +=
        times;
    sum_us += times * static_cast<std::uint64_t>(us);
  }

  std::array<std::uint64_t, bounds.size() + 1> counts{};  // the last has no bound
  std::uint64_t sum_us = 0;
};

// Writes counters, gauges and histograms in the text format of Prometheus.
// Collects one page. Samples may come in any order, and are grouped by their names. Its functions
// throw std::invalid_argument for a name that Prometheus does not allow, and for a second sample
// with the same name and labels.
class MetricsWriter {
 public:
  using Labels = std::vector<std::pair<std::string, std::string>>;  // a name, and any text in UTF-8

  // `prefix` begins each name.
  explicit MetricsWriter(std::string prefix = {}) noexcept : prefix_(std::move(prefix)) {}

  // A counter if its name ends in "_total", and otherwise a gauge.
  void number(std::string_view name, std::string_view help, std::uint64_t value,
              const Labels& labels = {});
  void flag(std::string_view name, std::string_view help, bool is_set, const Labels& labels = {}) {
    number(name, help, is_set ? 1 : 0, labels);
  }
  // In seconds.
  void histogram(std::string_view name, std::string_view help, const DurationHistogram& durations,
                 const Labels& labels = {});

  std::string text() const;

 private:
  struct Family {
    std::string name;
    std::string text;
  };

  Family& family(std::string_view name, std::string_view help, std::string_view type);
  void add(Family& to, std::string_view suffix, const Labels& labels, std::string_view value);

  std::string prefix_;
  std::vector<Family> families_;
  std::set<std::string> series_;
};

// Serves metrics and health probes over HTTP.
// Answers `GET /metrics` with what `write` adds, and `GET /livez` with "ok", until it is canceled.
// It uses HTTP without TLS or a password, and takes 16 connections at a time.
Task<void> serve_metrics(Env& env, Endpoint local, std::function<void(MetricsWriter&)> write);

}  // namespace piccolo
