#include "scenario/date_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

namespace piccolo::sim {
namespace {

// The clocks count nanoseconds since 1970 in 64 bits, and faults step them in both directions.
constexpr int first_simulated_year = 1971;
constexpr int last_simulated_year = 2199;

// Takes the parts of a date from the front of its text.
class DateScanner {
 public:
  explicit DateScanner(std::string_view text) : rest_(text) {}

  bool is_complete() const { return is_valid_ && rest_.empty(); }

  std::chrono::year_month_day take_day() {
    skip_blanks();
    const int year = take_number(4, 4, 9999);
    is_valid_ &= take("-");
    const auto month = static_cast<unsigned>(take_number(1, 2, 99));
    is_valid_ &= take("-");
    const auto day = static_cast<unsigned>(take_number(1, 2, 99));
    return {std::chrono::year(year), std::chrono::month(month), std::chrono::day(day)};
  }

  Duration take_time() {
    if (!take("T") && !take("t")) skip_blanks();
    if (digits() == 0) return {};
    Duration time = std::chrono::hours(take_number(1, 2, 23));
    is_valid_ &= take(":");
    time += std::chrono::minutes(take_number(2, 2, 59));
    if (!take(":")) return time;
    time += std::chrono::seconds(take_number(2, 2, 59));
    if (!take(".")) return time;
    constexpr std::size_t places = 9;
    const std::size_t given = digits();
    Duration fraction(take_number(1, places, 999'999'999));
    for (std::size_t place = given; place < places; ++place) fraction *= 10;
    return time + fraction;
  }

  Duration take_offset() {
    skip_blanks();
    Duration offset(0);
    if (const bool is_behind = take("-"); is_behind || take("+")) {
      offset = std::chrono::hours(take_number(2, 2, 23));
      if (take(":") || digits() > 0) offset += std::chrono::minutes(take_number(2, 2, 59));
      if (is_behind) offset = -offset;
    } else {
      static_cast<void>(take("Z") || take("z") || take("UTC") || take("GMT"));
    }
    skip_blanks();
    return offset;
  }

 private:
  std::size_t digits() const {
    return std::min(rest_.find_first_not_of("0123456789"), rest_.size());
  }

  void skip_blanks() { rest_.remove_prefix(std::min(rest_.find_first_not_of(' '), rest_.size())); }

  bool take(std::string_view word) {
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }

  int take_number(std::size_t digits_min, std::size_t digits_max, int largest) {
    const std::size_t count = std::min(digits(), digits_max);
    int number = 0;
    for (const char each : rest_.substr(0, count)) number = number * 10 + (each - '0');
    rest_.remove_prefix(count);
    is_valid_ &= count >= digits_min && number <= largest;
    return number;
  }

  std::string_view rest_;
  bool is_valid_ = true;
};

}  // namespace

std::expected<WallTime, std::string> parse_date(std::string_view text) {
  DateScanner scanner(text);
  const std::chrono::year_month_day day = scanner.take_day();
  const Duration time = scanner.take_time();
  const Duration offset = scanner.take_offset();
  if (!scanner.is_complete())
    return std::unexpected("write YEAR-MONTH-DAY, which a time such as 12:30:00 may follow");
  if (!day.ok()) return std::unexpected("there is no such day; write YEAR-MONTH-DAY");
  using std::chrono::January;
  using std::chrono::sys_days;
  using std::chrono::year;
  const sys_days utc_day = sys_days(day) + std::chrono::floor<std::chrono::days>(time - offset);
  if (utc_day < sys_days(year(first_simulated_year) / January / 1) ||
      utc_day >= sys_days(year(last_simulated_year + 1) / January / 1)) {
    return std::unexpected(
        fmt::format("use a year from {} to {}", first_simulated_year, last_simulated_year));
  }
  return WallTime(sys_days(day).time_since_epoch() + time - offset);
}

std::string format_date(std::chrono::sys_seconds time, Duration fraction) {
  const auto midnight = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day day(midnight);
  std::string text =
      fmt::format("{:04}-{:02}-{:02}", static_cast<int>(day.year()),
                  static_cast<unsigned>(day.month()), static_cast<unsigned>(day.day()));
  if (time == midnight && fraction.count() == 0) return text;
  const std::chrono::hh_mm_ss clock(time - midnight);
  text += fmt::format("T{:02}:{:02}:{:02}", clock.hours().count(), clock.minutes().count(),
                      clock.seconds().count());
  if (fraction.count() != 0) text += fmt::format(".{:09}", fraction.count());
  return text + "Z";
}

std::string format_date(WallTime time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time.time_since_epoch());
  return format_date(std::chrono::sys_seconds(seconds), time.time_since_epoch() - seconds);
}

}  // namespace piccolo::sim
