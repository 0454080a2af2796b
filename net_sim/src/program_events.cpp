#include "piccolo/net_sim/program_events.hpp"

#include <span>

#include "piccolo/net_sim/detail/kernel_events.hpp"
#include "process_instance.hpp"

namespace piccolo::program_events {
namespace {

template <class... Values>
void notify(Env& env, void (Observer::*event)(ProcessId, Values...), Values... values) {
  ProcessInstance& instance = static_cast<SimNetwork&>(env.network).holder();
  instance.world.observe(
      [&](Observer& observer) { (observer.*event)(instance.process.id, values...); });
}

std::uint64_t hash_without(std::string_view line, std::string_view directory) noexcept {
  std::uint64_t hash = 0;
  for (;;) {
    // The root directory is part of every path.
    const std::size_t at = directory.size() > 1 ? line.find(directory) : std::string_view::npos;
    const std::string_view before = line.substr(0, at);
    hash = mix(hash, hash_bytes(std::as_bytes(std::span(before))));
    if (at == std::string_view::npos) return hash;
    line.remove_prefix(at + directory.size());
  }
}

}  // namespace

std::string_view node_name(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder().process.name;
}

void started(Env& env) {
  ProcessInstance& instance = static_cast<SimNetwork&>(env.network).holder();
  instance.is_cxx = false;
  instance.lateness.turn_off();
  instance.world.code.is_running = 0;
  notify(env, &Observer::program_started);
}

void loaded(Env& env, std::string_view path) { notify(env, &Observer::program_loaded, path); }
void refused(Env& env, std::string_view call) { notify(env, &Observer::program_refused, call); }
void called(Env& env, std::string_view line) { notify(env, &Observer::program_called, line); }
void probed(Env& env, std::string_view call) { notify(env, &Observer::program_probed, call); }

void exited(Env& env, int code) {
  notify(env, &Observer::program_exited, code);
  ProcessInstance& instance = static_cast<SimNetwork&>(env.network).holder();
  if (instance.process.is_stateless) instance.world.reset_stateless_after_exit(instance.process);
}

void hit_limit(Env& env, std::string_view what) {
  if (static_cast<SimNetwork&>(env.network).holder().world.programs_ended) return;
  env.log.warn("{}", what);
  notify(env, &Observer::program_hit_limit, what);
}

ProcessId process_of(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder().process.id;
}

void buffered(Env& env, std::string_view lines, bool is_lost) {
  if (static_cast<SimNetwork&>(env.network).holder().world.programs_ended) return;
  notify(env, &Observer::program_buffered, lines, is_lost);
}

void printed(Env& env, std::string_view line, std::string_view directory) {
  ProcessInstance& instance = static_cast<SimNetwork&>(env.network).holder();
  if (instance.world.programs_ended) return;
  instance.world.record(EventKind::printed, instance.process.id, 0, 0,
                        hash_without(line, directory));
  notify(env, &Observer::program_printed, line);
}

bool is_crash_tolerated(Env& env, std::string_view what) {
  ProcessInstance& instance = static_cast<SimNetwork&>(env.network).holder();
  bool is_tolerated = false;
  instance.world.observe([&](Observer& observer) {
    is_tolerated = is_tolerated || observer.tolerates_crash(instance.process.id, what);
  });
  return is_tolerated;
}

void wrote(Env& env, const ProgramLine& line) {
  if (static_cast<SimNetwork&>(env.network).holder().world.programs_ended) return;
  notify<const ProgramLine&>(env, &Observer::program_wrote, line);
}

bool traces_calls(Env& env) {
  bool is_wanted = false;
  static_cast<SimNetwork&>(env.network).holder().world.observe([&](const Observer& observer) {
    is_wanted = is_wanted || observer.traces_calls();
  });
  return is_wanted;
}

}  // namespace piccolo::program_events
