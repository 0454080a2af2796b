#include "replica/waiting_commands.hpp"

#include <algorithm>
#include <utility>

#include "piccolo/core/assert.hpp"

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

void WaitingCommands::add_write(CommandsOperation& operation) {
  const std::string_view requests = operation.commands_.requests;
  if (collected_.empty() || collected_.back()->requests->size() >= batch_bytes_) {
    collected_.push_back(std::make_unique<WriteBatch>());
  }
  WriteBatch& batch = *collected_.back();
  batch.parts.push_back({requests.size(), &operation});
  *batch.requests += requests;
  operation.batch_ = &batch;
  operation.part_ = batch.parts.size() - 1;
  continue_writes();
}

void WaitingCommands::continue_writes() {
  if (is_entry_wanted_ || collected_.empty()) return;
  const bool is_full = collected_.front()->requests->size() >= batch_bytes_;
  if (!proposed_.empty() && !is_full) return;
  is_entry_wanted_ = true;
  owner_.writes_wait();
}

void WaitingCommands::refuse_writes() {
  for (; !collected_.empty(); collected_.pop_front()) {
    finish(*collected_.front(), Outcome::not_executed);
  }
}

std::shared_ptr<const std::string> WaitingCommands::take_writes(std::string_view header) {
  is_entry_wanted_ = false;
  if (collected_.empty()) return nullptr;
  proposed_.push_back(std::move(collected_.front()));
  collected_.pop_front();
  WriteBatch& batch = *proposed_.back();
  batch.requests->insert(0, header);
  batch.requests->shrink_to_fit();  // it stays in memory until the next snapshot
  batch.header_bytes = header.size();
  return batch.requests;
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

void WaitingCommands::execute(raft::Position at, const std::string& requests, Keyspace& keyspace) {
  if (proposed_.empty() || proposed_.front()->at != at) return keyspace.execute(requests);
  const std::unique_ptr<WriteBatch> batch = std::move(proposed_.front());
  proposed_.pop_front();
  PICCOLO_ASSERT(batch->requests->size() == requests.size(),
                 "writes would get the replies of another entry");
  std::string_view rest = requests;
  if (batch->header_bytes > 0) keyspace.execute(rest.substr(0, batch->header_bytes));
  rest.remove_prefix(batch->header_bytes);
  for (WriteBatch::Part& part : batch->parts) {
    CommandsOperation* const operation = std::exchange(part.operation, nullptr);
    if (operation == nullptr) {
      keyspace.execute(rest.substr(0, part.bytes));
    } else {
      keyspace.execute(rest.substr(0, part.bytes), *operation->commands_.replies);
      operation->finish(Outcome::answered);
    }
    rest.remove_prefix(part.bytes);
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
    read->list_ = &confirmed_;
    read->index_ = index;
    confirmed_.push(*read);
  }
  if (arrived_.front() != nullptr) owner_.reads_wait();
}

bool WaitingCommands::has_reads_up_to(raft::Index applied) const noexcept {
  return confirmed_.front() != nullptr && confirmed_.front()->index_ <= applied;
}

void WaitingCommands::execute_reads(raft::Index applied, Keyspace& keyspace,
                                    TimePoint arrived_before) {
  while (has_reads_up_to(applied) && confirmed_.front()->since_ < arrived_before) {
    CommandsOperation* const read = confirmed_.pop();
    keyspace.execute(read->commands_.requests, *read->commands_.replies);
    read->finish(Outcome::answered);
  }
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
  while (!collected_.empty() && std::ranges::none_of(collected_.front()->parts, is_awaited)) {
    collected_.pop_front();
  }
  for (List* const list : {&arrived_, &confirming_, &confirmed_}) {
    while (list->front() != nullptr && list->front()->since_ < before) {
      list->pop()->finish(Outcome::not_executed);
    }
  }
}

}  // namespace piccolo::store
