#include "piccolo/net_sim/program_events.hpp"

#include "process_instance.hpp"

namespace piccolo::program_events {
namespace {

template <class... Values>
void notify(Env& env, void (Observer::*event)(ProcessId, Values...), Values... values) {
  ProcessInstance& instance = static_cast<SimNetwork&>(env.network).holder();
  instance.world.observe(
      [&](Observer& observer) { (observer.*event)(instance.process.id, values...); });
}

}  // namespace

void started(Env& env) { notify(env, &Observer::program_started); }
void loaded(Env& env, std::string_view path) { notify(env, &Observer::program_loaded, path); }
void printed(Env& env, std::string_view line) { notify(env, &Observer::program_printed, line); }
void exited(Env& env, int code) { notify(env, &Observer::program_exited, code); }

}  // namespace piccolo::program_events
