#pragma once

// A peer gets its connections from its own `run`, or from a set of peers.

#include <functional>
#include <memory>

#include "calls.hpp"
#include "piccolo/core/detail/retry_delays.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/rpc/peer.hpp"

namespace piccolo::rpc {

class Peer::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(Env& env, HostPort address, Wrap wrap, const Options& options)
      : env_(env),
        address_(std::move(address)),
        wrap_(std::move(wrap)),
        options_(detail::checked(options)) {}

  Task<void> run();
  // The steps of `run`. `use` returns when the connection takes no more calls, and leaves its open
  // ones in `links`. It calls `opened` when the server has answered.
  void begin();
  Task<std::error_code> use(Stream stream, bool is_wrapped, Scope& links,
                            const std::function<void()>& opened);
  void end() noexcept;
  bool has_ended() const noexcept { return queue_.has_started && !is_running_; }
  // Nothing will run it again, so waiting calls and streams fail, and `call_with_retries` gives up.
  void end_forever() noexcept;

  // For the following connections.
  void set_identities(const std::string& own, detail::ServerCheck check_server) {
    queue_.own_identity = own;
    queue_.check_server = std::move(check_server);
  }
  const std::string& server_identity() const noexcept { return queue_.server_identity; }

  std::unique_ptr<detail::MessagePipe> open_stream(std::string_view name, std::string body,
                                                   Duration timeout);
  const HostPort& address() const noexcept { return address_; }
  detail::CallTable& counts() noexcept { return counts_; }
  bool is_connected() const noexcept {
    return queue_.link != nullptr && queue_.link->connection().is_open();
  }
  Task<Result<std::string>> call(std::string_view name, std::string body, Duration timeout);
  Task<Result<std::string>> insist(std::string_view name, std::string body, Duration timeout);
  Logger& log() const noexcept { return env_.log; }
  const Options& options() const noexcept { return options_; }

 private:
  Task<Result<Stream>> connect();
  Task<std::error_code> use_connection(Scope& links);
  void log_end(const std::error_code& why);
  piccolo::detail::RetryDelays retry_delays() const;

  Task<bool> leave_if_moved(Endpoint remote);

  Env& env_;
  const HostPort address_;
  const Wrap wrap_;
  const Options options_;
  bool is_running_ = false;
  bool is_removed_ = false;
  detail::CallQueue queue_{env_, address_};
  detail::Link::Status status_;
  std::error_code last_error_;
  RareLine failures_{LogLevel::warn};
  detail::StreamMemory stream_memory_{options_};
  detail::StreamAccount stream_account_{stream_memory_};
  detail::CallTable counts_;
};

}  // namespace piccolo::rpc
