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
  struct Dependency {
    std::string node;
    bool waits_for_ready =
        true;  // false: only for its start. A job is ready once it has succeeded.

    bool operator==(const Dependency&) const = default;
  };
  // What happens when a node exits by itself. After a fault, it always starts again.
  enum class Restart : std::uint8_t {
    always,
    on_failure,  // after an exit with 0, it has ended for good
    no,          // likewise; after an error, it stays down until the recovery
  };
  // A line of the node that matches the pattern counts as the check, with groups for `$1` to `$9`.
  struct LogCheck {
    Pattern pattern;
    std::string check;
    std::string place = {};  // as in `ShellCommand`

    bool operator==(const LogCheck& other) const {
      return pattern == other.pattern && check == other.check;
    }
  };
  struct Mount {
    enum class Kind : std::uint8_t {
      volume,  // `source` is its name, or empty; a named one is the same on all hosts that have it
      bind,    // `source` is the absolute path of a file or directory of the machine
      tmpfs,
      file,  // `source` is its content
    };
    Kind kind = Kind::volume;
    std::string source = {};
    std::string target = {};  // absolute
    bool read_only = false;

    bool operator==(const Mount&) const = default;
  };
  // Of a section with an `image`. Its `directory` stays one of the machine, and its `path` is
  // unused.
  struct Container {
    // A reference, or the absolute path of an archive, an OCI layout or a root directory.
    ShellCommand image = {};
    // These replace those of the image, and `run` replaces both.
    std::optional<std::vector<std::string>> entrypoint = {};
    std::optional<std::vector<std::string>> command = {};
    std::string working_dir = {};  // within the image; empty: that of the image
    std::string user = {};         // USER[:GROUP], as names or numbers; empty: that of the image
    std::string hostname = {};     // empty: the name of the host
    bool init_process = false;     // PID 1 forwards signals and reaps orphans, and runs the command
    // For an image that the project builds: the command that does so, for `pull` to print.
    std::string build_command = {};

    bool operator==(const Container&) const = default;
  };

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
  // Deprecated; use `outages`. What it means if it fails during a fault, although each of its
  // requests got a regular reply.
  enum class WrongAnswer : std::uint8_t { warn, fail, allow };
  WrongAnswer wrong_answer = WrongAnswer::allow;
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
  bool checks = false;     // its `@` lines count
  bool trusted = false;    // a dependency: no fault may lose its data or step its clock
  bool job = false;        // it runs once, during the setup, and must exit with 0
  bool stateless = false;  // each start finds the files that `init` has left, and its volumes
  Restart restart = Restart::always;
  std::optional<Duration> ready_interval = {};  // before each try of `ready`
  std::vector<std::string> aliases = {};        // more names of its hosts
  std::string address = {};                     // a fixed IP address of its only host
  // For all sections:
  std::vector<Dependency> depends_on = {};
  Container container = {};
  std::vector<Mount> mounts = {};  // without an image, only volumes that have no name
  std::string stop_signal = {};    // "SIGINT"; empty: that of the image, or SIGTERM
  // Only for nodes:
  std::vector<ShellCommand> actions = {};  // run on its hosts, at times that the seed chooses
  std::vector<LogCheck> log_checks = {};
  bool durable = false;  // its data survives a clean restart, so it is stopped although `trusted`
  bool drains = false;   // at a clean stop, it answers each request that it has read

  // Only with `must_succeed`:
  // The JUnit file that it writes, relative to its working directory. It can have wildcards.
  std::string results = {};
  // If set, a failed test case fails the seed, unless one of these matches its message.
  std::optional<std::vector<Pattern>> outages = {};

  // If false, a node fails the seed when it exits by itself. A client does so when it exits with an
  // error, or while a request of `@begin` is open.
  bool may_exit = true;
  // Only for nodes: the system must keep working while this many of their hosts stay down.
  std::uint32_t may_lose = 0;
  std::vector<std::string> more_results = {};  // further entries like `results`
  // Only for clients: a TCP port of their loopback that leads to a node.
  struct ForwardedPort {
    std::uint16_t port = 0;
    std::string host;
    std::uint16_t host_port = 0;

    bool operator==(const ForwardedPort&) const = default;
  };
  std::vector<ForwardedPort> localhost = {};
  // Only with `results` and `outages`: the seed fails if a fault leaves the client unable to work
  // for the rest of its pass.
  bool reconnects = false;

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
