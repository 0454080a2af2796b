// The requests that connections send for WATCH, EXEC, subscriptions and a long MGET.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "keyspace/call.hpp"
#include "keyspace/executor.hpp"
#include "protocol/command_groups.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {
namespace {

bool has_changed_since(const Content& content, std::string_view key, std::string_view token) {
  std::int64_t number = 0;
  return !parse_integer(token, number) || number < 0 ||
         content.has_changed(key, static_cast<std::uint64_t>(number));
}

// _WATCH key...: a token for each.
void run_watch(Call& call) {
  call.replies.array(call.request.size() - 1);
  for (std::size_t index = 1; index < call.request.size(); ++index) {
    call.replies.integer(static_cast<std::int64_t>(call.content.watch(call.request[index])));
  }
}

// So that a member stops at a transaction with a command that it does not know.
const char* check_transaction(const RequestParser& request) {
  std::int64_t watched = 0;
  if (!parse_integer(request[1], watched) || request.size() % 2 == 0 ||
      watched != static_cast<std::int64_t>(request.size() - 3) / 2) {
    return syntax_error;
  }
  std::string_view rest = request[request.size() - 1];
  RequestParser queued;
  while (take_request(rest, queued)) {
    if (find_command(queued[0]) == nullptr) return "ERR unknown command in a transaction";
  }
  return rest.empty() ? nullptr : syntax_error;
}

std::uint32_t version_of_transaction(const RequestParser& request) {
  std::uint32_t version = 2;
  RequestParser queued;
  for (std::string_view rest = request[request.size() - 1]; take_request(rest, queued);) {
    version = std::max(version, find_command(queued[0])->version);
  }
  return version;
}

constexpr Command transaction_row(std::string_view name, Access access, unsigned flags,
                                  void (*run)(Call&)) noexcept {
  Command row{CommandId::other,
              name,
              -3,
              access,
              0,
              0,
              0,
              2,
              command_flag::internal | flags,
              run,
              check_transaction,
              version_of_transaction};
  row.kind = Command::Kind::transaction;
  return row;
}

void abort_transaction(const Call& call, std::string_view error) {
  call.replies.error(fmt::format("EXECABORT Transaction discarded because of: {}", error));
}

// Up to data version 3, a transaction is cut at a limit. The log has such transactions.
void run_until_limit(Call& call, std::string_view requests, std::size_t count) {
  call.replies_end =
      std::min(call.replies_end, call.replies.bytes().size() + 2 * call.executor.request_bytes());
  call.replies.array(count);
  const std::uint64_t work_end = call.content.work() + (std::uint64_t{512} << 20U);
  for (RequestParser queued; take_request(requests, queued);) {
    if (call.content.work() < work_end) {
      call.execute(queued.encoded(), call.replies, Origin::transaction);
    } else {
      call.replies.error("ERR not executed: the transaction has reached its limit of work");
    }
  }
}

// Undoes the changes of its lifetime unless they are committed. Their work still counts.
class Attempt {
 public:
  explicit Attempt(const Call& call) : content_(call.content), effects_(call.executor.recording()) {
    if (effects_ != nullptr) recorded_ = effects_->writes.size();
    content_.set_savepoint(Content::Purpose::transaction);
  }
  // NOLINTNEXTLINE(bugprone-exception-escape): without the memory to undo changes, the member ends
  ~Attempt() {
    if (is_committed_) return;
    const std::uint64_t work = content_.work();
    content_.roll_back();
    content_.set_work(work);
    if (effects_ != nullptr) effects_->writes.resize(recorded_);
  }
  Attempt(const Attempt&) = delete;
  Attempt& operator=(const Attempt&) = delete;

  void commit() {
    is_committed_ = true;
    content_.commit();
  }

