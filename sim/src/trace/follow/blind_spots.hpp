#pragma once

// Logs where a value goes out of sight, and where it comes back.

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "trace/follow/step_log.hpp"

namespace piccolo::sim {

class BlindSpots {
 public:
  explicit BlindSpots(StepLog& log) noexcept : log_(log) {}

  // The events of the run. Call `wrote` after the messages of that write were logged.
  void accepted(const StreamEnd& end) { servers_.insert(end.process); }
  void wrote(const StreamEnd& end, std::span<const std::byte> bytes);
  void process_ended(ProcessId process) { holders_.erase(process); }

  // Call it before logging a step in which the process sends, writes or prints the value.
  // `passes_on`: in a request or a file.
  void shows(ProcessId process, bool passes_on);
  // The value is in a message for this host.
  void sent_to(HostId host) { reached_.insert(host); }
  void received(ProcessId process, bool is_request);
  // The process has written bytes to a file in which the value was not found.
  void wrote_file(ProcessId process, std::string_view path, std::string_view bytes);

  // "web and db, web and cache"; empty if no connection has used TLS.
  const std::string& encrypted_links() const noexcept { return encrypted_names_; }

 private:
  using Link = std::pair<HostId, HostId>;  // the lower id first

  void wrote_encrypted(const StreamEnd& end, HostId peer);
  bool is_dead_end(ProcessId process) const;
  void add_dead_end(ProcessId process, const std::string& what);

  StepLog& log_;
  std::set<ProcessId> servers_;
  std::set<ProcessId> holders_;  // that have had the value since their start
  std::set<HostId> reached_;
  std::set<ConnectionId> encrypted_;
  std::map<Link, bool> encrypted_links_;  // whether a step has told it
  std::string encrypted_names_;
  // The hosts that got the value in a request, until they pass it on. The step, if there is one,
  // tells what they did instead.
  std::map<HostId, LoggedStep*> dead_ends_;
  std::set<HostId> passed_on_;
};

}  // namespace piccolo::sim
