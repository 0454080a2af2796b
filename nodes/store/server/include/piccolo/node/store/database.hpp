#pragma once

// What serves the commands of clients: the replicated store, or in tests a single keyspace.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/stream.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/contention.hpp"
#include "piccolo/node/store/resp.hpp"

namespace piccolo::store {

class KeyspaceListener;

class Database {
 public:
  // Executes requests in their order, and appends one reply for each. All of them have this access,
  // `read` or `write`, and have passed `check_request`. `requests` are `count` arrays, one directly
  // behind the other, and stay valid until the task ends.
  virtual Task<void> execute(Access access, std::string_view requests, std::size_t count,
                             Reply& replies) = 0;

  // BACKUP: sends all data to the client, as a file for `ServerFiles::restore`. It has every change
  // that was answered before. The parts of the file are bulk strings, and an empty one is the end.
  // The end, or an error in its place, is appended to `replies`.
  virtual Task<void> backup(Stream& client, Reply& replies) = 0;

  // The text of INFO: lines "name:value\r\n" under headings "# Name\r\n".
  virtual std::string info() = 0;

  // MEMBER ADD, REMOVE or LEAD, and an address: changes the members of the store, or their leader.
  // Appends a reply, and does not wait until the change is complete: INFO shows that.
  virtual void change_members(std::string_view change, std::string_view address,
                              Reply& replies) = 0;

  // For subscribers. From now on, reports all changes and messages to this listener, or to none.
  virtual void listen(KeyspaceListener* /*listener*/) {}
  // Waits until everything that was committed before the call has been applied here. Returns the
  // text for `Reply::error` if that fails, and otherwise nothing.
  virtual Task<std::string> catch_up() { co_return "ERR This database has no subscriptions."; }

  // For the discovery commands of Sentinel and Cluster.
  struct Topology {
    struct Member {
      std::uint64_t id = 0;
      std::string host;  // as announced to clients
      std::uint16_t client_port = 0;
      std::uint16_t sentinel_port = 0;  // 0: none
      bool is_self = false;
      bool is_connected = false;
    };
    std::vector<Member> members;  // those whose addresses are known
    std::uint64_t leader = 0;     // 0: none
    std::uint64_t term = 0;
    std::size_t majority = 1;
    std::uint64_t applied_index = 0;
  };
  virtual Topology topology() const { return {}; }
  // Waits until it knows a leader of a later term than this. Fails if it is canceled, or has no
  // leaders.
  virtual Task<Result<void>> next_leader(std::uint64_t /*term*/) {
    co_return failure(std::errc::operation_not_supported);
  }

  // From now on, calls `lost`, unless it is null, whenever this member may have missed a failover.
  // `check_contact` calls it if that is due.
  virtual void watch_contact(const std::function<void()>& /*lost*/) {}
  virtual void check_contact() {}
  // Whether it has had no leader for longer than an election takes.
  virtual bool is_cut_off() const { return false; }

  // All members execute a write, and the leader every read. So a client of one member can delay
  // those of the others. A report is valid for half a second.
  virtual void report_contention(Contention /*here*/) {}
  virtual Contention contention_elsewhere() const { return Contention::none; }

  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

 protected:
  Database() noexcept = default;
  ~Database() = default;
};

}  // namespace piccolo::store
