#include "commands/times.hpp"

#include <fmt/format.h>

namespace piccolo::store {
namespace {

std::nullopt_t refuse_expiry(const Call& call) {
  call.replies.error(
      fmt::format("ERR invalid expire time in '{}' command", find_command(call.request[0])->name));
  return std::nullopt;
}

}  // namespace

TimeForm time_form_of(std::string_view option) noexcept {
  if (is_word(option, "ex")) return TimeForm::ex;
  if (is_word(option, "px")) return TimeForm::px;
  if (is_word(option, "exat")) return TimeForm::exat;
  return is_word(option, "pxat") ? TimeForm::pxat : TimeForm::none;
}

std::optional<Expiry> parse_expiry(const Call& call, TimeForm form, std::string_view text) {
  std::int64_t ms = 0;
  if (!parse_integer(text, ms)) {
    call.replies.error(not_an_integer);
    return std::nullopt;
  }
  const bool is_seconds = form == TimeForm::ex || form == TimeForm::exat;
  if (is_seconds && __builtin_mul_overflow(ms, 1000, &ms)) return refuse_expiry(call);
  Expiry expiry{0, ms};
  if (is_absolute(form)) {
    ms = ms < 0 ? -1 : ms - call.wall_ms();
  } else if (__builtin_add_overflow(ms, call.wall_ms(), &expiry.wall_ms)) {
    return refuse_expiry(call);
  }
  if (__builtin_add_overflow(ms, call.present_ms(), &expiry.deadline_ms)) {
    expiry.deadline_ms = INT64_MAX;
  }
  return expiry;
}

std::optional<Expiry> parse_positive_expiry(const Call& call, TimeForm form,
                                            std::string_view text) {
  std::int64_t number = 0;
  if (parse_integer(text, number) && number <= 0) return refuse_expiry(call);
  return parse_expiry(call, form, text);
}

void expire_key(const Call& call, std::string_view key, const Expiry& expiry) {
  if (expiry.deadline_ms <= call.present_ms()) {
    call.content.erase(key);
    call.content.notify("del", key);
  } else {
    call.content.set_expiry(key, expiry);
    call.content.notify("expire", key);
  }
}

}  // namespace piccolo::store
