#include "process/failed_assertion.hpp"

#include <utility>

#include "machine/debug_hooks.hpp"
#include "piccolo/net_sim/rule_failed.hpp"
#include "process/process.hpp"

namespace piccolo::posix {

void fail_as_assertion(const Process& process, const Thread& thread, const std::string& text,
                       std::string cause) {
  note_failure(process, thread.cpu, "an assertion failed");
  throw RuleFailed(piccolo::detail::FailureOrigin::assertion, "assertion", text, std::move(cause));
}

}  // namespace piccolo::posix