 private:
  Content& content_;
  Effects* const effects_;
  std::size_t recorded_ = 0;
  bool is_committed_ = false;
};

// Returns the error of the first limit that they meet, or nothing.
std::string run_queued(Call& call, std::string_view requests, std::size_t count) {
  constexpr std::size_t longest_short_reply = 128;
  Executor& executor = call.executor;
  const std::size_t values_max = 2 * executor.request_bytes();
  call.replies_end = std::min(
      call.replies_end, call.replies.bytes().size() + values_max + longest_short_reply * count);
  const std::uint64_t work_before = call.content.work();
  const std::uint64_t values_before = executor.counted_reply_bytes();
  executor.take_limit();
  executor.take_refusal();
  RequestParser queued;
  // It has been parsed several times on its way here.
  call.content.add_work(2 * Content::work_per_key * count);
  while (take_request(requests, queued)) {
    if (call.content.work() - work_before > executor.transaction_work()) {
      return "ERR it exceeds the limit of work, and would block the store for too long. Divide it.";
    }
    const std::size_t begin = call.replies.bytes().size();
    call.execute(queued.encoded(), call.replies, Origin::transaction);
    if (!executor.script_host().keep_running(0)) return "ERR its draft was canceled.";
    const std::string_view reply = std::string_view(call.replies.bytes()).substr(begin);
    // Only one member executes a read, so the length of its replies can end that.
    const bool is_refused = executor.take_refusal() && !executor.is_write();
    if (executor.take_limit() || is_refused || reply.starts_with("-OOM command not allowed when"))
      return std::string(reply.substr(1, reply.find('\r') - 1));
    if (executor.counted_reply_bytes() - values_before > values_max) {
      return fmt::format("ERR too many long values: its replies exceed {} MiB. Divide it.",
                         values_max >> 20U);
    }
  }
  return {};
}

// _EXEC and _EXECRO: count, so many pairs of a key and its token, all queued requests.
void run_transaction(Call& call) {
  const RequestParser& request = call.request;
  const std::string_view requests = request[request.size() - 1];
  RequestParser queued;
  std::size_t count = 0;
  const bool is_full = call.is_full();
  for (std::string_view rest = requests; take_request(rest, queued); ++count) {
    call.content.note_progress();
    if (is_full && find_command(queued[0])->has(command_flag::can_grow)) {
      return abort_transaction(call, out_of_quota);
    }
  }
  for (std::size_t index = 2; index + 1 < request.size(); index += 2) {
    if (has_changed_since(call.content, request[index], request[index + 1])) {
      return call.replies.null_array();
    }
  }
  if (call.content.counters().version < 4) return run_until_limit(call, requests, count);
  Attempt attempt(call);
  const std::size_t begin = call.replies.bytes().size();
  call.replies.array(count);
  const std::string error = run_queued(call, requests, count);
  if (error.empty()) return attempt.commit();
  call.replies.truncate(begin);
  abort_transaction(call, error);
}

void run_publish(Call& call) {
  call.content.publish(call.request[1], call.request[2]);
  call.replies.integer(0);  // see `put_receivers`
}

void run_position(Call& call) {
  call.replies.integer(static_cast<std::int64_t>(call.executor.position()));
}

// _PART bytes key token...: the keys that have changed since their tokens, until their values
// exceed `bytes`. The reply has the number of keys that were checked, and then the position, a new
// token and the value of each changed one.
void run_part(Call& call) {
  const RequestParser& request = call.request;
  std::int64_t bytes_left = 0;
  if (!call.integer_at(1, bytes_left)) return;
  bytes_left = std::min(bytes_left, static_cast<std::int64_t>(2 * call.executor.request_bytes()));
  const auto key_at = [&request](std::size_t position) { return request[2 + 2 * position]; };
  std::vector<std::size_t> changed;
  std::size_t checked = 0;
  for (; checked < (request.size() - 2) / 2; ++checked) {
    if (!has_changed_since(call.content, key_at(checked), request[3 + 2 * checked])) continue;
    if (bytes_left <= 0) break;
    changed.push_back(checked);
    bytes_left -= static_cast<std::int64_t>(call.content.find(key_at(checked)).value_or("").size());
  }
  call.replies.array(1 + 3 * changed.size());
  call.replies.integer(static_cast<std::int64_t>(checked));
  for (const std::size_t position : changed) {
    call.replies.integer(static_cast<std::int64_t>(position));
    call.replies.integer(static_cast<std::int64_t>(call.content.watch(key_at(position))));
    call.reply_changed(call.content.find(key_at(position)));
  }
}

}  // namespace

std::span<const Command> transaction_commands() noexcept {
  using command_flag::internal;
  constexpr CommandId other = CommandId::other;
  static constexpr std::array rows{
      transaction_row("_exec", Access::write, command_flag::costly, run_transaction),
      transaction_row("_execro", Access::read, 0, run_transaction),
      Command{other, "_part", -4, Access::read, 0, 0, 0, 2, internal, run_part},
      Command{other, "_position", 1, Access::read, 0, 0, 0, 2, internal, run_position},
      Command{other, "_watch", -2, Access::read, 0, 0, 0, 2, internal, run_watch},
      Command{other, "publish", 3, Access::write, 0, 0, 0, 2, 0, run_publish},
  };
  return rows;
}

}  // namespace piccolo::store
