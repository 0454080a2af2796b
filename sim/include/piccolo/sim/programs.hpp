#pragma once

// The existing programs of a scenario, for a world with `runs_programs`: the sections of
// piccolo.toml, as values (docs/reference/piccolo-toml.md).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/config/pattern.hpp"
#include "piccolo/core/time.hpp"

namespace piccolo::sim {

struct ShellCommand {
  std::string text;        // as for `sh -c`; empty if there is none
  std::string place = {};  // for messages: "piccolo.toml:7:7", "--node"

  explicit operator bool() const noexcept { return !text.empty(); }
  // Ignores the place.
  bool operator==(const ShellCommand& other) const { return text == other.text; }
};

// Whether a shell takes the word for `NAME=value`.
bool is_assignment(std::string_view word) noexcept;

// A `[node.NAME]`, a `[client.NAME]`, `setup` or `final`.
struct ProgramSection {
  std::string name;
  ShellCommand run = {};
  std::uint32_t count = 0;                    // hosts NAME1 to NAMEn; 0: one host called NAME
  std::string directory = {};                 // in which it starts; empty: the working directory
  std::string path = {};                      // its `PATH`
  std::vector<std::string> environment = {};  // "NAME=value"
  std::optional<Duration> stop_timeout = {};
  std::optional<Pattern> never_prints = {};
  bool may_abort = false;
  // Only for nodes:
  std::string on = {};  // another node, or one of its hosts; it then has no hosts of its own
  ShellCommand init = {};
  ShellCommand ready = {};
  ShellCommand upgrade = {};
  std::optional<Pattern> leader = {};
  // Only for clients: it keeps running after the faults, until it has exited with 0.
  bool must_succeed = false;
  // For all sections:
  bool children_may_crash = false;
  bool may_panic = true;  // after a fault; false makes a panic or an uncaught exception a failure
  // Limits of its hosts, if they are not the defaults:
  std::optional<std::uint64_t> memory = {};     // bytes
  std::optional<std::uint64_t> disk_size = {};  // bytes
  std::optional<std::uint32_t> processes = {};  // including threads
  bool cache_init = true;                       // false: `init` runs in every seed
  // For a node that is the only program: it is a test, which runs once and must exit with 0.
  bool stress = false;
  // Only for nodes:
  bool checks = false;   // its `@` lines count
  bool trusted = false;  // a dependency: no fault may lose its data or step its clock

  // The name of its hosts or processes: "n1", "n2", "n3".
  std::vector<std::string> numbered_names() const;
  bool operator==(const ProgramSection&) const = default;
};

struct Programs {
  std::vector<ProgramSection> nodes;
  std::vector<ProgramSection> clients;
  // These two may have no `run`. Their variables are those of the top level, which all programs
  // get.
  ProgramSection setup = {"setup"};
  ProgramSection final = {"final"};
  std::optional<Duration> setup_timeout = {};
  std::string isolation = "serializable";  // of transactions: a name from isolation.hpp
  bool has_waits = false;  // `final` repeats while its `@has` lacks an acknowledged value

  // Nodes, clients, `setup` and `final`, in this order.
  std::vector<ProgramSection*> sections();
  // The hosts on which a node runs. Empty if its `on` names nothing.
  std::vector<std::string> hosts_of(const ProgramSection& node) const;
  // Its `count`, or that of the node that its `on` names.
  std::uint32_t count_of(const ProgramSection& node) const;
  bool operator==(const Programs&) const = default;
};

}  // namespace piccolo::sim
