#pragma once

// What the connections of a server share, and one of them.

#include <cstddef>
#include <list>
#include <map>
#include <string>
#include <system_error>

#include "admission.hpp"
#include "connection.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/rpc/server.hpp"

namespace piccolo::rpc {
namespace detail {

struct Served {
  Served(Env& in, const Options& how) : env(in), options(how) {}

  // One line a minute for each cause, so that a port scan hides nothing else.
  LogLevel level_of(const std::string& cause);

  Env& env;
  const Options options;
  Methods methods;
  Admission admission{env.clock, options, methods};
  std::size_t sessions = 0;
  std::size_t canceled_requests = 0;  // at the end of the grace
  std::map<std::string, RareLine> lines;
};

class Session final : private Connection::Owner {
 public:
  Session(Served& served, Stream stream, bool is_wrapped);
  ~Session() { --served_.sessions; }
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Until the connection and all its requests have ended.
  Task<void> run(Task<Result<void>> drain_notice);

 private:
  struct Request final : Incoming {
    Request(Session& session, const Frame& frame, Methods::value_type& named);
    void decoded(bool is_valid, const DecodeBudget& budget) override;

    const std::uint64_t id;
    const std::string& name;
    const AnyHandler& handler;
    Admission::Ticket ticket;
    Fiber* fiber = nullptr;    // once its task runs
    std::string_view why_bad;  // if it could not be decoded
  };
  using Requests = std::list<Request, block_pool::Allocator<Request>>;

  bool received(const Frame& frame) override;
  bool may_take_request() override { return is_draining_ || account_.may_take_request(); }
  bool may_buffer(std::size_t more_bytes) override { return account_.may_buffer(more_bytes); }
  void buffers_changed() noexcept override { account_.buffers_changed(); }

  Task<void> drain_after(Task<Result<void>> notice);
  void admit(const Frame& frame);
  void cancel(std::uint64_t id) noexcept;
  void refuse(std::uint64_t id, std::string_view name, Error error, std::string_view why);
  Task<void> execute(Requests::iterator request, std::uint32_t timeout_ms);
  void answer(const Request& request, const Result<std::string>& reply);

  Served& served_;
  Connection connection_;
  const Caller caller_;
  Admission::Account account_;
  Requests requests_;
  std::uint64_t last_id_ = 0;
  bool is_draining_ = false;
  Scope tasks_;
};

}  // namespace detail
}  // namespace piccolo::rpc
