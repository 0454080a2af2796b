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
#include <type_traits>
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

  void add(Duration duration, std::uint64_t times = 1) noexcept;

  std::array<std::uint64_t, bounds.size() + 1> counts{};  // the last has no bound
  std::uint64_t sum_us = 0;
};

// Writes counters, gauges and histograms in the text format of Prometheus.
// Collects one page. Samples may come in any order, and are grouped by their names. Its functions
// throw std::invalid_argument for a name that Prometheus does not allow, for a second sample with
// the same name and labels, and for a name that a histogram uses too. In labels and help texts,
// bytes that are not UTF-8 are written as text such as `\xe9`.
class MetricsWriter {
 public:
  using Labels = std::vector<std::pair<std::string, std::string>>;  // a name, and any text

  // `prefix` begins each name.
  explicit MetricsWriter(std::string prefix = {}) noexcept;

  // A counter if its name ends in "_total", and otherwise a gauge.
  void number(std::string_view name, std::string_view help, std::uint64_t value,
              const Labels& labels = {});
  // The same for a value that can be negative or fractional.
  template <class Number, class Promoted = decltype(+std::declval<const Number&>())>
    requires std::is_signed_v<Promoted>
  void number(std::string_view name, std::string_view help, const Number& value,
              const Labels& labels = {}) {
    if constexpr (std::is_integral_v<Promoted>) {
      add_number(name, help, std::to_string(static_cast<std::int64_t>(value)), labels);
    } else {
      add_number(name, help, text_of(static_cast<double>(value), sizeof(Promoted) < sizeof(double)),
                 labels);
    }
  }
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
    bool is_histogram = false;
  };

  static std::string text_of(double value, bool is_float);
  void add_number(std::string_view name, std::string_view help, std::string_view value,
                  const Labels& labels);
  Family& family(std::string_view name, std::string_view help, std::string_view type);
  void add(Family& to, std::string_view suffix, const Labels& labels, std::string_view value);

  std::string prefix_;
  std::vector<Family> families_;
  std::set<std::string> series_;
};

// Serves metrics and health probes over HTTP.
// Until it is canceled, it answers `GET /metrics` with what `write` adds, `GET /livez` with "ok",
// and `GET /readyz` with "ok" unless the node is stopping. It has neither TLS nor a password.
// Beyond 64 connections, it closes the oldest one. readiness.hpp lets you decide when the node is
// ready.
Task<void> serve_metrics(Env& env, Endpoint local, std::function<void(MetricsWriter&)> write);

}  // namespace piccolo
