// init: writes a piccolo.toml to start from.

#include "init_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <ranges>

#include "command/command_line.hpp"
#include "compose_keys.hpp"
#include "container_values.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/shell.hpp"
#include "piccolo/sim/usage.hpp"
#include "program_flags.hpp"
#include "results/whole_file.hpp"
#include "scenario/toml_writer.hpp"

namespace piccolo::programs {
namespace {

constexpr std::string_view first_file =
    R"toml(# What `piccolo run` tests. This example asks whether Redis keeps the writes that
# it has acknowledged. Replace its commands with those of your server.
#
# Commands are written as for `sh -c`. They start in this directory, but what they
# change is on the simulated disk of their host. They get $PICCOLO_HOST,
# $PICCOLO_INDEX (1, 2, ...) and $PICCOLO_SEED.

# setup = "./create_tables.sh"    # once, when all nodes are ready
# known = ["keeps running"]       # failures that are counted, but do not fail the campaign
# date = 2026-01-01               # the simulated date; your certificates must be valid on it

# After the faults, until it exits with 0. Each value of `@acked` must be among these.
final = 'all=$(redis-cli -e -h db SMEMBERS numbers) && echo @has writes $all'

[node.db]                         # a program under test, on a host of this name
run = "redis-server --protected-mode no --appendonly yes"
ready = "redis-cli -e PING"       # until it exits with 0, before and after the faults
# count = 3                       # hosts db1, db2 and db3
# init = "./format_disk.sh"       # once, before the first start
# leader = "became leader"        # faults are aimed at the node that printed this last
# never_prints = "panic|corrupt"  # a line that fails the seed
# may_panic = false               # a panic fails the seed even after a fault
# may_exit = false                # so does any exit that Piccolo has not caused
# may_lose = 1                    # with `count`: it must work while one host stays down
# env = { LOG_LEVEL = "info" }

[client.writer]                   # runs during the faults, and is restarted when it exits
count = 2
run = """
n=$(shuf -i 1-1000000000 -n 1)
reply=$(timeout 2 redis-cli -e -h db SADD numbers $n) && echo @acked writes $n
"""
# Other lines that Piccolo checks:
#   @fail NAME: text              fails the seed
#   @rises NAME N                 N is greater than every earlier N
#   @enter NAME, @leave NAME      one client at a time
#   @once NAME VALUE              no VALUE is printed twice
#   @same NAME VALUE              all VALUEs are equal
#   @agree NAME KEY VALUE         each KEY has one VALUE
#   @begin NAME ID, @end NAME ID  each request ends after the faults at the latest
#   @call ID write KEY VALUE, @call ID read KEY, @return ID [VALUE]
#                                 the history is linearizable

[faults]
kinds = "kill,power-loss,partition"  # or "all"; `piccolo run sim --help` lists them
# hosts_max = 1                   # at most this many hosts are faulty at once

# A test suite needs no such lines.
# [client.tests]
# run = "pytest -p no:cacheprovider --junitxml=junit.xml"
# must_succeed = true             # only a fault excuses its errors
)toml";

// How common clients say that a server cannot be reached, and how the servers that
// `keys_of_dependency` knows say that they are unavailable. A bare `timeout` or `500` would also
// match arguments and amounts.
constexpr std::string_view first_outages =
    R"toml(# results = "junit.xml"           # or a list with wildcards; without it, the last line is the message
# localhost = { 5432 = "db:5432" }  # if the suite has the address of its server as a constant
# outages = [                     # a case that fails with any other message fails the seed
#   '(?i)connection ?(error|exception|refused|reset|aborted|closed|broken|lost|loss|failed|terminated)|broken pipe',
#   '(?i)closed (idle |network |the )?connection|connection (is|was|has been) (already )?closed|socket (hang up|closed)',
#   'ECONN|EPIPE|\bEOF\b|EOFException|RemoteDisconnected|IncompleteRead|fetch failed|AggregateError|AbortError|Error: aborted',
#   '(?i)timed out|ETIMEDOUT|Timeout(Error|Exception)|i/o timeout|due to timeout|deadline exceeded|Timeout of \d+ms exceeded',
#   '(?i)(network|host|destination)( is)? unreachable|E(NET|HOST)UNREACH|no route to host|(could not|unable to|failed to) connect',
#   'name resolution|service not known|no such host|server misbehaving|ENOTFOUND|EAI_AGAIN|UnknownHostException',
#   'operation was aborted|^aborted$',
#   'curl: \((6|7|18|28|52|55|56)\)',
#   '(?i)(status|code|\berror|HTTPError|response|HTTP)(\W{1,3}| \d+, got )50[0234]\b',
#   '\b50[0234] [!=]==? 20[0124]\b',
#   # PostgreSQL and CockroachDB
#   'the database system is (shutting down|starting up|in recovery mode|not (yet )?accepting connections)',
#   'terminating connection|no connection to the server|connection already closed|connection to server .* failed',
#   'bad connection|conn closed|I/O error occurred while sending|connection attempt failed|is not accepting clients',
#   'PQsocket\(\) can.t get socket descriptor',
#   # MySQL and MariaDB
#   'server has gone away|Lost connection to|Can.t connect to|(Server|Normal) shutdown|Communications link failure|invalid connection',
#   # Redis, Valkey and Memcached
#   '(?i)(is )?loading the dataset|BusyLoadingError|CLUSTERDOWN|MASTERDOWN|max retries per request|Unexpected end of stream',
#   'Could not get a resource from the pool|MemcacheUnexpectedCloseError|no servers configured or available|Stream isn.t writeable',
#   # MongoDB, Cassandra, Neo4j, CouchDB, Elasticsearch, ClickHouse, InfluxDB and MinIO
#   'AutoReconnect|Mongo(Network|ServerSelection)Error|MongoSocket\w*Exception|(?:interrupted at|in the process of) shutdown',
#   '(?i)ShutdownInProgress|InterruptedAtShutdown|server selection (error|timeout)|NoHostAvailable|NoNodeAvailable|service ?unavailable',
#   'defunct connection|DatabaseUnavailable|no_shard_available|master_not_discovered|NETWORK_ERROR|ServerNotInitialized',
#   # Kafka, Redpanda, RabbitMQ, NATS, etcd and ZooKeeper
#   '(?i)NoBrokersAvailable|broker transport failure|brokers (are|is) down|(leader|coordinator).?not.?available|not.?leader.?(for|or)',
#   'CONNECTION_FORCED|StreamLostError|channel/connection is not open|nats: (timeout|no servers|no responders)|SessionExpired',
#   'etcdserver: (no leader|leader changed|server stopped)|code = Unavailable|StatusCode.UNAVAILABLE',
# ]
)toml";

