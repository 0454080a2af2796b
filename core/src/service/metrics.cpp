#include "piccolo/core/metrics.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include "piccolo/core/detail/text_pages.hpp"
#include "piccolo/core/serve_connections.hpp"

namespace piccolo {

namespace {

void check_metric_name(std::string_view name) {
  constexpr std::string_view allowed =
      "0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  if (!name.empty() && name.front() > '9' &&
      name.find_first_not_of(allowed) == std::string_view::npos)
    return;
  throw std::invalid_argument(
      fmt::format("{:?} cannot be the name of a metric or label: use letters, `_` and digits, but "
                  "no digit first",
                  name));
}

std::string escaped(std::string_view text, std::string_view special) {
  std::string result;
  for (const char letter : text) {
    if (special.contains(letter)) result += '\\';
    result += letter == '\n' ? 'n' : letter;
  }
  return result;
}

Task<detail::TextPage> metrics_page(const std::function<void(MetricsWriter&)>* write,
                                    std::string_view path) {
  if (path == "/livez") co_return detail::TextPage("ok\n");
  if (path != "/metrics")
    co_return detail::TextPage("The paths are /livez and /metrics.\n", "404 Not Found");
  MetricsWriter metrics;
  (*write)(metrics);
  co_return detail::TextPage(metrics.text());
}

}  // namespace

MetricsWriter::Family& MetricsWriter::family(std::string_view name, std::string_view help,
                                             std::string_view type) {
  const std::string whole = prefix_ + std::string(name);
  const auto known = std::ranges::find(families_, whole, &Family::name);
  if (known != families_.end()) return *known;
  check_metric_name(whole);
  families_.push_back(
      {whole, fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", whole, escaped(help, "\\\n"), type)});
  return families_.back();
}

void MetricsWriter::add(Family& to, std::string_view suffix, const Labels& labels,
                        std::string_view value) {
  std::string series = to.name + std::string(suffix);
  char separator = '{';
  for (const auto& [label, content] : labels) {
    check_metric_name(label);
    if (std::ranges::count(labels, label, &Labels::value_type::first) > 1)
      throw std::invalid_argument(
          fmt::format("the metric `{}` has the label `{}` twice: rename yours", to.name, label));
    series += fmt::format("{}{}=\"{}\"", std::exchange(separator, ','), label,
                          escaped(content, "\\\n\""));
  }
  if (!labels.empty()) series += '}';
  if (!series_.insert(series).second)
    throw std::invalid_argument(fmt::format(
        "the metric `{}` was written twice: give each source a label of its own", series));
  to.text += fmt::format("{} {}\n", series, value);
}

void MetricsWriter::number(std::string_view name, std::string_view help, std::uint64_t value,
                           const Labels& labels) {
  add(family(name, help, name.ends_with("_total") ? "counter" : "gauge"), "", labels,
      fmt::to_string(value));
}

void MetricsWriter::histogram(std::string_view name, std::string_view help,
                              const DurationHistogram& durations, const Labels& labels) {
  Family& to = family(name, help, "histogram");
  const auto seconds = [](auto us) { return fmt::to_string(static_cast<double>(us) / 1e6); };
  Labels of_bucket = labels;
  std::string& bound = of_bucket.emplace_back("le", "").second;
  std::uint64_t count = 0;
  for (std::size_t bucket = 0; bucket < durations.counts.size(); ++bucket) {
    count += durations.counts[bucket];
    bound = bucket < DurationHistogram::bounds.size() ? seconds(DurationHistogram::bounds[bucket])
                                                      : "+Inf";
    add(to, "_bucket", of_bucket, fmt::to_string(count));
  }
  add(to, "_sum", labels, seconds(durations.sum_us));
  add(to, "_count", labels, fmt::to_string(count));
}

std::string MetricsWriter::text() const {
  std::string page;
  for (const Family& each : families_) page += each.text;
  return page;
}

Task<void> serve_metrics(Env& env, Endpoint local, std::function<void(MetricsWriter&)> write) {
  const detail::TextPages pages = std::bind_front(&metrics_page, &write);
  const std::function<Task<void>(Stream)> serve = [&](Stream stream) {
    return detail::answer_http(env.clock, std::move(stream), pages);
  };
  co_await serve_connections(env, local, serve, detail::http_connections_max);
}

}  // namespace piccolo
