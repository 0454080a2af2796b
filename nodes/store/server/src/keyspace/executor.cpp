#include "keyspace/executor.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "keyspace/hash.hpp"
#include "protocol/forward_mark.hpp"
#include "protocol/parts.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {
namespace {

// Whoever passes requests to a keyspace has checked their sizes.
const RequestLimits no_limits{UINT32_MAX, UINT32_MAX};

std::string too_long(std::size_t request_bytes) {
  return fmt::format(
      "ERR too many long values: a reply that is built in one step has at most {} MiB. Ask for "
      "fewer.",
      2 * request_bytes >> 20U);
}

// For the replies of writes, beyond the limit for reads.
std::size_t changed_replies_max(std::size_t request_bytes) noexcept {
  return request_bytes < value_bytes_max ? 2 * request_bytes : replies_bytes_max;
}

const char* const not_for_keyspace = "ERR not a command that reads or writes keys";

// Unless writes are put off.
constexpr std::uint64_t entry_work_max = std::uint64_t{512} << 20U;
const char* const entry_is_spent =
    "BUSY the writes that arrived together have reached the limit of 512 MiB of work. This one was "
    "not executed: send it again.";

bool parse_whole(RequestParser& request, std::string_view bytes) {
  return request.parse(bytes, no_limits) == RequestParser::Status::complete && request.size() > 0;
}

// Why a command cannot be a part of another request, or null.
const char* nesting_error(const Command& command, Origin origin, bool is_in_write) noexcept {
  if (origin == Origin::transaction) {
    if (command.run == nullptr || command.has(command_flag::not_in_multi)) {
      return "ERR Command not allowed inside a transaction";
    }
  } else if (command.run == nullptr || command.has(command_flag::not_in_script)) {
    return "ERR This Redis command is not allowed from script";
  }
  // A read is executed by one member only.
  if (command.access == Access::write && (origin == Origin::read_only_script || !is_in_write)) {
    return "ERR Write commands are not allowed from read-only scripts.";
  }
  return nullptr;
}

// The handler then refuses only what enlarges the key.
bool may_renew(const Command& command, const Call& call) noexcept {
  if (!command.renews || call.content.counters().version < 3) return false;
  const Entry* const entry = call.content.find_entry(call.request[1]);
  return entry != nullptr && entry->has_expiry();
}

}  // namespace

void Executor::set_limits(const EntryHeader& header) noexcept {
  request_bytes_ = header.version >= 3
                       ? std::min<std::uint64_t>(header.request_bytes, value_bytes_max)
                       : value_bytes_max;
  entry_work_ = header.entry_work;
  transaction_work_ = header.transaction_work;
}

void Executor::execute_first(std::string_view& requests, Reply& replies, std::size_t replies_end) {
  if (has_forward_mark(requests)) return requests.remove_prefix(forward_mark_bytes);
  if (!parse_whole(request_, requests)) {
    request_ = RequestParser();
    requests = {};
    return replies.error(not_for_keyspace);
  }
  requests.remove_prefix(request_.length());
  const Command* const command = check_logged_request(request_, replies);
  if (command == nullptr) return;
  is_write_ = command->access == Access::write;
  if (!is_write_ && command->access != Access::read) return replies.error(not_for_keyspace);
  const bool may_put_off =
      is_write_ && puts_off_writes() && command->kind != Command::Kind::effects;
  if (may_put_off && is_entry_full()) return replies.encoded({&put_off_mark, 1});
  began_full_ = content_.exceeds_quota();
  draws_in_write_ = 0;
  copied_elements_ = 0;
  Call call{*this, content_, request_, replies, Origin::client, replies_end};
  const std::uint64_t work_before = content_.work();
  const std::uint64_t reply_bytes_before = entry_reply_bytes_;
  run(*command, call);
  // A request and its effects differ in work, but must leave the others the same share of the
  // entry.
  if (effects_ != nullptr || command->kind == Command::Kind::effects) {
    work_before_entry_ += content_.work() - work_before;
    entry_reply_bytes_ = reply_bytes_before;
  } else if (may_put_off) {
    ++entry_writes_;
  }
  // More than a request usually adds, so that large entries cannot outrun their headers.
  if (is_write_ && content_.deadlines().passed() > 0) content_.free_expired(2);
}

void Executor::execute_nested(std::string_view bytes, Reply& replies, Origin origin,
                              std::size_t replies_end) {
  RequestParser request;
  if (!parse_whole(request, bytes)) return replies.error(not_for_keyspace);
  content_.add_work(Content::work_per_key * request.size() + bytes.size());
  const Command* const command = identify_request(request, replies);
  if (command == nullptr) return;
  const char* error = nesting_error(*command, origin, is_write_);
  if (error == nullptr && command->check != nullptr) error = command->check(request);
  if (error != nullptr) return replies.error(error);
  Call call{*this, content_, request, replies, origin, replies_end};
  run(*command, call);
}

void Executor::run(const Command& command, Call& call) {
  if (command.run == nullptr) return call.replies.error(not_for_keyspace);
  if (const std::uint32_t present = content_.counters().version; present < newest_data_version) {
    const std::uint32_t needed = required_version(command, call.request);
    if (needed > present && upgrade_ == Keyspace::Upgrade::by_header) {
      return call.replies.error(
          fmt::format("ERR this '{}' request needs data version {}, and the store has version {}. "
                      "Upgrade all members.",
                      command.name, needed, present));
    }
    content_.raise_version(needed);
  }
  if (command.has(command_flag::can_grow) && call.is_full() && !may_renew(command, call)) {
    return call.replies.error(out_of_quota);
  }
  if (command.has(command_flag::costly) && is_entry_spent(call.origin)) {
    return call.replies.error(entry_is_spent);
  }
  if (effects_ == nullptr || command.kind != Command::Kind::simple) return command.run(call);
  const std::uint64_t changes_before = content_.changes();
  const std::uint64_t work_before = content_.work();
  command.run(call);
  if (content_.changes() == changes_before) return;
  effects_->writes += call.request.encoded();
  effects_->work += content_.work() - work_before + 2 * Content::work_per_key;
}

