#pragma once

// Mailbox<T>: a bounded FIFO channel between the tasks of one node. `send` waits while it is full,
// `receive` while it is empty. After `close`, `send` fails with `mailbox_closed`; `receive` still
// returns the values sent before, and then fails in the same way. The mailbox must outlive all
// tasks that wait on it. Moving a T must not throw. Other threads and loops need an `Inbox`.

#include <cstddef>
#include <list>
#include <optional>
#include <utility>

#include "piccolo/core/assert.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/operation.hpp"

namespace piccolo {

namespace detail {

// FIFO list of waiting operations. Each can remove itself in O(1).
template <class Node>
class WaitList {
 public:
  Node* front() const noexcept { return first_; }
  void push(Node& node) noexcept {
    node.previous = last_;
    node.next = nullptr;
    (last_ != nullptr ? last_->next : first_) = &node;
    last_ = &node;
  }
  void erase(Node& node) noexcept {
    (node.previous != nullptr ? node.previous->next : first_) = node.next;
    (node.next != nullptr ? node.next->previous : last_) = node.previous;
    node.previous = node.next = nullptr;
  }
  Node* pop() noexcept {
    Node* const node = first_;
    if (node != nullptr) erase(*node);
    return node;
  }
  // Removes the first operation that may complete now.
  Node* pop_unless_held() noexcept {
    Node* node = first_;
    while (node != nullptr && node->is_held()) node = node->next;
    if (node != nullptr) erase(*node);
    return node;
  }

 private:
  Node* first_ = nullptr;
  Node* last_ = nullptr;
};

}  // namespace detail

// A bounded FIFO queue between the tasks of one node.
template <class T>
class Mailbox {
 public:
  class SendOperation;
  class ReceiveOperation;
  // The awaitable that `send` returns.
  struct Send {
    using operation_type = SendOperation;
    Send(Mailbox& to, T what) : mailbox(&to), value(std::move(what)) {}
    Mailbox* mailbox;
    T value;
  };
  // The awaitable that `receive` returns.
  struct Receive {
    using operation_type = ReceiveOperation;
    Mailbox* mailbox;
  };

  explicit Mailbox(std::size_t capacity) : capacity_(capacity) {
    PICCOLO_ASSERT(capacity > 0, "a mailbox needs room for at least one value");
  }
  ~Mailbox() {
    if (closed_) fail_receivers();
    PICCOLO_ASSERT(senders_.front() == nullptr && receivers_.front() == nullptr,
                   "a mailbox was destroyed while a task waited on it; declare it before the "
                   "`Scope` or the server of that task");
  }
  Mailbox(const Mailbox&) = delete;
  Mailbox& operator=(const Mailbox&) = delete;

  // `Result<void>`
  [[nodiscard]] Send send(T value) { return Send(*this, std::move(value)); }
  // `Result<T>`
  [[nodiscard]] Receive receive() noexcept { return Receive{this}; }

  // Returns false and drops the value if the mailbox is full or closed.
  bool try_send(T value) {
    if (closed_) return false;
    if (ReceiveOperation* const receiver = receivers_.pop_unless_held()) {
      receiver->finish(std::move(value));
      return true;
    }
    if (values_.size() >= capacity_) return false;
    values_.push_back(std::move(value));
    return true;
  }

  void close() noexcept {
    closed_ = true;
    while (SendOperation* const sender = senders_.pop()) {
      sender->finish(failure(Errc::mailbox_closed));
    }
    // Receivers only wait beside values while a `race` holds them back, and may still get those.
    if (values_.empty()) fail_receivers();
  }

  std::size_t size() const noexcept { return values_.size(); }

 private:
  void fail_receivers() noexcept {
    while (ReceiveOperation* const receiver = receivers_.pop()) {
      receiver->finish(failure(Errc::mailbox_closed));
    }
  }
  void admit_sender() {
    if (SendOperation* const sender = senders_.pop_unless_held()) {
      values_.push_back(std::move(sender->value_));
      sender->finish({});
    }
  }

  std::size_t capacity_;
  bool closed_ = false;
  std::list<T, block_pool::Allocator<T>> values_;  // a deque allocates even when empty
  detail::WaitList<SendOperation> senders_;
  detail::WaitList<ReceiveOperation> receivers_;
};

// The state of a pending `send`.
template <class T>
class Mailbox<T>::SendOperation final : public BasicOperation<SendOperation, void> {
 public:
  static constexpr bool takes_effect = true;
  explicit SendOperation(Send description) noexcept
      : mailbox_(*description.mailbox), value_(std::move(description.value)) {}
  ~SendOperation() { this->abandon(); }

  void start() {
    if (mailbox_.closed_) {
      this->finish(failure(Errc::mailbox_closed));
    } else if (mailbox_.values_.size() >= mailbox_.capacity_ || this->is_held()) {
      mailbox_.senders_.push(*this);
    } else {
      this->claim();
      mailbox_.try_send(std::move(value_));
      this->finish({});
    }
  }
  void forget() noexcept { mailbox_.senders_.erase(*this); }

  SendOperation* previous = nullptr;
  SendOperation* next = nullptr;

 private:
  friend class Mailbox;
  Mailbox& mailbox_;
  T value_;
};

// The state of a pending `receive`.
template <class T>
class Mailbox<T>::ReceiveOperation final : public BasicOperation<ReceiveOperation, T> {
 public:
  static constexpr bool takes_effect = true;
  explicit ReceiveOperation(Receive description) noexcept : mailbox_(*description.mailbox) {}
  ~ReceiveOperation() { this->abandon(); }

  void start() {
    if (!mailbox_.values_.empty() && !this->is_held()) {
      this->claim();
      T value = std::move(mailbox_.values_.front());
      mailbox_.values_.pop_front();
      mailbox_.admit_sender();
      this->finish(std::move(value));
    } else if (mailbox_.closed_ && mailbox_.values_.empty()) {
      this->finish(failure(Errc::mailbox_closed));
    } else {
      mailbox_.receivers_.push(*this);
    }
  }
  void forget() noexcept { mailbox_.receivers_.erase(*this); }

  ReceiveOperation* previous = nullptr;
  ReceiveOperation* next = nullptr;

 private:
  Mailbox& mailbox_;
};

}  // namespace piccolo
