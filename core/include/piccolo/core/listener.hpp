#pragma once

// A listening socket. `Listener` is a move-only handle like `Stream`. Destroying it closes the port
// and resets all connections that were not accepted.

#include <memory>
#include <utility>

#include "piccolo/core/endpoint.hpp"
#include "piccolo/core/operation.hpp"
#include "piccolo/core/stream.hpp"

namespace piccolo {

class AcceptOperation;

namespace detail {
class Introduction;
}

// The part of a `Listener` that depends on the environment.
class ListenerBackend {
 public:
  // Completes the pending accept, now or later, with `complete_accept`.
  virtual void start_accept() = 0;
  virtual Endpoint local_endpoint() const noexcept = 0;
  virtual void release() noexcept = 0;

  ListenerBackend(const ListenerBackend&) = delete;
  ListenerBackend& operator=(const ListenerBackend&) = delete;

 protected:
  ListenerBackend() noexcept = default;
  ~ListenerBackend() = default;

  // Null if none is pending, and also while a `race` holds it back.
  AcceptOperation* accepting() const noexcept;
  void complete_accept(Result<Stream> result) noexcept;

 private:
  friend class Listener;
  friend class AcceptOperation;
  AcceptOperation* accepting_ = nullptr;
};

// A TCP socket that accepts connections.
class Listener {
 public:
  struct Accept;

  Listener() noexcept = default;
  explicit Listener(ListenerBackend& backend) noexcept : backend_(&backend) {}
  Listener(Listener&& other) noexcept
      : backend_(std::exchange(other.backend_, nullptr)),
        introduction_(std::move(other.introduction_)) {}
  Listener& operator=(Listener&& other) noexcept {
    if (this != &other) {
      close();
      backend_ = std::exchange(other.backend_, nullptr);
      introduction_ = std::move(other.introduction_);
    }
    return *this;
  }
  ~Listener() { close(); }

  // `Result<Stream>`. Fails with `too_many_files_open` and other errors for missing resources (try
  // again later), `operation_canceled`, `concurrent_accept`, `bad_file_descriptor` (closed here).
  [[nodiscard]] Accept accept() noexcept;

  void close() noexcept;
  bool is_open() const noexcept { return backend_ != nullptr; }
  // For other parts of the same environment; null if it is closed.
  ListenerBackend* backend() const noexcept { return backend_; }
  // With the port that was actually bound. The listener must be open.
  Endpoint local_endpoint() const noexcept;

 private:
  friend class detail::Introduction;

  ListenerBackend* backend_ = nullptr;
  std::weak_ptr<const detail::Introduction> introduction_;  // set by the `listen` of a peer set
};

// The state of a pending `accept`.
class AcceptOperation final : public BasicOperation<AcceptOperation, Stream> {
 public:
  static constexpr bool takes_effect = true;
  explicit AcceptOperation(const Listener::Accept& description) noexcept;
  ~AcceptOperation() { abandon(); }

  void start();
  void forget() noexcept { backend_->accepting_ = nullptr; }

 private:
  ListenerBackend* backend_;
};

// The awaitable that `accept` returns.
struct Listener::Accept {
  using operation_type = AcceptOperation;
  ListenerBackend* backend;
};

inline AcceptOperation* ListenerBackend::accepting() const noexcept {
  return detail::unless_held(accepting_);
}

inline AcceptOperation::AcceptOperation(const Listener::Accept& description) noexcept
    : backend_(description.backend) {}

inline Listener::Accept Listener::accept() noexcept { return Accept{backend_}; }

}  // namespace piccolo
