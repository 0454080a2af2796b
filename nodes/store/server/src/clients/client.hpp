#pragma once

// The task that serves one connection. Others end it with `dismiss`, which cancels what it waits
// for. If its client waits for a reply, it then tells it why.

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "clients/alarm.hpp"
#include "clients/client_stream.hpp"
#include "clients/connection.hpp"
#include "clients/pace.hpp"
#include "clients/port.hpp"
#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"

namespace piccolo::store {

class Client final : private Subscriber::Owner, private ClientStream::Owner {
 public:
  // `fiber` calls `serve`.
  Client(Port& port, Stream stream, Fiber& fiber);
  ~Client() { --port_.counters.connected; }
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  Task<void> serve();

 private:
  using Values = std::deque<std::optional<std::string>>;

  // client.cpp
  Task<void> converse();
  bool is_served() const noexcept { return !is_gone_ && !fiber_.cancel_requested(); }
  void begin_read();
  void end_read(const Result<std::size_t>& got);
  Task<void> execute(const Run& run);
  bool begin_write() noexcept;
  void leave_if_cut_off(std::string_view error);
  Task<void> do_errand();
  void count_reads(std::size_t count, const Reply& replies, std::size_t begin) noexcept;
  void count_failed_logins(std::size_t count);
  Task<void> pause_after_stall();
  Task<void> send();
  Task<void> send_if_due();
  Task<void> deliver();
  void message_queued() override;
  void interrupt_read() noexcept;

  // client_limits.cpp
  void take_place(bool is_logged_in);
  void account();
  void dismiss(std::string error) override;
  Clock::Sleep read_ahead(std::size_t bytes) override;
  void backlog_overflowed() override;
  void exceeded_total();
  void missed_login();
  Task<void> leave();

  // long_reads.cpp
  Task<void> finish_reads(std::string_view requests, std::size_t count);
  Task<void> read_one(std::string_view request, std::string& to);
  Task<void> execute_reads(std::string_view requests, std::size_t count, std::string& to);
  Task<void> read_long(std::string_view requests, std::size_t count, std::string& to);
  Task<bool> read_part(std::string_view request, ReplyValue& part);
  Task<void> get_in_parts(const RequestParser& mget);
  Task<void> list_in_parts(std::string_view pattern);
  Task<void> send_values(Values& values);

  Port& port_;
  Fiber& fiber_;
  Stream stream_;
  ClientStream client_;
  Session session_;
  ClientConnection connection_{session_};
  Pace pace_;
  BufferTotal::Share share_;
  std::optional<ConnectionTable::Entry> place_;
  Alarm login_alarm_;
  Alarm message_alarm_;
  StaleConnections::Entry staleness_;

  std::size_t sent_ = 0;        // of the replies
  std::size_t part_bytes_ = 0;  // of a long reply that is being collected or sent
  std::string farewell_;        // the error of `dismiss`
  bool is_logged_in_ = false;   // the table of `place_`
  bool is_reading_ = false;
  bool is_executing_write_ = false;
  bool is_interrupted_ = false;  // the read was canceled, because messages wait
  bool is_in_reply_ = false;     // the replies end with a part of one
  bool owes_reply_ = false;      // to a request that is no longer in the input
  bool is_gone_ = false;         // the stream has ended or failed
  bool is_leaving_ = false;
};

}  // namespace piccolo::store
