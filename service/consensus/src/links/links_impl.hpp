#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "links/connection.hpp"
#include "piccolo/consensus/detail/links.hpp"
#include "piccolo/core/fiber.hpp"
#include "piccolo/core/rare_line.hpp"
#include "piccolo/core/scope.hpp"
#include "piccolo/node/connection_table.hpp"

namespace piccolo::consensus {

namespace link {

// What this member processes for others.
struct Work {
  std::size_t tasks = 0;
  std::size_t bytes = 0;
};

// A task and the memory that it needs, while it exists.
class WorkShare {
 public:
  WorkShare(Work& work, std::size_t bytes) noexcept : work_(&work), bytes_(bytes) {
    ++work_->tasks;
    work_->bytes += bytes_;
  }
  WorkShare(WorkShare&& other) noexcept
      : work_(std::exchange(other.work_, nullptr)), bytes_(other.bytes_) {}
  WorkShare& operator=(WorkShare&&) = delete;
  ~WorkShare() {
    if (work_ == nullptr) return;
    --work_->tasks;
    work_->bytes -= bytes_;
  }
  void resize(std::size_t bytes) noexcept {
    work_->bytes += bytes - bytes_;
    bytes_ = bytes;
  }

 private:
  Work* work_;
  std::size_t bytes_;
};

}  // namespace link

class Links::Impl {
 public:
  Impl(Env& env, LinkHandler& handler, Hello hello, LinkOptions options)
      : env_(env), handler_(handler), self_(std::move(hello)), options_(std::move(options)) {}

  // One of the addresses that this server connects to.
  struct Member {
    explicit Member(HostPort at) : unwelcome(LogLevel::warn) { status.address = std::move(at); }
    MemberStatus status;
    std::shared_ptr<link::Connection> connection;  // null unless connected
    Fiber* fiber = nullptr;                        // null before the task has begun
    bool removed = false;
    RareLine unwelcome;
  };

  // links.cpp
  Task<void> run(Listener listener);
  void set_members(const std::vector<HostPort>& addresses);
  std::vector<MemberStatus> members() const;
  void set_hello(Hello hello);
  Member* member_with(raft::ServerId server) const;
  link::Connection* connection_from(raft::ServerId server) const;
  bool send(const raft::Message& message);
  bool send_back(const raft::Message& message);
  bool send_on(link::Connection& connection, const raft::Message& message);
  Task<ForwardResult> call(std::shared_ptr<link::Connection> connection, std::uint64_t number,
                           Duration timeout);
  Task<Result<void>> deliver(raft::ServerId to, SnapshotSlice slice, std::string_view data);
  Task<ForwardResult> forward(raft::ServerId to, ForwardedRequest request,
                              std::string_view requests, std::optional<Duration> lifetime);
  TimePoint now() noexcept { return deadline_clock_.now(); }

 private:
  // outgoing.cpp
  Task<void> keep_connected(std::shared_ptr<Member> member);
  Task<std::string> try_member(Member& member);
  Task<std::string> converse_over_tls(Member& member, Stream stream);
  Task<std::string> converse(Member& member, Stream stream);
  std::string report(Member& member, const std::error_code& error);
  Task<Result<void>> read_replies(link::Connection& connection);
  Task<Result<void>> watch_name(const HostPort& address, Endpoint remote);
  Task<Result<void>> read_while_here(Member& member, link::Connection& connection);
  void tell(const Member& member);
  static bool update(MemberStatus& status, const Hello& hello);
  void heard(const Hello& hello);

  // incoming.cpp
  Task<void> accept_forever(Listener listener);
  bool make_room();
  Task<void> serve(Stream stream);
  void refused(const Endpoint& from, const std::string& conflict);
  Task<Result<void>> read_messages(link::Connection& connection, ConnectionTable::Entry& entry,
                                   Scope& tasks);
  Result<void> take(const link::Frame& frame, link::Connection& connection, Scope& tasks);
  Result<void> take_raft(const link::Frame& frame, const link::Connection& connection);
  template <class T>
  Result<void> take_numbered(const link::Frame& frame, link::Connection& connection, Scope& tasks);
  Task<void> process(link::Connection& connection, link::Numbered<SnapshotSlice> slice,
                     link::WorkShare share);
  Task<void> process(link::Connection& connection, link::Numbered<ForwardedRequest> request,
                     link::WorkShare share);
  Task<void> reply(link::Connection& connection, link::Numbered<ForwardResult> reply,
                   link::WorkShare& share);

  Env& env_;
  LinkHandler& handler_;
  Hello self_;
  const LinkOptions options_;
  link::DeadlineClock deadline_clock_{env_.clock};

  std::vector<std::shared_ptr<Member>> members_;
  Scope* connecting_ = nullptr;  // while `run` runs

  // The accepted connections before and after their first `Hello`.
  ConnectionTable strangers_;
  ConnectionTable accepted_;
  std::vector<link::Connection*> introduced_;  // accepted, from servers that are known
  link::Work work_;
  RareLine unwelcome_{LogLevel::warn};
  RareLine crowded_{LogLevel::warn};
  RareLine too_large_{LogLevel::error};
};

}  // namespace piccolo::consensus
