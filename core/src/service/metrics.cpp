#include "piccolo/core/metrics.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>  // NOLINT(det-libm): it only classifies values
#include <stdexcept>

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

// The length of the first character, or 0 if it is not valid UTF-8 (RFC 3629).
std::size_t utf8_length(std::string_view text) noexcept {
  const auto byte = [text](std::size_t at) { return static_cast<unsigned char>(text[at]); };
  const unsigned char first = byte(0);
  if (first < 0x80) return 1;
  if (first < 0xc2 || first > 0xf4) return 0;
  std::size_t length = 2;
  if (first >= 0xe0) length = first >= 0xf0 ? 4 : 3;
  if (text.size() < length) return 0;
  for (std::size_t at = 1; at < length; ++at) {
    if (byte(at) < 0x80 || byte(at) > 0xbf) return 0;
  }
  const bool is_overlong = (first == 0xe0 && byte(1) < 0xa0) || (first == 0xf0 && byte(1) < 0x90);
  const bool is_surrogate = first == 0xed && byte(1) >= 0xa0;
  const bool is_too_high = first == 0xf4 && byte(1) >= 0x90;
  return is_overlong || is_surrogate || is_too_high ? 0 : length;
}

std::string escaped(std::string_view text, std::string_view special) {
  std::string result;
  while (!text.empty()) {
    const std::size_t length = utf8_length(text);
    if (length == 0) {
      result += fmt::format("\\\\x{:02x}", static_cast<unsigned char>(text.front()));
    } else {
      if (special.contains(text.front())) result += '\\';
      result += text.front() == '\n' ? "n" : text.substr(0, length);
    }
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return result;
}

bool is_sample_of_histogram(std::string_view name, std::string_view histogram) noexcept {
  if (!name.starts_with(histogram)) return false;
  const std::string_view suffix = name.substr(histogram.size());
  return suffix.empty() || suffix == "_bucket" || suffix == "_sum" || suffix == "_count";
}

}  // namespace

void DurationHistogram::add(Duration duration, std::uint64_t times) noexcept {
  const std::int64_t us = std::chrono::ceil<std::chrono::microseconds>(duration).count();
  counts[static_cast<std::size_t>(std::ranges::lower_bound(bounds, us) - bounds.begin())] += times;
  sum_us += times * static_cast<std::uint64_t>(us);
}

MetricsWriter::MetricsWriter(std::string prefix) noexcept : prefix_(std::move(prefix)) {}

MetricsWriter::Family& MetricsWriter::family(std::string_view name, std::string_view help,
                                             std::string_view type) {
  const std::string whole = prefix_ + std::string(name);
  const auto known = std::ranges::find(families_, whole, &Family::name);
  const bool is_histogram = type == "histogram";
  if (known != families_.end() && known->is_histogram == is_histogram) return *known;
  check_metric_name(whole);
  for (const Family& other : families_) {
    if ((other.is_histogram && is_sample_of_histogram(whole, other.name)) ||
        (is_histogram && is_sample_of_histogram(other.name, whole)))
      throw std::invalid_argument(fmt::format(
          "the metrics `{}` and `{}` clash, because a histogram also writes `_bucket`, `_sum` and "
          "`_count`: rename one of them",
          other.name, whole));
  }
  families_.push_back(
      {whole, fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", whole, escaped(help, "\\\n"), type),
       is_histogram});
  return families_.back();
}

void MetricsWriter::add(Family& to, std::string_view suffix, const Labels& labels,
                        std::string_view value) {
  std::string series = to.name + std::string(suffix);
  // For Prometheus, the order of labels does not matter, and an empty one is no label.
  std::set<std::string> identity{series};
  char separator = '{';
  for (const auto& [label, content] : labels) {
    check_metric_name(label);
    if (label == "__name__")
      throw std::invalid_argument("Prometheus reserves the label `__name__`: rename yours");
    if (std::ranges::count(labels, label, &Labels::value_type::first) > 1)
      throw std::invalid_argument(
          fmt::format("the metric `{}` has the label `{}` twice: rename yours", to.name, label));
    const std::string pair = fmt::format("{}=\"{}\"", label, escaped(content, "\\\n\""));
    series += std::exchange(separator, ',') + pair;
    if (!content.empty()) identity.insert(pair);
  }
  if (!labels.empty()) series += '}';
  if (!series_.insert(fmt::to_string(fmt::join(identity, "\n"))).second)
    throw std::invalid_argument(fmt::format(
        "the metric `{}` was written twice: give each source a label of its own", series));
  to.text += fmt::format("{} {}\n", series, value);
}

std::string MetricsWriter::text_of(double value, bool is_float) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  return is_float ? fmt::to_string(static_cast<float>(value)) : fmt::to_string(value);
}

void MetricsWriter::add_number(std::string_view name, std::string_view help, std::string_view value,
                               const Labels& labels) {
  add(family(name, help, name.ends_with("_total") ? "counter" : "gauge"), "", labels, value);
}

void MetricsWriter::number(std::string_view name, std::string_view help, std::uint64_t value,
                           const Labels& labels) {
  add_number(name, help, fmt::to_string(value), labels);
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
  add(to, "_sum", labels, seconds(static_cast<std::int64_t>(durations.sum_us)));
  add(to, "_count", labels, fmt::to_string(count));
}

std::string MetricsWriter::text() const {
  std::string page;
  for (const Family& each : families_) page += each.text;
  return page;
}

}  // namespace piccolo
