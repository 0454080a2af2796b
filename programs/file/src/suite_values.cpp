#include "suite_values.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <ranges>

#include "piccolo/config/printable.hpp"
#include "scenario/keys.hpp"
#include "scenario/toml_writer.hpp"

namespace piccolo::programs {
namespace {

std::optional<std::uint16_t> port_number(std::string_view text) {
  std::uint16_t port = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), port);
  if (error != std::errc() || end != text.end() || port == 0) return std::nullopt;
  return port;
}

}  // namespace

void ResultsValue::read(const KeyInput& input, sim::ProgramSection& client) {
  const ConfigValue& value = input.value;
  if (value.value().type != TomlValue::Type::list) {
    if (const std::string* const path = sim::plain_text(value)) client.results = *path;
    return;
  }
  if (value.value().items.empty())
    return value.report(fmt::format("`results` is empty; name a file, {}", value.for_example()));
  for (const TomlValue& entry : value.value().items) {
    const std::string* const path = sim::plain_text(entry, value);
    if (path == nullptr) continue;
    if (path->empty()) value.problems().report(entry.at, "this path is empty; remove it");
    (client.results.empty() ? client.results : client.more_results.emplace_back()) = *path;
  }
}

std::string ResultsValue::text(const sim::ProgramSection& client) {
  if (client.more_results.empty()) return sim::toml_string(client.results);
  std::vector<std::string> paths = result_patterns(client);
  for (std::string& each : paths) each = sim::toml_string(each);
  return fmt::format("[{}]", fmt::join(paths, ", "));
}

void LocalhostValue::read(const KeyInput& input, Ports& ports) {
  const ConfigValue& value = input.value;
  if (!value.value().is_section()) return value.wrong_type("a table");
  for (const TomlValue& entry : value.value().items) {
    const std::optional<std::uint16_t> port = port_number(entry.key);
    if (!port) {
      value.problems().report(entry.key_at,
                              fmt::format("`{}` is not a port; write a number from 1 to 65535, {}",
                                          printable(entry.key), value.for_example()));
      continue;
    }
    const std::string_view target = entry.text;
    const std::size_t colon = target.find(':');
    const std::optional<std::uint16_t> host_port =
        colon == std::string_view::npos ? port : port_number(target.substr(colon + 1));
    if (entry.type != TomlValue::Type::string || !host_port || target.empty() || colon == 0) {
      value.problems().report(
          entry.at, fmt::format("port {} must lead to a node and its port, in quotes, {}", *port,
                                value.for_example()));
      continue;
    }
    ports.push_back({*port, std::string(target.substr(0, colon)), *host_port});
  }
  std::ranges::sort(ports, {}, &sim::ProgramSection::ForwardedPort::port);
}

std::string LocalhostValue::text(const Ports& ports) {
  const auto entry = [](const sim::ProgramSection::ForwardedPort& each) {
    return fmt::format("{} = {}", each.port,
                       sim::toml_string(fmt::format("{}:{}", each.host, each.host_port)));
  };
  return fmt::format("{{ {} }}", fmt::join(ports | std::views::transform(entry), ", "));
}

std::vector<std::string> result_patterns(const sim::ProgramSection& client) {
  std::vector<std::string> patterns = client.more_results;
  if (!client.results.empty()) patterns.insert(patterns.begin(), client.results);
  return patterns;
}

std::vector<std::string> node_hosts_called(const sim::Programs& programs, const std::string& name) {
  std::vector<std::string> found;
  for (const sim::ProgramSection& node : programs.nodes) {
    if (node.job) continue;
    const std::vector<std::string> hosts = programs.hosts_of(node);
    if (std::ranges::count(hosts, name) > 0) return {name};
    if (node.name == name || std::ranges::count(node.aliases, name) > 0)
      found.insert(found.end(), hosts.begin(), hosts.end());
  }
  return found;
}

}  // namespace piccolo::programs
