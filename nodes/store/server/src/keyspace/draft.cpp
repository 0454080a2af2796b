#include "keyspace/draft.hpp"

#include "keyspace/executor.hpp"
#include "protocol/forward_mark.hpp"
#include "protocol/parts.hpp"
#include "protocol/sequences.hpp"

namespace piccolo::store {
namespace {

constexpr std::size_t logged_reply_bytes_max = 64 << 10;

// Also after an exception.
class Recording {
 public:
  Recording(Executor& executor, Effects& into) noexcept : executor_(executor) {
    executor.record_into(&into);
  }
  ~Recording() { executor_.record_into(nullptr); }
  Recording(const Recording&) = delete;
  Recording& operator=(const Recording&) = delete;

 private:
  Executor& executor_;
};

bool begins_with_script(std::string_view requests, RequestParser& first) {
  const Command* const command =
      take_request(requests, first) ? find_logged_command(first[0]) : nullptr;
  return command != nullptr && is_script(*command, first);
}

}  // namespace

bool is_script(const Command& command, const RequestParser& request) {
  if (command.kind != Command::Kind::transaction) return command.kind == Command::Kind::script;
  return has_script(request[request.size() - 1]);
}

bool has_script(std::string_view requests) {
  for (RequestParser request; take_request(requests, request);) {
    const Command* const command = find_logged_command(request[0]);
    if (command != nullptr && is_script(*command, request)) return true;
  }
  return false;
}

Keyspace::Draft::Draft(Keyspace& keyspace, const EntryHeader& header, ScriptHost& host)
    : keyspace_(keyspace) {
  keyspace.content_->set_savepoint(Content::Purpose::draft);
  keyspace.executor_->set_script_host(&host);
  const std::uint64_t keys = keyspace.size();
  keyspace.apply(header);
  has_expired_keys_ = keyspace.size() != keys;
}

// NOLINTNEXTLINE(bugprone-exception-escape): without the memory to undo changes, the member ends
Keyspace::Draft::~Draft() {
  keyspace_.executor_->set_script_host(nullptr);
  keyspace_.content_->roll_back();
}

void Keyspace::Draft::pass(std::string_view requests) { keyspace_.execute(requests); }

std::string Keyspace::Draft::execute(std::string_view requests, Reply& replies) {
  Executor& executor = *keyspace_.executor_;
  const bool is_forwarded = has_forward_mark(requests);
  const std::uint64_t changes_before = keyspace_.content_->changes();
  const std::uint64_t work_before = keyspace_.work();
  const std::size_t replies_end = replies.bytes().size() + keyspace_.longest_replies_;
  const std::uint64_t share_before = executor.entry_share();
  put_off_bytes_ = 0;
  std::string logged;
  for (RequestParser first; !requests.empty();) {
    const std::string_view from = requests;
    if (!begins_with_script(requests, first)) {
      executor.execute_first(requests, replies, replies_end);
      logged += from.substr(0, from.size() - requests.size());
      continue;
    }
    if (executor.puts_off_writes() && is_long()) {
      put_off_bytes_ = requests.size();
      for (const std::string_view mark(&put_off_mark, 1); take_request(requests, first);) {
        replies.encoded(mark);
        append_request(logged, {"_EFFECTS", mark, ""});
      }
      break;
    }
    Effects effects;
    const Recording recording(executor, effects);
    const std::size_t begin = replies.bytes().size();
    executor.execute_first(requests, replies, replies_end);
    executor.script_totals().write_work += effects.work;  // of a transaction's other commands
    const std::string_view reply = std::string_view(replies.bytes()).substr(begin);
    const bool logs_reply = is_forwarded && reply.size() <= logged_reply_bytes_max;
    append_request(logged, {"_EFFECTS", logs_reply ? reply : "", effects.writes});
  }
  replies.add_work(keyspace_.work() - work_before);
  // Later writes must find the same share of the entry when it is applied.
  const bool has_share = executor.puts_off_writes() && executor.entry_share() != share_before;
  return has_share || keyspace_.content_->changes() != changes_before ? logged : std::string();
}

bool Keyspace::Draft::is_full() const noexcept { return keyspace_.executor_->is_entry_full(); }

bool Keyspace::Draft::is_long() const noexcept {
  const Executor::ScriptTotals& totals = keyspace_.executor_->script_totals();
  const ScriptHost& host = keyspace_.executor_->script_host();
  constexpr unsigned share = 32;
  return totals.steps > host.limits.steps / share ||
         totals.write_work > host.limits.write_work / share ||
         totals.write_bytes + totals.reply_bytes > host.limits.write_bytes / share ||
         host.running_time() > host.limits.time / share;
}

}  // namespace piccolo::store
