// Writes a scenario as a TOML file.

#include <fmt/ranges.h>

#include <algorithm>

#include "faults/rules.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/config/quantities.hpp"
#include "scenario/aim_keys.hpp"
#include "scenario/date_text.hpp"
#include "scenario/fault_keys.hpp"
#include "scenario/file_format.hpp"
#include "scenario/link_keys.hpp"
#include "scenario/toml_writer.hpp"
#include "scenario/words.hpp"

namespace piccolo::sim {
namespace {

void write_lines(TomlWriter& out, std::string_view key, const std::vector<ListedFault>& lines) {
  out.raw(fmt::format("{} = [\n", key));
  for (const ListedFault& each : lines) out.raw(fmt::format("  {},\n", toml_string(each.line)));
  out.raw("]\n");
}

// A string of several lines, without escapes if that is possible.
std::string toml_lines(const std::string& text) {
  const bool is_plain = !text.contains('\'') && printable_lines(text) == text;
  return is_plain ? "'''\n" + text + "'''" : toml_string(text);
}

void write_top(TomlWriter& out, const Scenario& scenario, std::string_view world) {
  if (!scenario.about.empty()) out.line("about", toml_string(scenario.about));
  out.line("world", toml_string(world));
  if (scenario.hosts > 0) out.line("hosts", std::to_string(scenario.hosts));
  if (scenario.date) out.line("date", format_date(*scenario.date));
  if (scenario.duration) out.line("duration", toml_string(*scenario.duration));
  if (scenario.passes > 0) out.line("passes", std::to_string(scenario.passes));
  if (scenario.same_order > 0) out.line("same_order", std::to_string(scenario.same_order));
  if (scenario.recovery_timeout)
    out.line("recovery_timeout", toml_string(*scenario.recovery_timeout));
  if (scenario.stop_timeout) out.line("stop_timeout", toml_string(*scenario.stop_timeout));
  if (scenario.file_system) {
    out.line("file_system",
             toml_string(file_system_names[static_cast<std::size_t>(*scenario.file_system)]));
  }
  out.line("heal", toml_string(heal_names[static_cast<std::size_t>(scenario.heal)]));
  if (!scenario.broken.empty()) write_lines(out, "broken", scenario.broken);
  if (scenario.layout_drawn) out.line("layout", toml_string(layout_names[1]));
  if (scenario.usual_kernels) out.line("kernels", toml_string(kernel_names[1]));
  if (scenario.saved_starts)
    out.line("starts", toml_string(start_names[*scenario.saved_starts ? 1 : 0]));
  out.line("order", toml_string(scenario.order ? ready_order_name(*scenario.order) : mixed_order));
  if (scenario.lateness == scenario.repro.has_value())  // otherwise it has its default
    out.line("lateness", scenario.lateness ? "true" : "false");
  out.line("buggify", scenario.buggify ? "true" : "false");
  std::vector<ListedFault> branches;
  branches.reserve(scenario.branches.size());
  for (const Scenario::Branch& each : scenario.branches)
    branches.push_back({{}, fmt::format("{} seed {}", format_duration(each.at), each.seed)});
  if (!branches.empty()) write_lines(out, "branches", branches);
  if (!scenario.known.empty()) {
    out.raw("known = [\n");
    for (const std::string& each : scenario.known) out.raw("  " + toml_string(each) + ",\n");
    out.raw("]\n");
  }
  out.line("iterations_max", std::to_string(scenario.events_max));
  if (!scenario.config.empty()) out.line("config", toml_lines(scenario.config));
}

void write_parameters(TomlWriter& out, const Parameters& parameters) {
  const auto is_settled = [](const Parameter& parameter) { return parameter.drawn.empty(); };
  if (std::ranges::none_of(parameters.all(), is_settled)) return;
  out.section("[parameters]");
  for (const Parameter& parameter : parameters.all()) {
    if (!is_settled(parameter)) continue;
    const std::string value = value_text(parameter);
    out.line(parameter.name, parameter.kind == Parameter::Kind::time ? toml_string(value) : value);
  }
}

std::string share(std::uint32_t ppm) { return toml_string(format_percentage(ppm) + "%"); }

std::string rate(std::uint64_t per_second) {
  return toml_string(per_second == 0 ? std::string(unlimited) : format_size(per_second) + "/s");
}

// Only writes values that differ from `base`.
void write_latency(TomlWriter& out, const LatencyModel& latency, const LatencyModel& base) {
  if (latency.base != base.base) out.line("latency", toml_string(latency.base));
  if (latency.spread != base.spread) out.line("spread", toml_string(latency.spread));
  // A spread without a shape would also change the shape.
  if (latency.shape == base.shape && latency.spread == base.spread) return;
  out.line("shape", toml_string(shape_names[static_cast<std::size_t>(latency.shape)]));
}

void write_link(TomlWriter& out, const LinkOptions& link, const LinkOptions& base) {
  write_latency(out, link.latency, base.latency);
  if (link.loss_ppm != base.loss_ppm) out.line("loss", share(link.loss_ppm));
  if (link.duplicate_ppm != base.duplicate_ppm) out.line("duplicate", share(link.duplicate_ppm));
  if (link.reorder_ppm != base.reorder_ppm) out.line("reorder", share(link.reorder_ppm));
  if (link.reorder_by != base.reorder_by) out.line("reorder_by", toml_string(link.reorder_by));
  if (link.bandwidth_bytes_per_second != base.bandwidth_bytes_per_second) {
    out.line("bandwidth", rate(link.bandwidth_bytes_per_second));
  }
  if (link.queue_bytes != base.queue_bytes) {
    out.line("queue", toml_string(format_size(link.queue_bytes)));
  }
  if (link.mtu_bytes != base.mtu_bytes) out.line("mtu", std::to_string(link.mtu_bytes));
}

bool same_both_ways(const LinkRule& there, const LinkRule& back) {
  return there.from == back.to && there.to == back.from && there.options == back.options;
}

void write_links(TomlWriter& out, const Scenario& scenario) {
  if (scenario.link) {
    out.section("[link]");
    write_link(out, *scenario.link, LinkOptions());
  }
  const LinkOptions base = scenario.link.value_or(LinkOptions());
  for (std::size_t at = 0; at < scenario.links.size(); ++at) {
    const LinkRule& rule = scenario.links[at];
    out.section("[[links]]");
    if (at + 1 < scenario.links.size() && same_both_ways(rule, scenario.links[at + 1])) {
      out.line("between", fmt::format("[{}, {}]", toml_string(rule.from), toml_string(rule.to)));
      ++at;
    } else {
      out.line("from", toml_string(rule.from));
      out.line("to", toml_string(rule.to));
    }
    write_link(out, rule.options, base);
  }
}

void write_disk(TomlWriter& out, const DiskOptions& disk) {
  out.section("[disk]");
  out.line("sync", toml_string(disk.sync));
  out.line("bandwidth", rate(disk.bytes_per_second));
  out.line("latency", toml_string(disk.call));
}

void write_hosts_max(TomlWriter& out, std::uint32_t most) {
  if (most == 0) return;
  out.line("hosts_max",
           most == FaultProfile::minority ? toml_string(minority_word) : std::to_string(most));
}

void write_aim(TomlWriter& out, const std::optional<std::uint32_t>& count_max,
               const FaultAim& aim) {
  if (count_max) out.line("max", std::to_string(*count_max));
  if (!aim.targets.empty())
    out.line("targets", toml_string(fmt::format("{}", fmt::join(aim.targets, ","))));
  if (!aim.files.empty()) out.line("files", toml_string(aim.files));
  if (!aim.probe.empty()) out.line("when", toml_string(aim.probe));
}

void write_listed(TomlWriter& out, const Scenario& scenario) {
  out.section("[faults]");
  write_hosts_max(out, scenario.profile.hosts_max);
  write_lines(out, "list", *scenario.listed);
}

void write_repro(TomlWriter& out, const Repro& repro) {
  out.section("[repro]");
  const std::string seed = std::to_string(repro.seed);
  out.line("seed", repro.seed > INT64_MAX ? toml_string(seed) : seed);
  out.line("invariant", toml_string(repro.invariant));
  if (!repro.cause.empty()) out.line("cause", toml_string(repro.cause));
  if (!repro.check.empty()) out.line("check", toml_string(repro.check));
  if (repro.faults_max > 0) out.line("faults_max", std::to_string(repro.faults_max));
  if (repro.lasts_max.count() > 0) out.line("lasts_max", toml_string(repro.lasts_max));
  if (repro.is_cut_short) out.line("cut_short", "true");
  if (repro.trace_hash) out.line("trace_hash", fmt::format("\"{:016x}\"", *repro.trace_hash));
  if (!repro.version.empty()) out.line("version", toml_string(repro.version));
  if (repro.breaks) out.line("expect", toml_string(expectation_names[1]));
  if (!repro.digests.empty()) out.section("[repro.digests]");
  for (const auto& [path, digest] : repro.digests) out.line(toml_key(path), toml_string(digest));
}

void write_profile(TomlWriter& out, FaultKind kind, const KindProfile& profile) {
  const KindProfile none;
  if (profile == none) return;
  out.section(fmt::format("[faults.{}]", fault_kind_name(kind)));
  if (profile.rate) out.line("rate", toml_string(format_rate(*profile.rate)));
  if (profile.from != none.from) out.line("from", toml_string(profile.from));
  if (profile.until != none.until) out.line("until", toml_string(profile.until));
  write_aim(out, profile.count_max, profile.aim);
  if (!profile.form.empty()) out.line("form", toml_string(profile.form));
  if (profile.longest.count() == 0) return;
  out.line("lasts", toml_string(format_duration(profile.shortest) + ".." +
                                format_duration(profile.longest)));
}

void write_drawn(TomlWriter& out, const Scenario& scenario) {
  out.section("[faults]");
  out.line("kinds", toml_string(scenario.faults.to_string()));
  out.line("swarm", scenario.profile.swarm ? "true" : "false");
  if (!scenario.profile.at_steps) out.line("at_steps", "false");
  if (scenario.profile.steady) out.line("steady", "true");
  write_hosts_max(out, scenario.profile.hosts_max);
  write_aim(out, scenario.profile.count_max, scenario.profile.aim);
  for (std::size_t index = 0; index < fault_kinds; ++index) {
    const auto kind = static_cast<FaultKind>(index);
    if (scenario.faults.has(kind) || is_always_enabled(kind))
      write_profile(out, kind, scenario.profile.of(kind));
  }
}

}  // namespace

std::string to_toml(const Scenario& scenario, std::string_view world) {
  TomlWriter out;
  write_top(out, scenario, world);
  linked_format().write(scenario, out);
  if (scenario.config.empty()) write_parameters(out, scenario.parameters);
  write_links(out, scenario);
  if (scenario.disk) write_disk(out, *scenario.disk);
  if (scenario.listed) {
    write_listed(out, scenario);
    const KindProfile& preemptions = scenario.profile.of(FaultKind::preempt);
    if (!scenario.repro || preemptions.count_max != 0U)
      write_profile(out, FaultKind::preempt, preemptions);
  } else {
    write_drawn(out, scenario);
  }
  if (scenario.repro) write_repro(out, *scenario.repro);
  return std::move(out).text();
}

}  // namespace piccolo::sim
