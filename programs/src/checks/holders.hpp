#pragma once

// `@enter` and `@leave`: one program at a time holds a name.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "judge.hpp"

namespace piccolo::programs {

class Holders {
 public:
  explicit Holders(Judge& judge) noexcept : judge_(judge) {}

  void enter(const LineOrigin& origin, const std::string& name);
  void leave(ProcessId process, const std::string& name);
  void leave_all(ProcessId process) noexcept;

 private:
  Judge& judge_;
  std::map<std::string, std::optional<LineOrigin>> holders_;  // all names that were ever entered
  std::map<std::string, std::set<ProcessId>> contenders_;     // who has entered each name
};

}  // namespace piccolo::programs
