// What happens before and around a member: listening, and starting again after damage.

#include "piccolo/consensus/detail/driver.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/core/in_words.hpp"

namespace piccolo::consensus {

Task<Result<Listener>> listen_at(Env& env, HostPort local, std::string_view who, Reach reach) {
  const auto found = co_await env.network.resolve(local.host, local.port);
  if (!found) {
    env.log.error("Cannot resolve [{}]: {}", local.host, in_words(found.error()));
    co_return failure(found.error());
  }
  if (reach == Reach::this_machine && env.network.is_exposed(found->front().address)) {
    env.log.error(
        "Refusing to listen for {} on {}: without TLS, any machine that can reach this port could "
        "read and change all data",
        who, found->front());
    co_return failure(Errc::tls_required);
  }
  Result<Listener> listener = env.network.listen(found->front());
  if (listener) {
    env.log.info("Listening for {} on {}", who, listener->local_endpoint());
  } else {
    env.log.error("Cannot listen for {} on {}: {}", who, found->front(),
                  in_words(listener.error()));
  }
  co_return listener;
}

Task<Result<void>> run_with_repairs(Env& env, bool can_repair, Duration leader_timeout,
                                    std::function<Task<Result<void>>()> run) {
  for (bool is_first = true;; is_first = false) {
    Task<Result<void>> member = run();
    Result<void> done = co_await std::move(member);
    if (done || done.error() != Errc::damaged_data || !can_repair) co_return done;
    env.probes.reached("damage found");
    env.log.warn(
        "Repairing: the files of this member are damaged, and are being moved to `{}`. It does not "
        "vote until the other members have sent the data. Check the disk",
        ServerFiles::damaged_path);
    done = co_await ServerFiles::give_up(env.storage);
    // A disk that damages everything must not keep the others busy.
    if (done && !is_first) done = co_await env.clock.sleep_for(leader_timeout);
    if (!done) co_return done;
  }
}

}  // namespace piccolo::consensus
