#pragma once

// `@enter` and `@leave`: one program at a time holds a name.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "check.hpp"

namespace piccolo::programs {

class Holders final : public Check {
 public:
  explicit Holders(Judge& judge) noexcept : judge_(judge) {}

  void enter(const LineOrigin& origin, CheckFields fields);
  void leave(const LineOrigin& origin, CheckFields fields);

  // SIGTERM can end the process that holds a lock, or make it release the lock without a word.
  void asked_to_stop(ProcessId process) override { leave_all(process); }
  void program_ended(ProcessId process) override { leave_all(process); }

 private:
  void hold(const LineOrigin& origin, const std::string& name);
  void leave_all(ProcessId process) noexcept;

  Judge& judge_;
  std::map<std::string, std::optional<LineOrigin>> holders_;  // all names that were ever entered
  std::map<std::string, std::set<ProcessId>> contenders_;     // who has entered each name
  bool is_contended_ = false;
  bool has_left_ = false;
  bool has_lasted_ = false;  // some hold took any time
};

}  // namespace piccolo::programs