// {0}: the keys that name the files. {1} and {3}: one of its services, as a key and as a string.
// {2}: the sections of its dependencies. {4}: `first_outages`.
constexpr std::string_view file_for_compose =
    R"toml(# What `piccolo run` tests: each service becomes a node, and gets faults.
{0}
# compose_profiles = ["test"]     # the services of these profiles run, too
# date = 2026-01-01               # the simulated date; your certificates must be valid on it

# After the faults, until it exits with 0. Each value of `@acked` must be in its `@has`.
# final = "./list_orders.sh"

# What the system promises to survive. A `-` before a word removes all faults with its
# effect. Two more families are `moves` and `failed-syncs`.
[faults]
kinds = "deploys,network,stalls,kills,power,clocks,disks"

{2}# A section with the name of a service adds keys to it, or replaces them.
# [node.{1}]
# trusted = true                  # a dependency: it gets outages, but keeps its data
# durable = true                  # with trusted: it also gets clean restarts
# drains = true                   # at a clean stop, it answers the requests that it has read
# never_prints = "panic|corrupt"  # a line that fails the seed
# may_exit = false                # an exit that Piccolo has not caused fails the seed
# may_lose = 1                    # the system must work while one of its hosts stays down
# count = 0                       # leaves the service out
# image = ""                      # no image: `run` starts a program of this machine
# run = "./server --port 80"

# A client runs during the faults, and reaches the services by their names, not
# through `ports`. If it has the name of a service, it is that service.
# [client.tests]
# run = "pytest -p no:cacheprovider --junitxml=junit.xml"  # as for `sh -c`, in this directory
# must_succeed = true             # only a fault excuses its errors
{4}# service = {3:<21} # it runs in the image of this service, with its variables
#
# A test that a fault has disturbed may fail, and is restarted. For what must
# hold even then, let it print these lines, which Piccolo checks:
#   @fail NAME: text              fails the seed
#   @acked NAME VALUE             `final` must print `@has NAME VALUE`
#   @once NAME VALUE              no VALUE is printed twice
)toml";

