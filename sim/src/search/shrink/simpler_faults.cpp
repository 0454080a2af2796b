#include "search/shrink/simpler_faults.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "faults/moment_text.hpp"
#include "faults/rules.hpp"
#include "faults/subjects.hpp"
#include "faults/trusted_nodes.hpp"
#include "search/shrink/rounding.hpp"

namespace piccolo::sim {
namespace {

using Faults = std::vector<Fault>;

// A partition at the same time.
Fault partition(const Fault& fault, std::uint8_t form, std::vector<std::uint32_t> subjects) {
  Fault made;
  made.kind = FaultKind::partition;
  made.form = form;
  made.at = fault.at;
  made.moment = fault.moment;
  made.lasting = fault.lasting;
  made.subjects = std::move(subjects);
  return made;
}

void add_cuts(Faults& faults, const Fault& fault, std::uint32_t a, std::uint32_t b) {
  faults.push_back(partition(fault, PartitionForm::cut, {a, b}));
  faults.push_back(partition(fault, PartitionForm::cut, {b, a}));
}

void add_isolations(Faults& faults, const Fault& fault, const std::vector<std::uint32_t>& hosts) {
  for (const std::uint32_t host : hosts) {
    faults.push_back(partition(fault, PartitionForm::isolate, {host}));
  }
}

std::vector<std::uint32_t> all_hosts(const FaultScene& scene) {
  std::vector<std::uint32_t> hosts;
  hosts.reserve(scene.hosts.size());
  for (std::uint32_t host = 0; host < scene.hosts.size(); ++host) hosts.push_back(host);
  return hosts;
}

// Partitions that cut fewer links, the smallest first.
void add_smaller_partitions(Faults& faults, const Fault& fault, const FaultScene& scene) {
  using Form = PartitionForm;
  const auto& subjects = fault.subjects;
  if (fault.form == Form::pair) return add_cuts(faults, fault, subjects[0], subjects[1]);
  // A link to a certain host would not follow the role.
  if (fault.form == Form::isolate && !is_aimed(fault)) {
    for (const std::uint32_t other : all_hosts(scene)) {
      if (other == subjects[0]) continue;
      faults.push_back(partition(fault, Form::pair, {subjects[0], other}));
    }
  }
  if (fault.form == Form::ring) add_isolations(faults, fault, all_hosts(scene));
  if (fault.form != Form::split) return;
  add_isolations(faults, fault, all_hosts(scene));
  for (std::size_t left_out = 0; left_out < subjects.size() && subjects.size() > 1; ++left_out) {
    std::vector<std::uint32_t> fewer = subjects;
    fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(left_out));
    faults.push_back(partition(fault, Form::split, std::move(fewer)));
  }
}

// Each direction alone, instead of both directions of a link.
void add_one_way(Faults& faults, const Fault& fault) {
  const FaultRules& rules = rules_of(fault.kind);
  const bool has_link_forms = rules.traced == Traced::link && fault.kind != FaultKind::filter &&
                              fault.kind != FaultKind::partition;
  if (!has_link_forms || fault.form != LinkForm::both_ways) return;
  Fault one = fault;
  one.form = LinkForm::one_way;
  faults.push_back(one);
  std::swap(one.subjects[0], one.subjects[1]);
  faults.push_back(one);
}

// One node or host instead of `all`, `anyone` or `busiest`. A role stays, because it says more than
// a name, and it also fits other seeds.
void add_single_subjects(Faults& faults, const Fault& fault, const FaultScene& scene) {
  const std::size_t nodes = names_processes(fault) ? scene.processes.size() : scene.node_hosts();
  for (std::size_t at = 0; at < fault.subjects.size(); ++at) {
    const std::uint32_t subject = fault.subjects[at];
    if (subject != all_nodes && subject != any_node && subject != busiest_node) continue;
    for (std::uint32_t role = 0; role < scene.roles.size(); ++role)
      faults.emplace_back(fault).subjects[at] = first_role + role;
    for (std::uint32_t node = 0; node < nodes; ++node)
      faults.emplace_back(fault).subjects[at] = node;
  }
}

// Those that a power loss ends.
std::vector<std::uint32_t> processes_on(std::uint32_t host, const FaultScene& scene) {
  if (!is_id(host)) return {host};
  std::vector<std::uint32_t> processes;
  for (std::uint32_t process = 0; process < scene.processes.size(); ++process) {
    if (scene.host_of[process] == host) processes.push_back(process);
  }
  return processes;
}

// Without one of its conditions, or with a rounder one.
void add_simpler_selectors(Faults& faults, const Fault& fault) {
  const PacketSelector& packets = fault.packets;
  if (packets.protocol) faults.emplace_back(fault).packets.protocol.reset();
  if (packets.family) faults.emplace_back(fault).packets.family.reset();
  if (packets.port != 0) faults.emplace_back(fault).packets.port = 0;
  if (packets.above_bytes != 0) faults.emplace_back(fault).packets.above_bytes = 0;
  if (packets.below_bytes != 0) faults.emplace_back(fault).packets.below_bytes = 0;
  constexpr std::uint64_t ports_tried = 5;
  for (std::uint64_t pick = 0; pick < std::min(fault.pick, ports_tried); ++pick)
    faults.emplace_back(fault).pick = pick;
  if (packets.idle.count() == 0) return;
  faults.emplace_back(fault).packets.idle = Duration(0);
  for (const Duration less : simpler_times(packets.idle)) {
    if (less.count() > 0) faults.emplace_back(fault).packets.idle = less;
  }
}

// A cut of the whole link, a simpler answer, one direction or one end.
void add_simpler_filters(Faults& faults, const Fault& fault) {
  const int is_twofold = fault.form % 2;
  if (fault.form < FilterForm::reset_now) {
    const std::uint8_t cut = is_twofold != 0 ? PartitionForm::pair : PartitionForm::cut;
    faults.push_back(partition(fault, cut, fault.subjects));
    for (int form = is_twofold; form < fault.form; form += 2)
      faults.emplace_back(fault).form = static_cast<std::uint8_t>(form);
  }
  if (is_twofold == 0) return;
  Fault one = fault;
  --one.form;
  faults.push_back(one);
  std::swap(one.subjects[0], one.subjects[1]);
  faults.push_back(one);
}

// Simpler kinds of faults with a similar effect; the total loss of a link instead of a partial one.
void add_simpler_kinds(Faults& faults, const Fault& fault, const FaultScene& scene) {
  if (fault.kind == FaultKind::partition) add_smaller_partitions(faults, fault, scene);
  if (fault.kind == FaultKind::swizzle) add_isolations(faults, fault, fault.subjects);
  if ((fault.kind == FaultKind::loss || fault.kind == FaultKind::throttle) &&
      !is_of_all_links(fault)) {
    const bool both = fault.form == LinkForm::both_ways;
    const std::uint8_t form = both ? PartitionForm::pair : PartitionForm::cut;
    faults.push_back(partition(fault, form, fault.subjects));
  }
  if (fault.kind == FaultKind::power_loss) {
    for (const std::uint32_t process : processes_on(fault.subjects[0], scene)) {
      Fault crash;
      crash.kind = FaultKind::crash;
      crash.at = fault.at;
      crash.moment = fault.moment;
      crash.lasting = fault.lasting;
      crash.subjects = {process};
      faults.push_back(std::move(crash));
    }
  }
  if (fault.kind == FaultKind::power_loss && PowerLossForm::tears(fault.form)) {
    const bool undoes_any = fault.form == PowerLossForm::tearing_any;
    faults.emplace_back(fault).form =
        undoes_any ? PowerLossForm::undoing_any : PowerLossForm::undoing_some;
  }
  if (fault.kind == FaultKind::upgrade) {  // perhaps any restart does it
    faults.emplace_back(fault).kind = FaultKind::crash;
    faults.emplace_back(fault).kind = FaultKind::stop;
  }
  if (fault.kind == FaultKind::new_address && !is_orderly_move(fault))
    faults.emplace_back(fault).kind = FaultKind::power_loss;
  if (fault.kind == FaultKind::suspend) {
    add_isolations(faults, fault, fault.subjects);
    for (const std::uint32_t process : processes_on(fault.subjects[0], scene)) {
      faults.emplace_back(fault).kind = FaultKind::pause;
      faults.back().subjects = {process};
    }
  }
  if (fault.kind == FaultKind::pause && fault.form == PauseForm::of_thread) {
    faults.emplace_back(fault).form = PauseForm::of_process;
    faults.back().amount = 0;
  }
  if (fault.kind == FaultKind::full_disk && fault.form != 0) {
    faults.emplace_back(fault).form = 0;
    faults.back().pick = 0;
  }
  if (fault.kind == FaultKind::filter) add_simpler_filters(faults, fault);
  if (has_value(fault, "{selector}")) add_simpler_selectors(faults, fault);
  add_one_way(faults, fault);
}

// At a fixed time, directly at the step, at its first occurrence, at a step of its own target, or
// at a named operation on files.
void add_simpler_moments(Faults& faults, const Fault& fault) {
  if (!fault.moment || hits_stream_of_step(fault)) return;
  const auto add = [&](const std::optional<Moment>& moment) {
    faults.push_back(fault);
    faults.back().moment = moment;
  };
  add(std::nullopt);
  Moment simpler = *fault.moment;
  if (fault.moment->after.count() > 0) {
    simpler.after = Duration(0);
    add(simpler);
  }
  if (fault.moment->nth > 1) {
    simpler = *fault.moment;
    simpler.nth = 1;
    add(simpler);
  }
  if (!fault.moment->of.empty()) {
    simpler = *fault.moment;
    simpler.of.clear();
    add(simpler);
  }
  if (!fault.moment->name.empty() || fault.moment->is_probe) return;
  simpler = *fault.moment;
  for (const std::string_view name : {"sync", "append", "write_at", "rename", "sync_folder"}) {
    simpler.name = name;
    add(simpler);
  }
}

void add_rounder_amounts(Faults& faults, const Fault& fault) {
  const auto add = [&](std::int64_t amount) {
    faults.push_back(fault);
    faults.back().amount = amount;
  };
  const bool share = has_value(fault, "{percent}");
  constexpr std::int64_t always = 1'000'000;
  if (share && fault.amount != always) add(always);
  if (fault.kind == FaultKind::preempt && fault.amount > 1) add(1);
  const bool counts = has_value(fault, "{rate}") || has_value(fault, "{ppm}");
  if (!share && !counts) return;
  for (const std::int64_t amount : rounder_than(fault.amount)) {
    if (!share || amount <= always) add(amount);
  }
}

void add_rounder_picks(Faults& faults, const Fault& fault) {
  constexpr std::uint64_t tried = 8;
  if (!has_value(fault, "{pick}") || fault.kind == FaultKind::preempt) return;
  for (std::uint64_t pick = 0; pick < std::min(fault.pick, tried); ++pick) {
    faults.push_back(fault);
    faults.back().pick = pick;
  }
}

void add_rounder_times(Faults& faults, const Fault& fault) {
  const auto add = [&](Duration Fault::* time, Duration value) {
    faults.push_back(fault);
    faults.back().*time = value;
  };
  if (has_value(fault, "{for}")) {
    // A node that has no time to stop is killed, which can fail for another reason.
    const Duration least =
        fault.kind == FaultKind::recreate ? std::chrono::seconds(1) : Duration(1);
    for (const Duration shorter : simpler_times(fault.lasting)) {
      if (shorter >= least) add(&Fault::lasting, shorter);
    }
  }
  if (fault.by.count() > 0) {
    for (const Duration less : simpler_times(fault.by)) {
      if (less.count() > 0) add(&Fault::by, less);
    }
  }
  if (fault.by.count() < 0) {
    for (const Duration less : simpler_times(-fault.by)) {
      if (less.count() > 0) add(&Fault::by, -less);
    }
  }
  for (const Duration earlier : simpler_times(fault.at)) add(&Fault::at, earlier);
}

}  // namespace