void Executor::apply_effects(std::string_view writes) {
  std::string text;
  Reply unread(text);
  for (RequestParser request; take_request(writes, request); text.clear()) {
    const std::uint64_t work_before = content_.work();
    content_.add_work(Content::work_per_key + request.length());
    Call call{*this, content_, request, unread, Origin::effects, 0};
    run(*find_logged_command(request[0]), call);
    host_->keep_running((content_.work() - work_before) / 16);
  }
}

bool Executor::is_entry_spent(Origin origin) const noexcept {
  // In data version 1, no header marks the beginning of an entry.
  return is_write_ && origin == Origin::client && !puts_off_writes() &&
         content_.counters().version > first_data_version && entry_share() >= entry_work_max;
}

void Call::execute(std::string_view nested, Reply& to, Origin from) const {
  const std::size_t end =
      from == Origin::transaction ? replies_end : to.bytes().size() + 2 * executor.request_bytes_;
  executor.execute_nested(nested, to, from, end);
}

bool Call::is_full() const noexcept {
  if (origin == Origin::effects) return false;
  // Such a script has its own limit, at which it is undone.
  const bool is_undoable = origin == Origin::script && content.counters().version >= 3;
  if (is_undoable && !executor.began_full_) return false;
  return content.exceeds_quota(executor.began_full_ ? 0 : 4 * executor.request_bytes_);
}

std::int64_t Call::present_ms() const noexcept {
  const std::int64_t time = content.counters().time_ms;
  if (executor.is_write_) return time;
  return time + std::clamp<std::int64_t>(executor.present_.elapsed_ms, 0, INT64_MAX - time);
}

std::int64_t Call::wall_ms() const noexcept {
  const bool has_present = !executor.is_write_ && executor.present_.wall_ms > 0;
  return has_present ? executor.present_.wall_ms : content.counters().wall_ms;
}

std::uint64_t Call::random() const noexcept {
  return mixed(content.digest(),
               executor.is_write_ ? ++executor.draws_in_write_ : ++executor.draws_in_reads_);
}

void Call::reply_read(std::optional<std::string_view> value) const {
  if (value && value->size() > Entry::longest_short_value && executor.is_entry_spent(origin)) {
    return replies.error(entry_is_spent);
  }
  count_reply(value);
  if (replies.bytes().size() >= replies_end) return refuse_reply();
  reply_uncounted(value);
}

void Call::reply_changed(std::optional<std::string_view> value) const {
  count_reply(value);
  reply_uncounted(value);
}

void Call::count_reply(std::optional<std::string_view> value) const noexcept {
  if (value && executor.is_write_) executor.entry_reply_bytes_ += value->size();
}

void Call::count_listed(std::size_t bytes) const noexcept {
  // Version 4 counts the most that an item can have, and so refuses replies that fit.
  const std::size_t framing = content.counters().version == 4 ? 48 : 0;
  if (executor.is_write_ && content.counters().version >= 4)
    executor.entry_reply_bytes_ += bytes + framing;
}

void Call::reply_uncounted(std::optional<std::string_view> value) const {
  if (!value) return replies.null();
  if (replies.bytes().size() >= replies_end + changed_replies_max(executor.request_bytes_)) {
    return replies.error("ERR too many long values: the command was executed without its reply");
  }
  if (origin == Origin::client || origin == Origin::transaction) {
    if (value->size() > Entry::longest_short_value &&
        replies.bytes().size() + value->size() > executor.values_end_) {
      return replies.error(
          "ERR too many long values: the command was executed, but the replies to all clients "
          "would exceed `client_buffer_bytes`");
    }
    if (replies.bytes().size() + value->size() > executor.part_end_) executor.is_put_off_ = true;
    if (executor.is_put_off_) return;
  }
  // The work of a write must not depend on whether a member builds the replies.
  const bool is_in_script = origin == Origin::script || origin == Origin::read_only_script;
  if (is_in_script || (origin == Origin::client && !executor.is_write_)) {
    content.add_work(value->size());
  }
  replies.bulk(*value);
}

bool Call::refuse_long_reply(std::size_t begin) const {
  if (executor.is_put_off_) return true;
  if (replies.bytes().size() > executor.part_end_ && put_off()) return true;
  if (replies.bytes().size() <= replies_end) return false;
  replies.truncate(begin);
  refuse_reply();
  return true;
}

// Members differ in the replies that they build, so this must not undo a transaction.
void Call::refuse_reply() const {
  executor.has_refused_ = true;
  replies.error(too_long(executor.request_bytes_));
}

void Call::refuse(std::string_view error) const {
  executor.has_met_limit_ = true;
  executor.has_refused_ = true;
  replies.error(error);
}

bool Call::check_type(const Entry* entry, ValueType type) const {
  if (entry == nullptr || entry->type() == type) return true;
  replies.error("WRONGTYPE Operation against a key holding the wrong kind of value");
  return false;
}

bool Call::integer_at(std::size_t index, std::int64_t& number) const {
  if (parse_integer(request[index], number)) return true;
  replies.error(not_an_integer);
  return false;
}

}  // namespace piccolo::store