struct FoundCompose {
  std::vector<std::string> names;           // of its files, relative to piccolo.toml
  bool is_standard = true;                  // false: `COMPOSE_FILE` has chosen them
  std::vector<std::string> env_files = {};  // then also these, unless they are the default
  std::vector<sim::ProgramSection> services = {};
  std::string error = {};  // if they cannot run yet
};

std::vector<std::string> relative_to(const std::filesystem::path& directory,
                                     std::vector<std::string> paths) {
  const auto base = std::filesystem::absolute(directory / ".").lexically_normal();
  for (std::string& each : paths) each = std::filesystem::path(each).lexically_relative(base);
  return paths;
}

// The file names them, so that the test is the same without the variable, as in CI.
void take_chosen_files(const ComposeServices& outline, const std::filesystem::path& directory,
                       FoundCompose& found) {
  if (outline.chosen_files.empty()) return;
  found.names = relative_to(directory, outline.chosen_files);
  found.is_standard = false;
  const std::string standard =
      std::filesystem::path(outline.chosen_files.front()).replace_filename(".env");
  if (outline.env_files != std::vector{standard})
    found.env_files = relative_to(directory, outline.env_files);
}

// Whether the user seems to have a project, although it cannot be read.
bool names_compose_file(const std::filesystem::path& directory) {
  const auto is_setting = [](const std::string& each) {
    return each.starts_with("COMPOSE_FILE=") && !each.ends_with('=');
  };
  std::ifstream file(directory / ".env");
  for (std::string word; file >> word;) {
    if (is_setting(word)) return true;
  }
  return std::ranges::any_of(user_environment(), is_setting);
}

std::optional<FoundCompose> find_compose(const std::filesystem::path& directory,
                                         const FileExtension& extension) {
  const auto* const name = std::ranges::find_if(standard_compose_files, [&](std::string_view each) {
    std::error_code ignored;
    return std::filesystem::is_regular_file(directory / each, ignored);
  });
  // Without such a file, `COMPOSE_FILE` may still name some.
  const bool has_standard = name != standard_compose_files.end();
  FoundCompose found{{std::string(has_standard ? *name : standard_compose_files.front())}};
  ComposeRequest request{.files = {{directory / found.names.front(), "compose"}},
                         .finds_override = true,
                         .environment = user_environment(),
                         .is_outline = true};
  try {
    std::optional<ComposeServices> outline = extension.read_compose(request);
    if (!outline) return std::nullopt;
    take_chosen_files(*outline, directory, found);
    found.services = std::move(outline->sections);
    request.is_outline = false;
    extension.read_compose(request);
  } catch (const sim::UsageError& error) {
    found.error = error.what();
    if (!has_standard && found.is_standard && !names_compose_file(directory)) return std::nullopt;
    if (request.is_outline)
      found.error += "; then remove the new file and run `init` again, which trusts your databases";
  }
  return found;
}

// The keys for a well-known dependency, or nothing for another service. Most users test their own
// services, and would first meet the ways in which these lose data.
std::string_view keys_of_dependency(const sim::ProgramSection& service) {
  constexpr std::string_view always_on_disk =
      " cassandra clickhouse-server couchdb cp-kafka cp-zookeeper elasticsearch etcd influxdb "
      "kafka mariadb minio mongo mongodb mysql neo4j opensearch pgvector postgis postgres "
      "postgresql redpanda timescaledb zookeeper ";
  constexpr std::string_view often_in_memory =
      " cockroach localstack memcached nats rabbitmq redis redis-stack redis-stack-server "
      "redismod valkey ";
  if (service.job || !service.container.build_command.empty()) return {};
  std::string name = service.container.image.text;
  name.erase(0, name.rfind('/') + 1);
  name = " " + name.substr(0, name.find_first_of(":@")) + " ";
  const bool has_tmpfs = std::ranges::any_of(service.mounts, [](const auto& each) {
    return each.kind == sim::ProgramSection::Mount::Kind::tmpfs;
  });
  if (always_on_disk.contains(name) && !has_tmpfs) return "trusted = true\ndurable = true\n";
  return always_on_disk.contains(name) || often_in_memory.contains(name) ? "trusted = true\n" : "";
}

