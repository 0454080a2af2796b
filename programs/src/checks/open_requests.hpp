#pragma once

// `@begin` and `@end`: each request that is open when the faults end must end during the recovery,
// unless its program does, other than by a timeout. Later requests are not awaited, because a
// client in a loop always has one open.

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "check.hpp"

namespace piccolo::programs {

class OpenRequests final : public Check {
 public:
  explicit OpenRequests(Judge& judge) noexcept : judge_(judge) {}

  void begin(const LineOrigin& origin, CheckFields fields);
  void end(const LineOrigin& origin, CheckFields fields);
  // Its requests end with it.
  void program_ended(ProcessId process) override;
  // Call it after that, if a timeout has ended the program. Fails the run if a request was open,
  // unless it is excused for the time since its beginning.
  void report_hang(ProcessId process, const std::function<bool(TimePoint)>& is_excused) const;
  // Call it after `program_ended`, if the program has exited with 0. If a request was open, this
  // fails the run, or warns. `can_forbid`: the section can have `may_exit = false`.
  void report_abandoned(ProcessId process, const std::string& section, bool is_failure,
                        bool can_forbid);
  // Whether the recovery must wait for a request.
  bool is_waiting() const noexcept { return awaited_ > 0; }
  bool has_open(ProcessId process) const {
    return open_.contains(process) && !open_.at(process).empty();
  }
  // `action` is called when the last awaited request ends during the recovery.
  void when_all_ended(std::function<void()> action) { when_all_ended_ = std::move(action); }

 private:
  using Key = std::pair<std::string, std::string>;  // NAME and ID
  using Request = std::pair<const Key, LineOrigin>;

  void await_in_recovery();
  void remove(const LineOrigin& begun);
  void report_open() const;
  void report(const Request& request, std::string_view until, std::uint64_t count) const;

  Judge& judge_;
  std::map<ProcessId, std::map<Key, LineOrigin>> open_;
  std::map<Key, LineOrigin> dropped_;       // by the last program that has ended
  std::map<std::string, bool> has_ended_;   // by NAME: whether some request has
  std::map<std::string, bool> has_lasted_;  // and whether one of these took any time
  std::set<std::string> abandoned_;         // the patterns of their warnings
  std::uint64_t awaited_ = 0;
  std::function<void()> when_all_ended_;
};

}  // namespace piccolo::programs
