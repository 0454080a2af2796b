// A program of commit 61efcb3. `world check CONFIG` uses the names that are deprecated by now.
// Any other command line is that of a world with two bugs.

#include <algorithm>
#include <fstream>
#include <sstream>

#include "../check.hpp"
#include "all_headers.hpp"

namespace {

using namespace piccolo;
using namespace std::chrono_literals;
using test::Checks;

struct State {
  int starts = 0;
  bool unlucky = false;
};

// It cannot start a second time, and it fails by chance in one of four runs.
Task<void> node(Env& env, State& state) {
  ++state.starts;
  env.probes.sometimes("started");
  auto slept = co_await env.clock.sleep_for(500ms);
  env.log.info("drawing");
  const bool unlucky = env.random.stream("luck").chance(1, 4);
  slept = co_await env.clock.sleep_for(400ms);
  state.unlucky = slept && unlucky;
  slept = co_await env.clock.sleep_for(1h);
}

void build(sim::Simulation& sim) {
  auto& state = sim.keep<State>();
  sim.add_node(sim.add_host("n1"), "n1", [&state](Env& env) { return node(env, state); });
  sim.never("a second start", [&state] { return state.starts > 1; });
  if (sim.parameters().count("chance") == 1)
    sim.never("bad luck", [&state] { return state.unlucky; });
  sim.at_heal([&sim] {
    if (sim.is_told()) sim.note("somebody listens");
  });
}

sim::WorldDescription fragile() {
  sim::WorldDescription world;
  world.name = "fragile";
  world.parameters = {sim::Parameter::count("chance", "1: fails by chance", 0, 0, 1)};
  world.duration = 2s;
  world.build = &build;
  return world;
}

sim::Scenario with_fault(const sim::WorldDescription& world, const std::string& line) {
  sim::Scenario scenario(world);
  scenario.duration = 2s;
  scenario.listed = {ListedFault{"here", line}};
  return scenario;
}

struct Hook final : RunnableHook, FiberOwner {
  void became_runnable(Executor&) noexcept override { ++runnable; }
  void fiber_finished(Fiber&) noexcept override { ++finished; }
  virtual ~Hook() = default;
  int runnable = 0;
  int finished = 0;
};

Task<void> nothing() { co_return; }

void runtime(Checks& check) {
  Hook hook;
  Executor executor(ReadyOrder::fifo, 1, &hook);
  Fiber fiber(executor, hook, nothing().release().promise(), 1);
  executor.post(fiber);
  executor.stay_in_line();
  while (executor.run_one()) continue;
  check(hook.runnable == 1 && hook.finished == 1, "RunnableHook, Fiber");
  check(Executor::patience == 10'000, "Executor::patience");
  PriorityChanges changes(1, 3);
  int struck = 0;
  for (int decision = 0; decision <= 1 << 16; ++decision) {
    changes.decide();
    while (changes.strike()) ++struck;
  }
  check(struck == 3, "PriorityChanges");
}

void link_model(Checks& check) {
  LinkModel link{LinkOptions()};
  Draws draws = Random(1).stream("link");
  const auto send = [&] { return link.send(TimePoint(), 100, TimePoint(), draws); };
  link.cut();
  link.mend();
  link.add_delay(1s);
  check(send().arrivals[0] == TimePoint(1s + 100us), "add_delay");
  link.remove_delay(1s);
  link.add_loss(ppm_always);
  check(send().copies == 0, "add_loss");
  link.remove_loss(ppm_always);
  link.add_duplication(ppm_always);
  check(send().copies == 2, "add_duplication");
  link.remove_duplication(ppm_always);
  link.add_reordering(ppm_always, 1s);
  check(send().reordered, "add_reordering");
  link.remove_reordering(ppm_always, 1s);
  check(link.is_plain(), "mend, remove_*");
}

void configuration(Checks& check, const char* path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  const NodeConfig config = parse_config(text.str(), path);
  const auto& [hosts, bind_host, bind_port] = config.discovery;
  check(hosts.size() == 2 && hosts[1].host == "n2" && bind_host == "0.0.0.0" && bind_port == 7001,
        "[discovery]");
  const TimingConfig& timing = config.timing;
  check(timing.retry == 1s && timing.retry_max == 3s && timing.retry_jitter_percent == 0 &&
            timing.hold == 4s && timing.connect_timeout == 6s && timing.reply_timeout == 7s &&
            timing.idle_timeout == 8s,
        "[timing]");
  const LimitsConfig& limits = config.limits;
  check(limits.message_bytes == 9 && limits.messages == 10 && limits.buffer_bytes == 1100 &&
            limits.connections_max == 12,
        "[limits]");
  check(Backoff(timing, Random(1).stream("backoff")).next() == 1s, "Backoff");
  check(parse_toml(text.str())->find("limits")->is_section(), "parse_toml");
  check(printable("a\n") == "a\\n" && edit_distance("ab", "b") == 1, "printable, edit_distance");
  check(sim::one_line("a\n") == "a\\n" && sim::parse_number("7", 1, 9) == 7U,
        "one_line, parse_number");
  check(sim::exit_held == 0 && sim::exit_broke == 1 && sim::exit_toothless == 6, "exit codes");
}

void scheduled_faults(Checks& check) {
  World world(1, WorldOptions());
  State state;
  world.start(world.add_process(world.add_host("n1"), "n1",
                                [&state](Env& env) { return node(env, state); }));
  const FaultScene scene = FaultScene::of(world, 9s);
  const std::array lines{ListedFault{"", "1s kill n1, restart in 1s"},
                         ListedFault{"", "3s kill n1, restart in 1s"},
                         ListedFault{"", "5s name n1 is answered 2s late for 1s"}};
  const FaultPlan plan = *parse_fault_plan(lines, scene);
  const auto called_off = std::make_shared<bool>(false);
  std::string notes;
  schedule(
      world, plan, scene, [&notes](std::string_view text) { notes += std::string(text) + ";"; },
      called_off);
  world.run_until(TimePoint(1500ms));
  check(!world.running(0), "schedule injects");
  *called_off = true;
  world.run_until(TimePoint(9s));
  check(world.running(0) && state.starts == 2, "schedule heals, and can be called off");
  check(notes == "kill n1, restart in 1s;over: kill n1, restart in 1s;", "notes of schedule");
  check(aftermath(plan) == 2s, "aftermath");
  const HostId other = world.add_host("n2");
  world.start(world.add_process(other, "n2", [&state](Env& env) { return node(env, state); }));
  sim::ClusterInvariants invariants(world, 4);
  invariants.healed({0, 1});
  check(invariants.tell_unconnected().contains("n2"), "tell_unconnected");
}

struct Notes final : RunObserver {
  LogLevel level() const noexcept override { return LogLevel::info; }
  void planned(const FaultPlan& plan, const FaultScene&) override { faults = plan.size(); }
  void note(std::string_view text) override { notes += std::string(text) + ";"; }
  void reached(ProcessId, std::string_view name) override { notes += std::string(name) + ";"; }
  std::size_t faults = 0;
  std::string notes;
};

// Narrates the lines of faults only.
struct FaultLines final : sim::StoryLines {
  FaultLines() : sim::StoryLines(LogLevel::info) {}
  void line(sim::RecordedLine recorded) override {
    hidden += narration.is_told(world(), recorded) ? 0 : 1;
    narration.tell(world(), recorded);
  }
  std::string text;
  int hidden = 0;
  sim::Narration narration{[this](std::string_view printed) { text += printed; },
                           sim::NarrationOptions{.detail = sim::StoryDetail::faults}};
};

void observers(Checks& check) {
  const sim::WorldDescription world = fragile();
  const sim::Scenario scenario = with_fault(world, "1s pause n1 for 1ms");
  Notes notes;
  check(!sim::run_world(world, scenario, 1, &notes).violation && notes.faults == 1, "planned");
  for (const char* note :
       {"started;", "fault: pause n1 for 1ms;", "fault: over: pause", "somebody listens;"})
    check(notes.notes.contains(note), std::string("RunObserver receives ") + note);
  FaultLines lines;
  sim::run_world(world, scenario, 1, &lines);
  check(
      lines.text.contains("fault: pause n1") && !lines.text.contains("drawing") && lines.hidden > 0,
      "StoryLines, Narration");
  std::string text;
  Narrator narrator([&text](std::string_view line) { text += line; }, LogLevel::info);
  sim::run_world(world, scenario, 1, &narrator);
  check(text.contains("drawing"), "Narrator");
}

void recordings(Checks& check) {
  const sim::WorldDescription world = sim::cluster_world();
  const sim::Recording recording =
      sim::record_world(world, with_fault(world, "1s pause n1 for 1ms"), 1);
  check(!recording.result.violation && recording.faults.size() == 1, "cluster_world, record_world");
  check(sim::packet_text(recording.packets.at(0).view).starts_with("SYN"), "packet_text");
  std::stringstream file;
  sim::write_jsonl(recording, [&file](std::string_view bytes) { file << bytes; });
  const auto again = sim::read_jsonl(file, "file");
  check(again && again->events.size() == recording.events.size(), "write_jsonl, read_jsonl");
  check(!sim::page_lacks().empty() || sim::run_page(recording).contains("<html"), "run_page");
  check(!sim::describe(sim::draw_link(Random(1))).empty(), "draw_link");
}

void campaigns(Checks& check) {
  const sim::WorldDescription world = fragile();
  const sim::Scenario scenario = with_fault(world, "1s kill n1, restart in 1ms");
  sim::CampaignOptions options;
  options.seeds = {1, 3};
  options.isolate = true;
  const sim::CampaignResult result = sim::run_campaign(world, scenario, options);
  check(options.isolate && result.failed == 3 && result.end != sim::CampaignEnd::hang &&
            !result.threads_left,
        "run_campaign");
  const auto shrunk = sim::shrink(world, scenario, 1);
  check(shrunk && shrunk->after.faults == 1 && shrunk->violation.invariant == "a second start",
        "shrink");
  sim::DecisionOptions few;
  few.points = few.continuations = 2;
  check(sim::find_decision(world, scenario, 1, few).points.back().broke == 2, "find_decision");
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3 || std::string_view(argv[1]) != "check") return sim::run(argc, argv, fragile());
  Checks check;
  runtime(check);
  link_model(check);
  configuration(check, argv[2]);
  scheduled_faults(check);
  observers(check);
  recordings(check);
  campaigns(check);
  return check.finish();
}