std::vector<Fault> simpler_than(const Fault& fault, const FaultScene& scene) {
  Faults faults;
  add_single_subjects(faults, fault, scene);
  add_simpler_kinds(faults, fault, scene);
  add_simpler_moments(faults, fault);
  add_rounder_amounts(faults, fault);
  add_rounder_picks(faults, fault);
  add_rounder_times(faults, fault);
  std::erase_if(faults, [&](const Fault& each) {
    return !complaint_about(each, scene).empty() ||
           (stops_not_durable(each, scene) && !stops_not_durable(fault, scene));
  });
  return faults;
}

std::vector<Fault> single_refusals(const Fault& fault, const FaultScene& scene) {
  constexpr std::int64_t tried = 12;  // of each host
  Faults faults;
  if (fault.kind != FaultKind::refuse || fault.form != RefuseForm::all) return faults;
  for (std::int64_t nth = 1; nth <= tried; ++nth) {
    for (const std::uint32_t from : all_hosts(scene)) {
      if (from == fault.subjects[0]) continue;
      Fault one;
      one.kind = FaultKind::refuse;
      one.form = RefuseForm::one;
      one.subjects = {from, fault.subjects[0]};
      one.amount = nth;
      faults.push_back(std::move(one));
    }
  }
  return faults;
}

