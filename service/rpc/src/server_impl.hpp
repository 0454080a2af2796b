#pragma once

// What the connections of a server share, and one of them.

#include <cstddef>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "admission.hpp"
#include "connection.hpp"
#include "decoded_messages.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/changes.hpp"
#include "piccolo/core/detail/introduction.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/rpc/server.hpp"
#include "stream_admission.hpp"
#include "stream_pacer.hpp"

namespace piccolo::rpc {
namespace detail {

class Session;

struct Served {
  Served(Env& in, const Options& how) : env(in), options(how) {}

  // One line a minute for each cause, so that a port scan hides nothing else.
  LogLevel level_of(const std::string& cause);
  // Logs why a request has failed, and returns the frame that says so.
  Frame refusal(const Caller& caller, std::uint64_t id, std::string_view name, Error error,
                std::string_view why);
  // For real, it only logs it.
  void handler_threw(const Caller& caller, std::string_view name,
                     const std::exception_ptr& exception) const;
  void add(std::string_view name, Method method);
  void warn_of_stalled_messages();
  // The part of the hello that tells the client of this stream who the server is.
  Hello introduce(const Stream& stream) const;

  Env& env;
  const Options options;
  Methods methods;
  Admission admission{env.clock, options, methods};
  StreamMemory stream_memory{options};
  StreamAdmission stream_admission{env.clock, stream_memory, options.memory_bytes_max};
  StreamPacer stream_pacer{env.clock, options};
  DecodedMessages decoded_messages{env.clock, options.memory_bytes_max,
                                   [this] { warn_of_stalled_messages(); }};
  std::size_t guessed_stream_bytes = 0;  // the part of `stream_memory` that is only reserved
  std::string identity;
  std::weak_ptr<const piccolo::detail::Introduction> introduction;  // that of the listener
  Duration grace{0};
  CallTable counts;
  std::size_t sessions = 0;
  std::size_t regular_max = SIZE_MAX;  // see spare_connections.hpp
  std::size_t spare_max = 0;
  std::vector<Session*> spare;  // the oldest is first
  std::size_t streams = 0;
  std::size_t canceled_requests = 0;  // at the end of the grace
  std::map<std::string, RareLine> lines;
};

// The server's side of a stream. If the latest messages of its name have been large, it guesses
// that its own will be too, and reserves memory for them for a short time.
class ServedChannel final : public Channel,
                            private IncomingStream,
                            private StreamAdmission::Applicant,
                            private Timer {
 public:
  ServedChannel(Served& served, Connection& connection, StreamAccount& account, const Caller& from,
                const Frame& frame, Methods::value_type& named);
  ~ServedChannel() override;
  ServedChannel(const ServedChannel&) = delete;
  ServedChannel& operator=(const ServedChannel&) = delete;

  // Runs the handler, and sends the rest of its messages and the end.
  Task<void> run(std::uint32_t timeout_ms);
  void drain() noexcept;

  Task<Result<void>> send(std::string message) override;
  std::optional<Result<std::string_view>> peek() override;
  bool try_pop(std::size_t decoded_bytes) override;

 private:
  std::size_t room() const noexcept override;
  void decoded(bool is_valid, const DecodeBudget& budget) override;
  void failed(const std::error_code& error) noexcept override { interrupt(error); }
  void closed() noexcept override {
    interrupt(std::make_error_code(std::errc::operation_canceled));
  }
  void first_heard() noexcept override { served_.stream_admission.review(); }
  void send_waits() noexcept override { end_guess(); }
  std::size_t expected_bytes() const noexcept override { return charge_.bytes() + guess(); }
  bool is_awaited() const noexcept override { return has_heard_; }
  void fire() noexcept override { end_guess(); }

  void interrupt(const std::error_code& why) noexcept;
  std::size_t guess() const noexcept;
  void end_guess() noexcept;
  void doubt_guess() noexcept;
  Task<bool> wait_for_memory();
  Task<std::optional<Frame>> run_handler();
  Frame last_frame_for(const Result<void>& outcome);

  Served& served_;
  const std::string& name_;
  Method& method_;
  DecodedMessages::Claim received_;
  std::optional<std::size_t> largest_sent_;
  std::size_t guessed_bytes_ = 0;  // a part of its charge
  Fiber* fiber_ = nullptr;         // while the handler runs
  std::error_code interruption_;
  std::optional<Frame> refusal_;
};

class Session final : private Connection::Owner {
 public:
  Session(Served& served, Stream stream, bool is_wrapped, Hello own);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Until the connection and all its requests have ended.
  Task<void> run(Task<Result<void>> drain_notice);
  const Caller& caller() const noexcept { return caller_; }

 private:
  struct Request final : Incoming {
    Request(Session& session, const Frame& frame, Methods::value_type& named);
    std::size_t room() const noexcept override { return ticket.room(); }
    void decoded(bool is_valid, const DecodeBudget& budget) override;

    const std::uint64_t id;
    const std::string& name;
    const AnyHandler& handler;
    const bool is_long_poll;
    CallCounts& counts;
    Admission::Ticket ticket;
    Fiber* fiber = nullptr;    // once its task runs
    std::string_view why_bad;  // if it could not be decoded
    bool is_shed = false;      // it could not start soon
  };
  using Requests = std::map<std::uint64_t, Request, std::less<>,
                            block_pool::Allocator<std::pair<const std::uint64_t, Request>>>;

  void opened() override { caller_.identity = connection_.theirs().identity; }
  bool received(const Frame& frame) override;
  bool may_take_request() override { return is_draining_ || account_.may_take_request(); }
  bool may_open_stream() override { return served_.stream_pacer.try_open(connection_); }
  bool may_buffer(std::size_t more_bytes) override { return account_.may_buffer(more_bytes); }
  std::optional<Duration> longest_wait_of(const Frame& request) const override;
  bool refuse_unread(const Frame& request) override;
  void buffers_changed() noexcept override { account_.buffers_changed(); }

  void become_spare();
  Task<void> drain_after(Task<Result<void>> notice);
  Task<void> await_first_request();
  void admit(const Frame& frame);
  void cancel(std::uint64_t id) noexcept;
  void refuse(const Frame& frame, Error error, std::string_view why);
  void admit_stream(const Frame& frame, Methods::value_type& named);
  Task<void> execute_stream(std::list<ServedChannel>::iterator stream, std::uint32_t timeout_ms);
  void finish_if_drained() noexcept;
  Task<void> execute(Requests::iterator place, std::uint32_t timeout_ms);
  Frame answer_to(const Request& request, const Result<std::string>& reply);

  Served& served_;
  Connection connection_;
  Caller caller_;
  Admission::Account account_;
  StreamAccount stream_account_;
  Requests requests_;  // by id; with long polls, there can be very many
  std::list<ServedChannel> streams_;
  std::uint64_t last_id_ = 0;
  Changes has_request_;
  const bool begins_in_drain_;  // its handshake has ended after the drain began
  bool is_draining_ = false;
  bool is_evicted_ = false;
  Scope tasks_;
};

}  // namespace detail
}  // namespace piccolo::rpc
