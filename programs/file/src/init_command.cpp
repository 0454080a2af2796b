// init: writes a piccolo.toml to start from.

#include "init_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <ranges>

#include "command/command_line.hpp"
#include "compose_keys.hpp"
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
#   @begin NAME ID, @end NAME ID  each request ends after the faults at the latest
#   @call ID write KEY VALUE, @call ID read KEY, @return ID [VALUE]
#                                 the history is linearizable

[faults]
kinds = "crash,power-loss,partition"  # or "all"; `piccolo run sim --help` lists them
# hosts_max = 1                   # at most this many hosts are faulty at once
)toml";

// {0}: the Compose file. {1}: one of its services. {2}: the sections of its dependencies.
constexpr std::string_view file_for_compose =
    R"toml(# What `piccolo run` tests: each service becomes a node, and gets faults.
compose = "{0}"
# compose_profiles = ["test"]     # the services of these profiles run, too

# After the faults, until it exits with 0. Each value of `@acked` must be in its `@has`.
# final = "./list_orders.sh"

{2}# A section with the name of a service adds keys to it, or replaces them.
# [node.{1}]
# trusted = true                  # a dependency: it gets outages, but keeps its data
# never_prints = "panic|corrupt"  # a line that fails the seed
# image = ""                      # no image: `run` starts a program of this machine
# run = "./server --port 80"

# A client runs during the faults, and reaches the services by their names, not
# through `ports`. If it has the name of a service, it is that service.
# [client.tests]
# run = "pytest tests/"           # as for `sh -c`, in this directory
# must_succeed = true             # only a fault excuses its errors
#
# During the faults, a failed test is expected and only restarted. For what must
# hold even then, let it print these lines, which Piccolo checks:
#   @fail NAME: text              fails the seed
#   @acked NAME VALUE             `final` must print `@has NAME VALUE`
#   @once NAME VALUE              no VALUE is printed twice
)toml";

struct FoundCompose {
  std::string name;
  std::vector<sim::ProgramSection> services = {};
  std::string error = {};  // if they cannot be read yet
};

std::optional<FoundCompose> find_compose(const std::filesystem::path& directory,
                                         const FileExtension& extension) {
  for (const std::string_view name : standard_compose_files) {
    if (std::error_code ignored; !std::filesystem::is_regular_file(directory / name, ignored))
      continue;
    try {
      auto read = extension.read_compose({.files = {{directory / name, "compose"}},
                                          .finds_override = true,
                                          .environment = user_environment()});
      if (!read) return std::nullopt;
      return FoundCompose{std::string(name), std::move(read->sections)};
    } catch (const sim::UsageError& error) {
      return FoundCompose{.name = std::string(name), .error = error.what()};
    }
  }
  return std::nullopt;
}

// Most users test their own services, and would first meet the ways in which these lose data.
bool is_well_known_dependency(const sim::ProgramSection& service) {
  constexpr std::string_view names =
      " cassandra clickhouse-server cockroach couchdb cp-kafka cp-zookeeper elasticsearch etcd "
      "influxdb "
      "kafka localstack mariadb memcached minio mongo mongodb mysql nats neo4j opensearch pgvector "
      "postgis postgres postgresql rabbitmq redis redis-stack redis-stack-server redismod redpanda "
      "timescaledb valkey zookeeper ";
  std::string name = service.container.image.text;
  name.erase(0, name.rfind('/') + 1);
  name.resize(std::min(name.size(), name.find_first_of(":@")));
  return !service.job && service.container.build_command.empty() &&
         names.contains(" " + name + " ");
}

std::string text_for_compose(const FoundCompose& found) {
  std::string sections;
  std::string example;
  for (const sim::ProgramSection& each : found.services) {
    if (is_well_known_dependency(each)) {
      sections += fmt::format("[node.{}]\ntrusted = true\n\n", sim::toml_key(each.name));
    } else if (example.empty()) {
      example = each.name;
    }
  }
  if (!sections.empty())
    sections.insert(
        0, "# These get outages, but keep their data. Remove a key to test that server, too.\n");
  return fmt::format(file_for_compose, found.name,
                     sim::toml_key(example.empty() ? "NAME" : example), sections);
}

// `option`: empty, or that which names the file.
std::string next_steps(const FoundCompose& found, const std::string& file,
                       const std::string& called, const std::string& option) {
  const auto names = found.services | std::views::transform(&sim::ProgramSection::name);
  std::string text = fmt::format("wrote {} for {}", file, found.name);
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
  sim::write_whole_file("-f", file, found ? text_for_compose(*found) : std::string(first_file));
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
