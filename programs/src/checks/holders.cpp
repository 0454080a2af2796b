#include "holders.hpp"

#include <fmt/format.h>

#include <utility>

#include "piccolo/config/printable.hpp"

namespace piccolo::programs {

void Holders::enter(const LineOrigin& origin, CheckFields fields) {
  if (holders_.empty()) {
    judge_.simulation.expect_in_some_run(
        judge_.clients == 1 ? "there is only one client, so `@enter` cannot fail; set `count = 2`"
                            : "`@enter` cannot fail: no NAME was entered by two clients; let them "
                              "compete for a lock, and print the same NAME for it",
        [this] { return is_contended_; });
  }
  hold(origin, fields[0]);
  if (origin.is_stopping) leave_all(origin.process);
}

// If a program enters twice, the process that entered first may have died. So that is no failure,
// and the first `@leave` ends its hold.
void Holders::hold(const LineOrigin& origin, const std::string& name) {
  judge_.count_name(name);
  const std::optional<LineOrigin> before = std::exchange(holders_[name], origin);
  std::set<ProcessId>& contenders = contenders_[name];
  contenders.insert(origin.process);
  is_contended_ |= contenders.size() > 1;
  judge_.evaluated("@enter " + name, origin, contenders.size() > 1);
  if (!before) return;
  const std::string& who = judge_.who(origin.process);
  if (before->process == origin.process) {
    return judge_.simulation.warn(
        fmt::format("{} printed `@enter {}` twice without `@leave`; only two different clients "
                    "fail this check, so print `@leave` before each release",
                    who, one_line(name)));
  }
  judge_.fail_conflict(name,
                       fmt::format("{} entered, but {} had entered {} and has not left", who,
                                   judge_.who(before->process), Judge::when(*before)) +
                           judge_.caveat(),
                       *before, origin);
}

void Holders::leave(const LineOrigin& origin, CheckFields fields) {
  const ProcessId process = origin.process;
  const std::string& name = fields[0];
  judge_.count_name(name);
  const auto found = holders_.find(name);
  if (found == holders_.end()) {
    return judge_.simulation.warn(
        fmt::format("{0} printed `@leave {1}` before any `@enter {1}`; use the same NAME in both",
                    judge_.who(process), one_line(name)));
  }
  if (!found->second || found->second->process != process) return;
  has_lasted_ |= origin.at > found->second->at;
  found->second.reset();
  if (std::exchange(has_left_, true)) return;
  judge_.simulation.expect_in_some_run(
      "`@enter` cannot fail: each `@leave` came at the same instant; work or sleep between the two "
      "lines",
      [this] { return has_lasted_; });
}

void Holders::leave_all(ProcessId process) noexcept {
  for (auto& [name, holder] : holders_) {
    if (holder && holder->process == process) holder.reset();
  }
}

}  // namespace piccolo::programs
