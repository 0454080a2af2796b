#include "scripts/run_once.hpp"

#include <memory>

#include "scripts/interpreter.hpp"

namespace piccolo::store::lua {
namespace {

// While it exists, changes are recorded. Then they are undone, unless they are committed.
class Trial {
 public:
  Trial(const Call& call, Effects& into, bool ignores_quota)
      : call_(call),
        outer_(call.executor.record_into(&into)),
        began_full_(call.executor.set_began_full(false)) {
    const bool has_room =
        !call.content.exceeds_quota(call.executor.script_host().limits.write_bytes);
    call.executor.set_began_full(!has_room || (began_full_ && !ignores_quota));
    call.content.set_savepoint(Content::Purpose::script);
  }
  ~Trial() {
    if (!is_committed_) call_.content.roll_back();
    call_.executor.set_began_full(began_full_);
    call_.executor.record_into(outer_);
  }
  Trial(const Trial&) = delete;
  Trial& operator=(const Trial&) = delete;

  // The data is now what the other members will make of the effects, which take only their work.
  void commit(const Effects& effects) {
    if (outer_ != nullptr) outer_->writes += effects.writes;
    is_committed_ = true;
    call_.content.commit();
    call_.content.set_work(work_before_ + effects.work + effects.writes.size());
  }

 private:
  const Call& call_;
  Effects* const outer_;
  const bool began_full_;
  const std::uint64_t work_before_ = call_.content.work();
  bool is_committed_ = false;
};

}  // namespace

std::uint64_t run_once(Job& job, bool ignores_quota) {
  const Call& call = job.call;
  ScriptHost& host = call.executor.script_host();
  if (!host.interpreter) host.interpreter = std::make_shared<Interpreter>(host);
  const std::size_t begin = call.replies.bytes().size();
  Effects effects;
  bool has_effect = false;
  {
    Trial trial(call, effects, ignores_quota);
    has_effect = host.interpreter->perform(job, effects);
    if (has_effect) trial.commit(effects);
  }
  Executor::ScriptTotals& totals = call.executor.script_totals();
  totals.reply_bytes += call.replies.bytes().size() - begin;
  if (!has_effect) call.executor.met_limit();
  if (has_effect) {
    totals.write_bytes += effects.writes.size();
    totals.write_work += effects.work;
  }
  host.keep_running(effects.work / 16);  // many short scripts must pause too
  return host.interpreter->run.steps;
}

bool has_spent_entry(Executor& executor) noexcept {
  const Executor::ScriptTotals& totals = executor.script_totals();
  const ScriptHost& host = executor.script_host();
  return totals.steps >= host.limits.steps || host.running_time() >= host.limits.time ||
         totals.write_bytes >= host.limits.write_bytes ||
         totals.write_work >= host.limits.write_work ||
         totals.reply_bytes >= host.limits.memory_bytes;
}

}  // namespace piccolo::store::lua
