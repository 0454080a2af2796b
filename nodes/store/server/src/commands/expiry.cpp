// The commands that set and read deadlines.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <compare>
#include <optional>

#include "commands/times.hpp"
#include "keyspace/call.hpp"
#include "protocol/command_groups.hpp"

namespace piccolo::store {
namespace {

struct ExpireConditions {
  bool nx = false;
  bool xx = false;
  bool gt = false;
  bool lt = false;
};

// Returns false after it has replied with an error.
bool parse_conditions(const Call& call, ExpireConditions& only) {
  for (std::size_t index = 3; index < call.request.size(); ++index) {
    const std::string_view option = call.request[index];
    if (is_word(option, "nx")) {
      only.nx = true;
    } else if (is_word(option, "xx")) {
      only.xx = true;
    } else if (is_word(option, "gt")) {
      only.gt = true;
    } else if (is_word(option, "lt")) {
      only.lt = true;
    } else {
      call.replies.error(fmt::format("ERR Unsupported option {}", option.substr(0, 128)));
      return false;
    }
  }
  if (only.nx && (only.xx || only.gt || only.lt)) {
    call.replies.error("ERR NX and XX, GT or LT options at the same time are not compatible");
    return false;
  }
  if (only.gt && only.lt) {
    call.replies.error("ERR GT and LT options at the same time are not compatible");
    return false;
  }
  return true;
}

// Compares in the time that the client gave, because the two times drift apart.
bool conditions_hold(const ExpireConditions& only, TimeForm form, const std::optional<Expiry>& old,
                     const Expiry& wanted) noexcept {
  if (!old) return !only.xx && !only.gt;
  const auto order =
      is_absolute(form) ? wanted.wall_ms <=> old->wall_ms : wanted.deadline_ms <=> old->deadline_ms;
  return !only.nx && (!only.gt || std::is_gt(order)) && (!only.lt || std::is_lt(order));
}

template <TimeForm Form>
void run_expire(Call& call) {
  ExpireConditions only;
  if (!parse_conditions(call, only)) return;
  std::optional<Expiry> expiry = parse_expiry(call, Form, call.request[2]);
  if (!expiry) return;
  const Entry* const entry = call.content.find_entry(call.request[1]);
  if (entry == nullptr) return call.replies.integer(0);
  const Item old = entry->item();
  if (!conditions_hold(only, Form, old.expiry, *expiry)) return call.replies.integer(0);
  if (only.gt && old.expiry) {  // it never shortens a life, whatever the wall clock did
    expiry->deadline_ms = std::max(expiry->deadline_ms, old.expiry->deadline_ms);
  }
  expire_key(call, call.request[1], *expiry);
  call.replies.integer(1);
}

template <TimeForm Form>
void run_ttl(Call& call) {
  const Entry* const entry = call.content.find_entry(call.request[1]);
  if (entry == nullptr) return call.replies.integer(-2);
  const std::optional<Expiry> expiry = entry->item().expiry;
  if (!expiry) return call.replies.integer(-1);
  const std::int64_t ms = is_absolute(Form)
                              ? expiry->wall_ms
                              : std::max<std::int64_t>(expiry->deadline_ms - call.present_ms(), 1);
  const bool is_seconds = Form == TimeForm::ex || Form == TimeForm::exat;
  call.replies.integer(is_seconds ? ms / 1000 + (ms % 1000 >= 500 ? 1 : 0) : ms);
}

bool remove_deadline(const Call& call, const Entry& entry) {
  if (!entry.has_expiry()) return false;
  call.content.set_expiry(call.request[1], std::nullopt);
  call.content.notify("persist", call.request[1]);
  return true;
}

void run_persist(Call& call) {
  const Entry* const entry = call.content.find_entry(call.request[1]);
  call.replies.integer(entry != nullptr && remove_deadline(call, *entry) ? 1 : 0);
}

// GETEX key [EX seconds | PX ms | EXAT seconds | PXAT ms | PERSIST]
void run_getex(Call& call) {
  const RequestParser& request = call.request;
  TimeForm form = TimeForm::none;
  std::string_view time;
  bool persists = false;
  for (std::size_t index = 2; index < request.size(); ++index) {
    const TimeForm given = time_form_of(request[index]);
    if (is_word(request[index], "persist") && form == TimeForm::none) {
      persists = true;
    } else if (given != TimeForm::none && (form == TimeForm::none || form == given) && !persists &&
               index + 1 < request.size()) {
      form = given;
      time = request[++index];
    } else {
      return call.replies.error(syntax_error);
    }
  }
  const Entry* const entry = call.content.find_entry(request[1]);
  if (entry == nullptr) return call.replies.null();
  if (!call.check_type(entry)) return;
  if (form == TimeForm::none) {
    call.reply_changed(entry->value());
    if (persists) remove_deadline(call, *entry);
  } else if (const std::optional<Expiry> expiry = parse_positive_expiry(call, form, time)) {
    call.reply_changed(entry->value());
    expire_key(call, request[1], *expiry);
  }
}

void run_time(Call& call) {
  call.replies.array(2);
  call.replies.bulk(fmt::format_int(call.wall_ms() / 1000).c_str());
  call.replies.bulk(fmt::format_int(call.wall_ms() % 1000 * 1000).c_str());
}

}  // namespace

std::span<const Command> expiry_commands() noexcept {
  constexpr CommandId other = CommandId::other;
  using enum TimeForm;
  static constexpr std::array rows{
      Command{other, "expire", -3, Access::write, 1, 1, 1, 2, 0, run_expire<ex>},
      Command{other, "expireat", -3, Access::write, 1, 1, 1, 2, 0, run_expire<exat>},
      Command{other, "expiretime", 2, Access::read, 1, 1, 1, 2, 0, run_ttl<exat>},
      Command{other, "getex", -2, Access::write, 1, 1, 1, 2, command_flag::costly, run_getex},
      Command{other, "persist", 2, Access::write, 1, 1, 1, 2, 0, run_persist},
      Command{other, "pexpire", -3, Access::write, 1, 1, 1, 2, 0, run_expire<px>},
      Command{other, "pexpireat", -3, Access::write, 1, 1, 1, 2, 0, run_expire<pxat>},
      Command{other, "pexpiretime", 2, Access::read, 1, 1, 1, 2, 0, run_ttl<pxat>},
      Command{other, "pttl", 2, Access::read, 1, 1, 1, 2, 0, run_ttl<px>},
      Command{other, "time", 1, Access::read, 0, 0, 0, 2, 0, run_time},
      Command{other, "ttl", 2, Access::read, 1, 1, 1, 2, 0, run_ttl<ex>},
  };
  return rows;
}

}  // namespace piccolo::store