std::vector<Fault> smaller_losses(const Fault& fault, const std::vector<std::string>& files) {
  using Form = PowerLossForm;
  if (fault.kind != FaultKind::power_loss || fault.form == Form::undoing_nothing) return {};
  Faults faults;
  const auto add = [&](std::uint8_t form, const std::string& pattern) {
    Fault& smaller = faults.emplace_back(fault);
    smaller.form = form;
    smaller.pick = 0;
    smaller.files = pattern;
  };
  add(Form::undoing_nothing, "");
  if (fault.form != Form::undoing_all && fault.form != Form::undoing_pages) {
    add(Form::undoing_all, fault.files);
    add(Form::undoing_pages, fault.files);
    if (fault.form != Form::undoing_contents) add(Form::undoing_contents, fault.files);
  }
  if (has_value(fault, "{undo}")) {  // from an earlier release
    add(Form::tears(fault.form) ? Form::tearing_any : Form::undoing_any, fault.files);
  } else if (fault.files.empty()) {
    for (const std::string& pattern : files) add(fault.form, pattern);
  }
  return faults;
}

std::vector<Fault> at_events(const Fault& fault, const FaultScene& scene,
                             const std::vector<std::string>& moments) {
  constexpr std::uint64_t nth_max = 5;  // a higher count changes too easily
  Faults faults;
  const bool is_named = fault.moment && (fault.moment->is_probe || !fault.moment->name.empty());
  if (is_named || fault.kind == FaultKind::preempt) return faults;
  const auto add = [&](const Moment& moment) {
    Fault named = fault;
    named.at = Duration(0);
    named.moment = moment;
    if (complaint_about(named, scene).empty() && std::ranges::count(faults, named) == 0)
      faults.push_back(std::move(named));
  };
  const std::string prefix = format_duration(fault.at) + "=";
  for (const std::string& each : moments) {
    if (!each.starts_with(prefix)) continue;
    const std::string line = "fault " + each.substr(prefix.size());
    std::string_view rest = line;
    std::optional<Moment> seen = take_moment(rest).value_or(std::nullopt);
    if (!seen) continue;
    if (!fault.subjects.empty() && subject_name(fault.subjects.front(), fault, scene) == seen->of)
      seen->of.clear();
    const std::vector<std::int64_t> delays = rounder_than(seen->after.count());
    if (!delays.empty()) seen->after = Duration(delays.front());
    add({seen->name, seen->is_probe, 1, Duration(0), seen->of});
    add({seen->name, seen->is_probe, 1, seen->after, seen->of});
    if (seen->nth <= nth_max) add(*seen);
  }
  return faults;
}

std::vector<Fault> at_named_probes(const Fault& fault, const std::vector<std::string>& probes) {
  Faults faults;
  if (!lies_in_wait(fault) || !fault.moment->is_probe) return faults;
  for (const std::string& probe : probes) faults.emplace_back(fault).moment->name = probe;
  return faults;
}

}  // namespace piccolo::sim
