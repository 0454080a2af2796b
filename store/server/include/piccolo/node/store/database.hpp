#pragma once

// What serves the commands of clients: the replicated store, or in tests a single keyspace.

#include <cstddef>
#include <string>
#include <string_view>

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
