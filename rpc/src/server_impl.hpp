#pragma once

// What the connections of a server share, and one of them.

#include <cstddef>
#include <list>
#include <map>
#include <string>
#include <system_error>

#include "connection.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/rpc/server.hpp"

namespace piccolo::rpc {
namespace detail {

class Session;

struct Served {
  Served(Env& in, const Options& how) : env(in), options(how) {}

  // One line a minute for each cause, so that a port scan hides nothing else.
  LogLevel level_of(const std::error_code& cause);
  // Closes connections until the others are within `memory_bytes_max`.
  void limit_memory() noexcept;

  Env& env;
  const Options options;
  std::map<std::string, AnyHandler, std::less<>> handlers;
  std::list<Session*> sessions;
  std::size_t requests = 0;
  std::size_t request_bytes = 0;
  std::size_t memory_bytes = 0;  // the sum of `Session::charged_bytes`
  std::map<std::string, RareLine> lines;
};

class Session final : private Connection::Owner {
 public:
  Session(Served& served, Stream stream, bool is_wrapped);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Until the connection and all its requests have ended.
  Task<void> run();
  // Takes no more requests, and ends when the open ones are answered.
  void drain();
  void drop() noexcept;  // for its memory
  std::size_t charged_bytes() const noexcept { return charged_bytes_; }

 private:
  struct Request {
    std::uint64_t id = 0;
    std::size_t bytes = 0;
    Fiber* fiber = nullptr;     // once it runs
    bool is_abandoned = false;  // by the caller
  };
  using Requests = std::list<Request, block_pool::Allocator<Request>>;
  using Handler = std::pair<const std::string, AnyHandler>;

  bool received(const Frame& frame) override;
  void buffers_changed() noexcept override;
  void admit(const Frame& frame);
  void refuse(std::uint64_t id, std::string_view name, Error error, std::string_view why);
  Task<void> execute(Requests::iterator request, const Handler* handler, std::string body,
                     std::uint32_t timeout_ms);
  void answer(std::uint64_t id, std::string_view name, const Result<std::string>& reply);
  void remove(Requests::iterator request) noexcept;

  Served& served_;
  Connection connection_;
  const Caller caller_;
  const std::list<Session*>::iterator place_;
  Requests requests_;
  std::size_t request_bytes_ = 0;
  std::size_t charged_bytes_ = 0;
  std::uint64_t last_id_ = 0;
  bool is_draining_ = false;
  Scope tasks_;
};

}  // namespace detail
}  // namespace piccolo::rpc
