#pragma once

// How a leader turns scripts into their effects. It executes the requests of its next entry
// tentatively, on the data after all earlier entries. When that entry is applied, each script's
// writes then meet exactly the data that the script saw.

#include <cstdint>
#include <string>
#include <string_view>

#include "keyspace/script_host.hpp"
#include "piccolo/node/store/commands.hpp"
#include "piccolo/node/store/keyspace.hpp"

namespace piccolo::store {

// Whether a checked request is a script, or a transaction that contains one.
bool is_script(const Command& command, const RequestParser& request);
// Whether one of the checked writes is.
bool has_script(std::string_view requests);

// While it exists, the keyspace has tentative data. Its other users may only continue a snapshot.
class Keyspace::Draft {
 public:
  // The keyspace and the header must have data version 3 or later.
  Draft(Keyspace& keyspace, const EntryHeader& header, ScriptHost& host);
  // Undoes all changes.
  ~Draft();
  Draft(const Draft&) = delete;
  Draft& operator=(const Draft&) = delete;

  // Whether the header has ended a key. Then the entry is needed, or the key could return.
  bool has_expired_keys() const noexcept { return has_expired_keys_; }

  // The writes of one client, without scripts.
  void pass(std::string_view requests);
  // The same with scripts. Appends the replies. Returns the requests for the log, one for each of
  // `requests`, or none at all if they are not needed. From data version 4 on, it puts off those
  // from the first script that finds the draft long.
  std::string execute(std::string_view requests, Reply& replies);
  // The bytes of the requests that the last `execute` has put off in that way.
  std::size_t put_off_bytes() const noexcept { return put_off_bytes_; }

  // Whether further writes would be put off.
  bool is_full() const noexcept;
  // Whether the scripts of further clients had better wait for the next entry.
  bool is_long() const noexcept;

 private:
  Keyspace& keyspace_;
  bool has_expired_keys_ = false;
  std::size_t put_off_bytes_ = 0;
};

}  // namespace piccolo::store
