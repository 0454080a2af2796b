#include "driver/repair.hpp"

#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"
#include "piccolo/core/rare_line.hpp"

namespace piccolo::consensus {
namespace {

bool is_repaired(const ServerFiles& files, const raft::Raft& raft) {
  const raft::Index commit = raft.commit_index();
  return raft.configuration_at(commit).has_voter(raft.self()) &&
         files.durable().index >= raft.configured_at(commit);
}

}  // namespace

Task<void> watch_repair(Env& env, ServerFiles* files, const raft::Raft* raft,
                        const Settings* settings) {
  constexpr int patient_checks = 10;  // an election and a change of the members take fewer
  RareLine waiting(LogLevel::warn);
  for (int without_leader = 0; !is_repaired(*files, *raft);) {
    const Result<void> slept = co_await env.clock.sleep_for(settings->leader_timeout);
    if (!slept) co_return;
    without_leader = raft->leader() == 0 ? without_leader + 1 : 0;
    if (without_leader < patient_checks) continue;
    env.log.log(waiting.count(env.clock.now()),
                "The repair is waiting for a leader, which needs a majority without this member. "
                "Start the others. If they are lost, {} can read the directory `{}`",
                settings->terms.restore_command, ServerFiles::damaged_path);
  }
  env.probes.reached("member repaired");
  env.log.info("Repaired: this member has the data and votes again. Removing `{}`",
               ServerFiles::damaged_path);
  const Result<void> removed = co_await files->end_repair();
  if (removed || is_canceled(removed.error())) co_return;
  env.log.warn("Cannot remove `{}`: {}", ServerFiles::damaged_path, in_words(removed.error()));
}

}  // namespace piccolo::consensus
