#include "replica/waiting_commands.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "keyspace/draft.hpp"
#include "piccolo/core/assert.hpp"
#include "protocol/parts.hpp"

namespace piccolo::store {

void CommandsOperation::start() {
  since_ = commands_.at->owner_.now();
  if (commands_.write) {
    commands_.at->add_write(*this);
  } else {
    commands_.at->add_read(*this);
  }
}

void CommandsOperation::forget() noexcept {
  if (batch_ != nullptr) batch_->parts[part_].operation = nullptr;
  if (list_ != nullptr) list_->erase(*this);
}

// ---- writes ----

// Ask before a write gets a place in a batch. No later write can overtake it from then on.
bool WaitingCommands::is_late(const CommandsOperation& operation) const {
  const TimePoint deadline = operation.commands_.deadline;
  return deadline != TimePoint::max() && owner_.has_passed(deadline);
}

void WaitingCommands::add_write(CommandsOperation& operation) {
  if (is_late(operation)) return operation.finish(Outcome::not_executed);
  if (collected_.empty() || collected_.back()->requests->size() >= batch_bytes_ ||
      collected_.back()->is_closed) {
    std::size_t waiting = 0;
    for (const auto& batch : collected_) waiting += batch->requests->size();
    if (waiting >= waiting_bytes_) return operation.finish(Outcome::not_executed);
    collected_.push_back(std::make_unique<WriteBatch>());
  }
  add_to(*collected_.back(), operation);
  continue_writes();
}

void WaitingCommands::add_to(WriteBatch& batch, CommandsOperation& operation) {
  const std::string_view requests = operation.commands_.requests;
  batch.parts.push_back({requests.size(), &operation, operation.commands_.replies->protocol()});
  *batch.requests += requests;
  operation.batch_ = &batch;
  operation.part_ = batch.parts.size() - 1;
}

void WaitingCommands::continue_writes() {
  if (is_entry_wanted_ || collected_.empty()) return;
  const bool is_full = collected_.front()->requests->size() >= batch_bytes_;
  if (!proposed_.empty() && !is_full) return;
  is_entry_wanted_ = true;
  owner_.writes_wait();
}

void WaitingCommands::refuse_writes() {
  has_refused_ = true;
  for (; !collected_.empty(); collected_.pop_front()) {
    finish(*collected_.front(), Outcome::not_executed);
  }
  // A later term cannot confirm what scripts have read in this one.
  if (!std::exchange(has_drafted_reads_, false)) return;
  finish(arrived_, Outcome::not_executed);
  finish(confirming_, Outcome::not_executed);
}

std::shared_ptr<const std::string> WaitingCommands::take_writes(std::string_view header) {
  is_entry_wanted_ = false;
  if (collected_.empty()) return nullptr;
  proposed_.push_back(std::move(collected_.front()));
  collected_.pop_front();
  WriteBatch& batch = *proposed_.back();
  // Without spare capacity: it stays in memory until the next snapshot.
  std::string entry;
  entry.reserve(header.size() + batch.requests->size());
  *batch.requests = std::move(entry.append(header).append(*batch.requests));
  batch.header_bytes = header.size();
  return batch.requests;
}

std::size_t WaitingCommands::find_scripts() {
  if (collected_.empty() || std::exchange(collected_.front()->is_closed, true)) return 0;
  WriteBatch& batch = *collected_.front();
  std::string_view rest = *batch.requests;
  for (WriteBatch::Part& part : batch.parts) {
    part.has_script = has_script(rest.substr(0, part.bytes));
    if (part.has_script) ++batch.parts_with_scripts;
    rest.remove_prefix(part.bytes);
  }
  return batch.requests->size();
}

const WriteBatch* WaitingCommands::next_with_scripts() const {
  const bool has_scripts = !collected_.empty() && collected_.front()->parts_with_scripts > 0;
  return has_scripts ? collected_.front().get() : nullptr;
}

// Moves the parts after these into a batch of their own.
void WaitingCommands::split_first_batch(std::size_t parts) {
  WriteBatch& batch = *collected_.front();
  if (parts == batch.parts.size()) return;
  WriteBatch& rest = **collected_.insert(collected_.begin() + 1, std::make_unique<WriteBatch>());
  std::size_t bytes = 0;
  for (const WriteBatch::Part& part : std::span(batch.parts).subspan(parts)) {
    if (part.operation != nullptr) {
      part.operation->batch_ = &rest;
      part.operation->part_ = rest.parts.size();
    }
    rest.parts.push_back(part);
    bytes += part.bytes;
  }
  *rest.requests = batch.requests->substr(batch.requests->size() - bytes);
  batch.parts.resize(parts);
}

std::shared_ptr<const std::string> WaitingCommands::take_drafted(DraftedBatch drafted) {
  is_entry_wanted_ = false;
  split_first_batch(drafted.parts.size());
  std::unique_ptr<WriteBatch> batch = std::move(collected_.front());
  collected_.pop_front();
  for (std::size_t index = 0; index < drafted.parts.size(); ++index) {
    WriteBatch::Part& part = batch->parts[index];
    part.bytes = drafted.parts[index].bytes;
    if (part.operation == nullptr || !part.has_script) continue;
    part.operation->drafted_ = std::move(drafted.parts[index].replies);
    part.operation->commands_.replies->add_work(drafted.parts[index].work);
    if (!drafted.entry.empty()) continue;
    part.operation->batch_ = nullptr;
    has_drafted_reads_ = true;
    add_read(*part.operation);
  }
  if (drafted.entry.empty()) {
    continue_writes();
    return nullptr;
  }
  batch->header_bytes = drafted.header_bytes;
  drafted.entry.shrink_to_fit();
  batch->requests = std::make_shared<std::string>(std::move(drafted.entry));
  return proposed_.emplace_back(std::move(batch))->requests;
}

void WaitingCommands::answer_drafted(CommandsOperation& operation) {
  operation.commands_.replies->encoded(*std::exchange(operation.drafted_, std::nullopt));
  operation.finish(Outcome::answered);
}

void WaitingCommands::proposed(raft::Position at) {
  if (at.index == 0) {
    finish(*proposed_.back(), Outcome::not_executed);
    proposed_.pop_back();
  } else {
    proposed_.back()->at = at;
  }
}

// Terms never decrease along the log. So all entries behind this one have at least its term.
void WaitingCommands::reached(raft::Position at) {
  while (!proposed_.empty() && proposed_.front()->at != at &&
         (proposed_.front()->at.index <= at.index || proposed_.front()->at.term < at.term)) {
    finish(*proposed_.front(), Outcome::not_executed);
    proposed_.pop_front();
  }
}

// If memory runs out, each operation that has not finished is still in its batch.
void WaitingCommands::execute(raft::Position at, const std::string& requests, Keyspace& keyspace,
                              ReplyBudget& budget, bool leads) {
  if (proposed_.empty() || proposed_.front()->at != at) return keyspace.execute(requests);
  WriteBatch& batch = *proposed_.front();
  has_refused_ = false;
  PICCOLO_ASSERT(batch.requests->size() == requests.size(),
                 "writes would get the replies of another entry");
  std::string_view rest = requests;
  if (batch.header_bytes > 0) keyspace.execute(rest.substr(0, batch.header_bytes));
  rest.remove_prefix(batch.header_bytes);
  // An operation can end, with its replies, during a pause or a call of the keyspace's listener.
  std::string text;
  for (WriteBatch::Part& part : batch.parts) {
    if (part.operation == nullptr || part.operation->drafted_) {
      keyspace.execute(rest.substr(0, part.bytes));
      if (part.operation != nullptr) answer_drafted(*part.operation);
      part.operation = nullptr;
    } else {
      text.clear();
      Reply replies(text, part.protocol);
      budget.execute(keyspace, rest.substr(0, part.bytes), replies);
      if (part.operation != nullptr && !text.starts_with(put_off_mark)) {
        answer(*part.operation, replies);
        part.operation = nullptr;
      }
    }
    rest.remove_prefix(part.bytes);
  }
  keep_put_off(batch, leads && !has_refused_);
  proposed_.pop_front();
}

void WaitingCommands::answer(CommandsOperation& operation, const Reply& replies) {
  operation.commands_.replies->encoded(replies.bytes());
  operation.commands_.replies->add_work(replies.work());
  operation.finish(Outcome::answered);
}

// Those of the batch that still wait.
void WaitingCommands::keep_put_off(WriteBatch& batch, bool leads) {
  WriteBatch* again = nullptr;
  for (WriteBatch::Part& part : batch.parts) {
    if (part.operation == nullptr) continue;
    if (leads && !is_late(*part.operation)) {
      if (again == nullptr) again = collected_.emplace_front(std::make_unique<WriteBatch>()).get();
      part.operation->since_ = owner_.now();
      add_to(*again, *part.operation);
    } else {
      part.operation->finish(Outcome::not_executed);
    }
    part.operation = nullptr;
  }
}

void WaitingCommands::skip(raft::Index through) {
  while (!proposed_.empty() && proposed_.front()->at.index <= through) {
    finish(*proposed_.front(), Outcome::unknown);
    proposed_.pop_front();
  }
}

void WaitingCommands::finish(WriteBatch& batch, Outcome outcome) {
  for (WriteBatch::Part& part : batch.parts) {
    if (part.operation != nullptr) std::exchange(part.operation, nullptr)->finish(outcome);
  }
}

// ---- reads ----

void WaitingCommands::add_read(CommandsOperation& operation) {
  const bool is_first = arrived_.front() == nullptr;
  operation.list_ = &arrived_;
  arrived_.push(operation);
  if (is_first && confirming_.front() == nullptr) owner_.reads_wait();
}

bool WaitingCommands::take_reads() {
  if (confirming_.front() != nullptr) return false;
  while (CommandsOperation* const read = arrived_.pop()) {
    read->list_ = &confirming_;
    confirming_.push(*read);
  }
  return confirming_.front() != nullptr;
}

void WaitingCommands::confirmed(raft::Index index) {
  if (index == 0) finish(confirming_, Outcome::not_executed);
  while (CommandsOperation* const read = confirming_.pop()) {
    read->list_ = nullptr;
    if (read->drafted_) {
      answer_drafted(*read);
      continue;
    }
    read->list_ = &confirmed_;
    read->index_ = index;
    confirmed_.push(*read);
  }
  if (arrived_.front() != nullptr) owner_.reads_wait();
}

bool WaitingCommands::has_reads_up_to(raft::Index applied) const noexcept {
  return confirmed_.front() != nullptr && confirmed_.front()->index_ <= applied;
}

bool WaitingCommands::execute_short_reads(raft::Index applied, Keyspace& keyspace,
                                          TimePoint arrived_before) {
  while (has_reads_up_to(applied) && confirmed_.front()->since_ < arrived_before) {
    // Other reads are divided into parts (protocol/parts.hpp).
    if (confirmed_.front()->commands_.requests.substr(0, 64).contains("_EXECRO")) return false;
    CommandsOperation* const read = confirmed_.pop();
    read->list_ = nullptr;
    keyspace.execute(read->commands_.requests, *read->commands_.replies);
    read->finish(Outcome::answered);
  }
  return true;
}

// On copies, because the operation can end during a pause.
void WaitingCommands::execute_long_read(Keyspace& keyspace) {
  CommandsOperation& read = *confirmed_.pop();
  read.list_ = &executing_;
  executing_.push(read);
  const std::string requests(read.commands_.requests);
  std::string text;
  Reply replies(text, read.commands_.replies->protocol());
  if (read.commands_.replies->allows_parts()) replies.allow_parts();
  keyspace.execute(requests, replies);
  if (executing_.pop() == nullptr) return;
  read.list_ = nullptr;
  answer(read, replies);
}

void WaitingCommands::finish(List& list, Outcome outcome) {
  while (CommandsOperation* const read = list.pop()) read->finish(outcome);
}

void WaitingCommands::expire(TimePoint before) {
  for (const auto* const batches : {&proposed_, &collected_}) {
    for (const auto& batch : *batches) {
      for (WriteBatch::Part& part : batch->parts) {
        if (part.operation == nullptr || part.operation->since_ >= before) continue;
        std::exchange(part.operation, nullptr)->finish(Outcome::unknown);
      }
    }
  }
  // Otherwise they would pile up while writes are postponed.
  const auto is_awaited = [](const WriteBatch::Part& part) { return part.operation != nullptr; };
  std::erase_if(collected_, [&is_awaited](const std::unique_ptr<WriteBatch>& batch) {
    return batch->parts_with_scripts == 0 && std::ranges::none_of(batch->parts, is_awaited);
  });
  for (List* const list : {&arrived_, &confirming_, &confirmed_}) {
    while (list->front() != nullptr && list->front()->since_ < before) {
      list->pop()->finish(Outcome::not_executed);
    }
  }
}

}  // namespace piccolo::store
