#include "findings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "piccolo/config/printable.hpp"
#include "piccolo/config/suggest.hpp"
#include "piccolo/sim/usage.hpp"
#include "scenario/toml_writer.hpp"

namespace piccolo::compose {
namespace {

enum class Treatment : std::uint8_t {
  read,     // by the code for that key, which may still refuse some values
  group,    // a mapping with keys of its own in this table
  ignored,  // it cannot change what a service does in the simulation
  refused,
};

struct KeyRow {
  std::string_view group;
  Treatment treatment;
  std::string_view names;
  std::string_view why = {};  // they are refused
};

constexpr auto key_rows = std::to_array<KeyRow>({
    {"", Treatment::read,
     "build command configs container_name depends_on entrypoint env_file environment extends "
     "hostname image init links mem_limit network_mode networks pids_limit platform profiles "
     "restart scale secrets stop_grace_period stop_signal tmpfs user volumes volumes_from "
     "working_dir"},
    {"", Treatment::group, "deploy healthcheck"},
    {"", Treatment::ignored,
     "annotations attach blkio_config cgroup_parent cpu_count cpu_percent cpu_period cpu_quota "
     "cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset develop expose isolation label_file "
     "labels logging mac_address mem_reservation mem_swappiness memswap_limit oom_score_adj ports "
     "pull_policy pull_refresh_after shm_size stdin_open storage_opt tty"},
    {"", Treatment::refused, "cap_add cap_drop group_add privileged security_opt userns_mode",
     "containers have Docker's default privileges"},
    {"", Treatment::refused, "oom_kill_disable sysctls ulimits", "the kernel's settings are fixed"},
    {"", Treatment::refused, "read_only", "the root directory is writable"},
    {"", Treatment::refused, "device_cgroup_rules devices gpus", "hosts have no devices"},
    {"", Treatment::refused, "cgroup ipc pid uts", "each service has its own host"},
    {"", Treatment::refused, "dns dns_opt dns_search domainname external_links extra_hosts",
     "only names of services and their aliases resolve"},
    {"", Treatment::refused, "post_start pre_start pre_stop", "use `init` or `setup` instead"},
    {"", Treatment::refused, "credential_spec models provider runtime use_api_socket",
     "there is no Docker daemon"},
    {"healthcheck", Treatment::read, "disable interval retries start_interval start_period test"},
    {"healthcheck", Treatment::ignored, "timeout"},
    {"deploy", Treatment::read, "replicas"},
    {"deploy", Treatment::group, "resources restart_policy"},
    {"deploy", Treatment::ignored,
     "endpoint_mode labels mode placement rollback_config update_config"},
    {"deploy.resources", Treatment::group, "limits reservations"},
    {"deploy.resources.limits", Treatment::read, "memory pids"},
    {"deploy.resources.limits", Treatment::ignored, "cpus"},
    {"deploy.resources.reservations", Treatment::ignored, "cpus memory"},
    {"deploy.resources.reservations", Treatment::refused, "devices generic_resources",
     "hosts have no devices"},
    {"deploy.restart_policy", Treatment::read, "condition"},
    {"deploy.restart_policy", Treatment::ignored, "delay max_attempts window"},
    {"depends_on", Treatment::read, "condition required"},
    {"depends_on", Treatment::ignored, "restart"},
    {"env_file", Treatment::read, "format path required"},
    {"networks", Treatment::read, "aliases ipv4_address"},
    {"networks", Treatment::ignored, "driver_opts gw_priority mac_address priority"},
    {"networks", Treatment::refused, "interface_name ipv6_address link_local_ips",
     "only an IPv4 address can be chosen"},
    // Both those of a service and those of the top level:
    {"volumes", Treatment::read, "driver name read_only source target type"},
    {"volumes", Treatment::group, "bind volume"},
    {"volumes", Treatment::ignored, "consistency external labels tmpfs"},
    {"volumes", Treatment::refused, "driver_opts image", "volumes are on the simulated disk"},
    {"volumes.bind", Treatment::read, "create_host_path"},
    {"volumes.bind", Treatment::ignored, "propagation recursive selinux"},
    {"volumes.volume", Treatment::ignored, "labels"},
    {"volumes.volume", Treatment::refused, "nocopy subpath",
     "a volume is mounted whole, and begins with the image's files"},
    {"secrets", Treatment::read, "environment file name source target"},
    {"secrets", Treatment::ignored, "gid labels mode uid"},
    {"secrets", Treatment::refused, "driver driver_opts external template_driver",
     "give the secret a `file`"},
    {"configs", Treatment::read, "content environment file name source target"},
    {"configs", Treatment::ignored, "gid labels mode uid"},
    {"configs", Treatment::refused, "external template_driver", "give the config a `file`"},
});

std::vector<std::string_view> names_in(const KeyRow& row) {
  std::vector<std::string_view> names;
  for (const auto each : std::views::split(row.names, ' ')) names.emplace_back(each);
  return names;
}

std::string key_in(std::string_view group, std::string_view name) {
  return fmt::format("{}{}{}", group, group.empty() ? "" : ".", name);
}

// Such as `privileged: false` or `cap_add: []`.
bool asks_for_nothing(const Value& value) {
  const std::string& text = value.scalar.text;
  return value.items.empty() && value.scalar.unset.empty() &&
         (text.empty() || text == "false" || text == "False" || text == "no");
}

}  // namespace

void Findings::check_keys(const Value& mapping, std::string_view group) {
  std::vector<std::string_view> names;
  std::vector<const KeyRow*> rows;  // of the names
  for (const KeyRow& row : key_rows) {
    if (row.group == group) std::ranges::copy(names_in(row), std::back_inserter(names));
    rows.resize(names.size(), &row);
  }
  for (const Value& entry : mapping.entries()) {
    if (entry.key.starts_with("x-")) continue;
    const std::string key = key_in(group, entry.key);
    const auto found = std::ranges::find(names, entry.key);
    if (found == names.end()) {
      const auto close = closest_name(entry.key, names);
      refuse(key, entry.key_place,
             close ? fmt::format("did you mean `{}`?", *close) : "not a known key");
      continue;
    }
    const KeyRow& row = *rows[static_cast<std::size_t>(found - names.begin())];
    if (row.treatment == Treatment::group) check_keys(entry, key);
    if (asks_for_nothing(entry)) continue;
    if (row.treatment == Treatment::ignored) ignore(key);
    if (row.treatment == Treatment::refused) refuse(key, entry.key_place, row.why);
  }
}

void Findings::ignore(std::string_view key) { ignored_.insert(printable(key, 100)); }

void Findings::refuse(const std::string& key, const Place& place, std::string_view why) {
  constexpr std::size_t shown_max = 50;
  if (std::ranges::count(accepted_, key) + std::ranges::count(accepted_, key_in(service_, key)) > 0)
    return ignore(key);
  if (refused_.size() < shown_max && std::ranges::count(refused_, key, &Refusal::key) == 0)
    refused_.push_back({key, place.text(), std::string(why)});
}

std::string Findings::conclude() const {
  if (refused_.empty()) {
    if (ignored_.empty()) return {};
    return fmt::format("note: ignored in the Compose file: {}\n", fmt::join(ignored_, ", "));
  }
  std::string text;
  std::vector<std::string> quoted;
  quoted.reserve(accepted_.size() + refused_.size());
  for (const std::string& each : accepted_) quoted.push_back(sim::toml_string(each));
  for (const Refusal& each : refused_) {
    text += fmt::format("{}: `{}` is not supported ({}); ", each.place, printable(each.key, 100),
                        each.why);
    quoted.push_back(sim::toml_string(each.key));
  }
  throw sim::UsageError(one_line(fmt::format(
      "{0}to test without {1}, put `compose_ignore = [{2}]` below `compose` in piccolo.toml", text,
      refused_.size() > 1 ? "them" : "it", fmt::join(quoted, ", "))));
}

}  // namespace piccolo::compose
