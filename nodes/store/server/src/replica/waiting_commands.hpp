#pragma once

// Commands of clients that this node executes as the leader, while they wait: writes for their
// entry of the log, reads for the confirmation that this node is still the leader.

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/mailbox.hpp"
#include "piccolo/core/operation.hpp"
#include "piccolo/core/time.hpp"
#include "piccolo/node/raft/entry.hpp"
#include "piccolo/node/store/keyspace.hpp"
#include "piccolo/node/store/link_messages.hpp"
#include "piccolo/node/store/resp.hpp"
#include "replica/reply_budget.hpp"

namespace piccolo::store {

using Outcome = ForwardResult::Outcome;

class CommandsOperation;
class WaitingCommands;

// Writes that share an entry of the log.
struct WriteBatch {
  struct Part {
    std::size_t bytes = 0;                   // of the requests
    CommandsOperation* operation = nullptr;  // null if nobody waits any more
    int protocol = 2;
    bool has_script = false;  // known after `WaitingCommands::find_scripts`
  };
  std::shared_ptr<std::string> requests = std::make_shared<std::string>();
  std::size_t header_bytes = 0;  // before the first part
  std::vector<Part> parts;
  raft::Position at;
  std::size_t parts_with_scripts = 0;
  bool is_closed = false;  // to further parts
};

// What has become of the first parts of a batch with scripts.
struct DraftedBatch {
  struct Part {
    std::size_t bytes = 0;  // in the entry
    // If it has a script:
    std::string replies;
    std::uint64_t work = 0;
    std::size_t put_off_bytes = 0;  // at the end of its requests
  };

  std::string entry;  // empty if nothing has changed
  std::size_t header_bytes = 0;
  std::vector<Part> parts;
};

// Commands of one client. All are reads, or all are writes.
struct Commands {
  using operation_type = CommandsOperation;
  Commands(WaitingCommands& where, bool are_writes, std::string_view encoded, Reply& to) noexcept
      : at(&where), write(are_writes), requests(encoded), replies(&to) {}
  WaitingCommands* at;
  bool write;
  std::string_view requests;
  Reply* replies;
  std::size_t count = 0;                  // of the requests
  TimePoint since;                        // the first attempt of this member
  TimePoint deadline = TimePoint::max();  // see `ForwardedRequest`
};

class CommandsOperation final : public BasicOperation<CommandsOperation, Outcome> {
 public:
  explicit CommandsOperation(const Commands& commands) noexcept : commands_(commands) {}
  ~CommandsOperation() { this->abandon(); }

  void start();
  void forget() noexcept;

  CommandsOperation* previous = nullptr;
  CommandsOperation* next = nullptr;

 private:
  friend class WaitingCommands;
  using List = detail::WaitList<CommandsOperation>;

  Commands commands_;
  TimePoint since_;
  std::optional<std::string> drafted_;  // the replies of scripts, until they are certain
  // Of a write:
  WriteBatch* batch_ = nullptr;
  std::size_t part_ = 0;
  // Of a read:
  List* list_ = nullptr;
  raft::Index index_ = 0;  // the last entry that it must see, when it is confirmed
};

class WaitingCommands {
 public:
  // Called once for each call of `take_writes` and `take_reads` that is needed.
  class Owner {
   public:
    virtual void writes_wait() = 0;
    virtual void reads_wait() = 0;
    virtual TimePoint now() const = 0;
    virtual bool has_passed(TimePoint deadline) = 0;  // see `ForwardedRequest`

   protected:
    ~Owner() = default;
  };

  static constexpr std::size_t default_batch_bytes = std::size_t{1} << 20U;

  // After `batch_bytes`, a new entry begins. So an entry is not much longer than the requests of
  // one client. While `waiting_bytes` wait for their entries, further writes are not executed.
  explicit WaitingCommands(Owner& owner, std::size_t batch_bytes = default_batch_bytes,
                           std::size_t waiting_bytes = SIZE_MAX) noexcept
      : owner_(owner), batch_bytes_(batch_bytes), waiting_bytes_(waiting_bytes) {}

  // Writes that have arrived since, as one command for the log that begins with the header; null
  // if there are none.
  std::shared_ptr<const std::string> take_writes(std::string_view header = {});
  // Closes the next batch, unless that is done. Returns the bytes that it has searched.
  std::size_t find_scripts();
  // That batch, if it has scripts. It is valid until `take_drafted` or `refuse_writes`.
  const WriteBatch* next_with_scripts() const;
  // Like `take_writes`, for that batch. Without an entry, the replies wait like reads.
  std::shared_ptr<const std::string> take_drafted(DraftedBatch drafted);
  // Instead of `take_writes`: they wait until `continue_writes`.
  void postpone_writes() noexcept { is_entry_wanted_ = false; }
  // What has become of it: the position of the entry; 0: it was refused.
  void proposed(raft::Position at);
  // This entry is applied next. Writes whose entries it excludes are not executed: other leaders
  // have replaced them.
  void reached(raft::Position at);
  // Executes an entry. Who waits for it gets the replies. A client whose writes were all put off
  // keeps its place before later clients, if this node still `leads` in the term of the entry. It
  // may pause (sliced_work.hpp).
  void execute(raft::Position at, const std::string& requests, Keyspace& keyspace,
               ReplyBudget& budget, bool leads);
  // The entries up to this one are not executed here, because a snapshot contains them.
  void skip(raft::Index through);

  // Asks for the next entry, unless one is on its way. While it is, writes are collected, so that a
  // busy store needs few entries. Call it whenever entries have been applied.
  void continue_writes();
  // This node is not the leader.
  void refuse_writes();

  // Begins to confirm all reads that wait. False if there are none.
  bool take_reads();
  // They can be executed when this entry was applied. 0: this node is not the leader.
  void confirmed(raft::Index index);
  // Whether confirmed reads need no later entry.
  bool has_reads_up_to(raft::Index applied) const noexcept;
  // Returns false at one that may take long. That is for `execute_long_read`, which may pause.
  bool execute_short_reads(raft::Index applied, Keyspace& keyspace, TimePoint arrived_before);
  void execute_long_read(Keyspace& keyspace);

  // Ends the wait for commands that began before.
  void expire(TimePoint before);

 private:
  friend class CommandsOperation;
  using List = CommandsOperation::List;

  bool is_late(const CommandsOperation& operation) const;
  void add_write(CommandsOperation& operation);
  static void add_to(WriteBatch& batch, CommandsOperation& operation);
  void keep_put_off(WriteBatch& batch, bool leads);
  void add_read(CommandsOperation& operation);
  void split_first_batch(std::size_t parts);
  static void answer(CommandsOperation& operation, const Reply& replies);
  static void answer_drafted(CommandsOperation& operation);
  static void finish(WriteBatch& batch, Outcome outcome);
  static void finish(List& list, Outcome outcome);

  Owner& owner_;
  const std::size_t batch_bytes_;
  const std::size_t waiting_bytes_;
  bool has_drafted_reads_ = false;  // perhaps
  bool is_entry_wanted_ = false;    // the owner was called, and has not taken the writes yet
  std::deque<std::unique_ptr<WriteBatch>> collected_;
  std::deque<std::unique_ptr<WriteBatch>> proposed_;  // in the order of their positions
  List arrived_;                                      // reads
  List confirming_;
  List confirmed_;
  List executing_;
  bool has_refused_ = false;  // since `execute` began
};

}  // namespace piccolo::store