std::string keys_of_files(const FoundCompose& found) {
  if (found.is_standard) return "compose = " + sim::toml_string(found.names.front());
  std::string text =
      fmt::format("compose = {}  # from COMPOSE_FILE", NamesValue::text(found.names));
  if (!found.env_files.empty()) text += "\ncompose_env_file = " + NamesValue::text(found.env_files);
  return text;
}

std::string text_for_compose(const FoundCompose& found) {
  std::string sections;
  std::string example;
  for (const sim::ProgramSection& each : found.services) {
    if (const std::string_view keys = keys_of_dependency(each); !keys.empty()) {
      sections += fmt::format("[node.{}]\n{}\n", sim::toml_key(each.name), keys);
    } else if (example.empty()) {
      example = each.name;
    }
  }
  if (!sections.empty())
    sections.insert(
        0,
        "# These get outages, but keep their data. Remove `trusted` to test that server, too.\n"
        "# `durable` says that its data survives a clean restart, which it then gets.\n");
  if (example.empty()) example = "NAME";
  return fmt::format(file_for_compose, keys_of_files(found), sim::toml_key(example), sections,
                     sim::toml_string(example), first_outages);
}

// `option`: empty, or that which names the file.
std::string next_steps(const FoundCompose& found, const std::string& file,
                       const std::string& called, const std::string& option) {
  const auto names = found.services | std::views::transform(&sim::ProgramSection::name);
  std::string text = one_line(fmt::format("wrote {} for {}", file, fmt::join(found.names, ", ")));
  if (!found.is_standard) text += " from COMPOSE_FILE";
  if (!names.empty()) text += fmt::format(" ({})", fmt::join(names, ", "));
  text += "; next:\n";
  std::vector<std::string> steps;
  if (!found.error.empty()) steps.push_back("fix this: " + found.error);
  const auto is_built = [](const auto& each) { return !each.container.build_command.empty(); };
  if (std::ranges::any_of(found.services, is_built))
    steps.emplace_back("build your own images: docker compose build");
  steps.push_back(fmt::format("get the images: {} pull{}", called, option));
  steps.push_back(fmt::format("put your test in {}, as a client", file));
  steps.push_back(fmt::format("look for failures: {}{} --out found", called, option));
  for (std::size_t index = 0; index < steps.size(); ++index)
    text += fmt::format("  {}. {}\n", index + 1, steps[index]);
  return text;
}

void write_first_file(const ProgramFlags& flags, const std::string& called,
                      const FileExtension& extension) {
  if (!flags.nodes.empty() || !flags.clients.empty())
    throw sim::UsageError(
        "--node and --client are not written to the file; omit them, and edit it");
  const std::string file = flags.file.value_or(default_program_file);
  if (std::error_code ignored;
      std::filesystem::exists(std::filesystem::symlink_status(file, ignored))) {
    throw sim::UsageError(
        fmt::format("`{}` exists; remove it, or choose another name with -f", file));
  }
  const auto found = find_compose(std::filesystem::path(file).parent_path(), extension);
  sim::write_whole_file(
      "-f", file, found ? text_for_compose(*found) : std::string(first_file).append(first_outages));
  if (file == "-") return;
  const std::string option = flags.file ? " -f " + sim::shell_word(file) : "";
  if (found) return sim::print(next_steps(*found, sim::shell_word(file), called, option));
  sim::print(fmt::format("wrote {}; put your server's commands in it, then run: {}{} --out found\n",
                         sim::shell_word(file), called, option));
}

}  // namespace

void add_init_command(args::Command& app, int& exit_code, const std::string& called,
                      const FileExtension& extension) {
  args::Command* const command =
      app.add_subcommand("init", "Write a commented piccolo.toml to start from");
  const auto flags = std::make_shared<sim::ExtensionFlags>();
  add_program_flags(*command, *flags, "");
  command->get_option("--file")
      ->group("Options")
      ->description("File to write; `-` for standard output")
      ->default_str(default_program_file);
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([flags, called, &exit_code, &extension] {
    write_first_file(ProgramFlags(*flags), called, extension);
    exit_code = sim::exit_passed;
  });
}

}  // namespace piccolo::programs
