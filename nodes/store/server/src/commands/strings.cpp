// The commands that read and write whole values.

#include <array>
#include <optional>

#include "commands/times.hpp"
#include "keyspace/call.hpp"
#include "protocol/command_groups.hpp"

namespace piccolo::store {
namespace {

std::optional<std::string_view> value_in(const Entry* entry) noexcept {
  return entry != nullptr ? std::optional(entry->value()) : std::nullopt;
}

void run_get(Call& call) {
  const Entry* const entry = call.content.find_entry(call.request[1]);
  if (call.check_type(entry)) call.reply_read(value_in(entry));
}

void run_mget(Call& call) {
  if (call.origin == Origin::transaction) {
    for (std::size_t index = 1; index < call.request.size(); ++index) {
      call.count_reply(call.content.find(call.request[index]));
    }
  }
  const std::size_t begin = call.replies.bytes().size();
  call.replies.array(call.request.size() - 1);
  for (std::size_t index = 1; index < call.request.size(); ++index) {
    call.reply_uncounted(call.content.find(call.request[index]));
    if (call.refuse_long_reply(begin)) return;
  }
}

void set_value(const Call& call, std::string_view key, std::string_view value) {
  call.content.set(key, value);
  call.content.notify("set", key);
}

const char* check_set(const RequestParser& request) {
  SetOptions options;
  return request.size() == 3 ? nullptr : parse_set_options(request, options);
}

std::uint32_t version_of_set(const RequestParser& request) {
  if (request.size() == 3) return 1;
  SetOptions options;
  parse_set_options(request, options);
  const bool is_new = options.time_form != TimeForm::none || options.keep_ttl || options.if_equal ||
                      options.if_not_equal;
  return is_new ? 2 : 1;
}

bool allows_set(const SetOptions& options, const std::optional<std::string_view>& old) noexcept {
  if (options.if_equal) return old == options.compared;
  if (options.if_not_equal) return old != options.compared;
  return old ? !options.only_new : !options.only_existing;
}

void set_with(const Call& call, std::string_view value, const SetOptions& options) {
  const std::string_view key = call.request[1];
  std::optional<Expiry> expiry;
  if (options.time_form != TimeForm::none) {
    expiry = parse_positive_expiry(call, options.time_form, options.time);
    if (!expiry) return;
  }
  const Entry* const entry = call.content.find_entry(key);
  const bool reads = options.get || options.if_equal || options.if_not_equal;
  if (reads && !call.check_type(entry)) return;
  const std::optional<std::string_view> old = value_in(entry);
  if (!allows_set(options, old)) return options.get ? call.reply_read(old) : call.replies.null();
  if (old && call.is_full() && value.size() > call.content.value_bytes_of(entry->item()))
    return call.replies.error(out_of_quota);
  if (options.get) call.reply_changed(old);
  if (options.keep_ttl && entry != nullptr) expiry = entry->item().expiry;
  call.content.set(key, value, expiry);
  call.content.notify("set", key);
  if (options.time_form != TimeForm::none) call.content.notify("expire", key);
  if (!options.get) call.replies.ok();
}

void run_set(Call& call) {
  if (call.request.size() == 3 && !call.is_full()) {
    set_value(call, call.request[1], call.request[2]);
    return call.replies.ok();
  }
  SetOptions options;
  parse_set_options(call.request, options);
  set_with(call, call.request[2], options);
}

template <TimeForm Form>
void run_setex(Call& call) {
  set_with(call, call.request[3], {.time_form = Form, .time = call.request[2]});
}

void run_getset(Call& call) { set_with(call, call.request[2], {.get = true}); }

void run_getdel(Call& call) {
  const std::string_view key = call.request[1];
  const Entry* const entry = call.content.find_entry(key);
  if (!call.check_type(entry)) return;
  call.reply_changed(value_in(entry));
  if (call.content.erase(key)) call.content.notify("del", key);
}

const char* check_mset(const RequestParser& request) {
  return request.size() % 2 == 1 ? nullptr : "ERR wrong number of arguments for 'mset' command";
}

const char* check_msetnx(const RequestParser& request) {
  return request.size() % 2 == 1 ? nullptr : "ERR wrong number of arguments for 'msetnx' command";
}

void set_pairs(const Call& call) {
  for (std::size_t index = 1; index < call.request.size(); index += 2) {
    set_value(call, call.request[index], call.request[index + 1]);
  }
}

void run_mset(Call& call) {
  set_pairs(call);
  call.replies.ok();
}

void run_msetnx(Call& call) {
  for (std::size_t index = 1; index < call.request.size(); index += 2) {
    if (call.content.find_entry(call.request[index]) != nullptr) return call.replies.integer(0);
  }
  set_pairs(call);
  call.replies.integer(1);
}

}  // namespace

// An option may be repeated, but not contradicted.
const char* parse_set_options(const RequestParser& request, SetOptions& options) noexcept {
  for (std::size_t index = 3; index < request.size(); ++index) {
    const std::string_view option = request[index];
    const bool has_argument = index + 1 < request.size();
    if (is_word(option, "nx")) {
      options.only_new = true;
    } else if (is_word(option, "xx")) {
      options.only_existing = true;
    } else if (is_word(option, "get")) {
      options.get = true;
    } else if (is_word(option, "keepttl")) {
      options.keep_ttl = true;
    } else if (const TimeForm form = time_form_of(option); form != TimeForm::none && has_argument) {
      if (options.time_form != TimeForm::none && options.time_form != form) return syntax_error;
      options.time_form = form;
      options.time = request[++index];
    } else if (is_word(option, "ifeq") && has_argument) {
      options.if_equal = true;
      options.compared = request[++index];
    } else if (is_word(option, "ifne") && has_argument) {
      options.if_not_equal = true;
      options.compared = request[++index];
    } else {
      return syntax_error;
    }
  }
  const int conditions = int{options.only_new} + int{options.only_existing} +
                         int{options.if_equal} + int{options.if_not_equal};
  const bool has_two_lives = options.keep_ttl && options.time_form != TimeForm::none;
  return conditions > 1 || has_two_lives ? syntax_error : nullptr;
}

std::span<const Command> string_commands() noexcept {
  constexpr CommandId other = CommandId::other;
  using command_flag::can_grow;
  static constexpr std::array rows{
      Command{CommandId::get, "get", 2, Access::read, 1, 1, 1, 1, 0, run_get},
      Command{other, "getdel", 2, Access::write, 1, 1, 1, 2, 0, run_getdel},
      Command{other, "getset", 3, Access::write, 1, 1, 1, 2, can_grow, run_getset},
      Command{CommandId::mget, "mget", -2, Access::read, 1, -1, 1, 1, 0, run_mget},
      Command{CommandId::mset, "mset", -3, Access::write, 1, -1, 2, 1, can_grow, run_mset,
              check_mset},
      Command{other, "msetnx", -3, Access::write, 1, -1, 2, 2, can_grow, run_msetnx, check_msetnx},
      renewing({other, "psetex", 4, Access::write, 1, 1, 1, 2, can_grow, run_setex<TimeForm::px>}),
      renewing({CommandId::set, "set", -3, Access::write, 1, 1, 1, 1, can_grow, run_set, check_set,
                version_of_set}),
      renewing({other, "setex", 4, Access::write, 1, 1, 1, 2, can_grow, run_setex<TimeForm::ex>}),
      Command{other, "setnx", 3, Access::write, 1, 1, 1, 2, can_grow, run_msetnx},
  };
  return rows;
}

}  // namespace piccolo::store
