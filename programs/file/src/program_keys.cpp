#include "program_keys.hpp"

#include <algorithm>
#include <array>

#include "container_values.hpp"
#include "scenario/keys.hpp"
#include "suite_values.hpp"

namespace piccolo::programs {
namespace {

using Top = sim::Programs;
using Section = sim::ProgramSection;
using Container = Section::Container;

template <class Owner, class Member>
Owner owner_of(Member Owner::*);

// A key whose `Value` is stored in a member, or in a member of that member.
template <class Value, auto member, auto... inner>
constexpr auto key(std::string_view name, std::string_view example, std::string_view by_default,
                   std::string_view about) {
  using Owner = decltype(owner_of(member));
  const auto read = [](const KeyInput& input, Owner& into) {
    Value::read(input, ((into.*member).*....*inner));
  };
  const auto text = [](const Owner& of) { return Value::text(((of.*member).*....*inner)); };
  return ProgramKey<Owner>{name, example, Value::valid, by_default, about, read, text};
}

// `setup` holds the values that all programs share, until `finish_reading` hands them out.
constexpr std::array of_top_level{
    key<CommandValue, &Top::setup, &Section::run>(
        "setup", R"("./create_tables.sh")", "",
        "for `piccolo run`: runs once, when all nodes are ready"),
    key<CommandValue, &Top::final, &Section::run>(
        "final", R"("./read_all.sh")", "",
        "for `piccolo run`: runs after the recovery, until it exits with 0"),
    key<HostValue, &Top::setup, &Section::on>("setup_on", R"("db")", "the host `control`",
                                              "`setup` runs on the host of this node or client"),
    key<HostValue, &Top::final, &Section::on>("final_on", R"("db")", "the host `control`",
                                              "`final` runs on the host of this node or client"),
    key<TimeoutValue, &Top::setup_timeout>("setup_timeout", R"("5m")", "2m",
                                           "virtual time for `init`, `ready` and `setup`"),
    key<IsolationValue, &Top::isolation>("isolation", R"("snapshot")", "serializable",
                                         "what the transactions of `@call` must satisfy"),
    key<FlagValue, &Top::has_waits>(
        "has_waits", "true", "false",
        "`final` repeats while `@has` lacks a value, until the recovery times out"),
    key<EnvironmentValue, &Top::setup, &Section::environment>(
        "env", R"({ PORT = "80" })", "", "environment variables of all commands"),
    key<DirectoryValue, &Top::setup, &Section::directory>(
        "directory", R"("..")", "the file's directory", "working directory of the commands"),
    key<SearchPathValue, &Top::setup, &Section::path>(
        "path", R"("/usr/bin:/bin")", "your `PATH`",
        "the `PATH` of commands; `$PWD` is their directory"),
    key<SizeValue, &Top::setup, &Section::memory>("memory", R"("4GiB")", "2GiB",
                                                  "memory of each host"),
    key<SizeValue, &Top::setup, &Section::disk_size>(
        "disk_size", R"("500MB")", "2GiB", "what programs can write to the disk of each host"),
    key<ProcessCountValue, &Top::setup, &Section::processes>("processes", "100", "2048",
                                                             "processes and threads of each host"),
};

constexpr std::array of_nodes_and_clients{
    key<HostCountValue, &Section::count>(
        "count", "3", "one host called NAME",
        "number of hosts, called NAME1, NAME2 and so on; 0 leaves a Compose service out"),
    key<EnvironmentValue, &Section::environment>(
        "env", R"({ PORT = "80" })", "", "additional environment variables of its commands"),
    key<FlagValue, &Section::may_exit>(
        "may_exit", "false", "true",
        "if false, the seed fails when a node exits by itself, or a client does so with an error "
        "or an open request"),
    key<FlagValue, &Section::may_abort>("may_abort", "true", "false",
                                        "treat SIGABRT as an error exit, not as a crash"),
    key<FlagValue, &Section::children_may_crash>(
        "children_may_crash", "true", "false",
        "only a crash of a command's first process fails the seed"),
    key<PatternValue, &Section::never_prints>("never_prints", R"("panic|corrupt")", "",
                                              "a line that matches fails the seed"),
    key<TimeoutValue, &Section::stop_timeout>("stop_timeout", R"("30s")", "the top-level value",
                                              "virtual time between SIGTERM and SIGKILL"),
    key<DirectoryValue, &Section::directory>("directory", R"("..")", "the top-level value",
                                             "working directory of its commands"),
    key<SearchPathValue, &Section::path>("path", R"("/usr/bin:/bin")", "the top-level value",
                                         "the `PATH` of its commands"),
    key<SizeValue, &Section::memory>("memory", R"("4GiB")", "the top-level value",
                                     "memory of its hosts"),
    key<SizeValue, &Section::disk_size>("disk_size", R"("500MB")", "the top-level value",
                                        "what programs can write to the disk of its hosts"),
    key<ProcessCountValue, &Section::processes>("processes", "100", "the top-level value",
                                                "processes and threads of its hosts"),
    key<DependenciesValue, &Section::depends_on>(
        "depends_on", R"(["db"])", "",
        "its `init` and first start wait until these nodes are ready"),
    key<SignalValue, &Section::stop_signal>("stop_signal", R"("SIGINT")", "the image's, or SIGTERM",
                                            "the signal that asks it to stop"),
    key<NamesValue, &Section::aliases>("aliases", R"(["database"])", "", "more names of its hosts"),
    key<AddressValue, &Section::address>("address", R"("172.20.0.5")", "",
                                         "a fixed IP address of its host"),
    key<ImageValue, &Section::container, &Container::image>(
        "image", R"("postgres:17")", "",
        "its hosts have the files of this image, not the machine's"),
    // sections.cpp resolves it, so repro files have what it stands for.
    ProgramKey<Section>{"service", R"("web")", "the name of a service or a node", "",
                        "it has the image and variables of that, as with `docker compose run`",
                        [](const KeyInput& input, Section&) { sim::plain_text(input.value); },
                        [](const Section&) { return std::string(); }},
    key<TextValue, &Section::container, &Container::build_command>(
        "build_command", R"("docker build -t shop .")", "",
        "what `pull` suggests if the image is missing; Piccolo never runs it"),
    key<WordsValue, &Section::container, &Container::entrypoint>(
        "entrypoint", R"(["/bin/sh", "-c"])", "the image's",
        "replaces the entrypoint of the image, and discards its command"),
    key<WordsValue, &Section::container, &Container::command>(
        "command", R"(["postgres", "-N", "20"])", "the image's",
        "replaces the command of the image"),
    key<TextValue, &Section::container, &Container::working_dir>(
        "working_dir", R"("/app")", "the image's", "working directory within the image"),
    key<TextValue, &Section::container, &Container::user>("user", R"("1000:1000")", "the image's",
                                                          "USER[:GROUP] within the image"),
    key<TextValue, &Section::container, &Container::hostname>(
        "hostname", R"("db-primary")", "the host's name", "what `hostname` prints in the image"),
    key<FlagValue, &Section::container, &Container::init_process>(
        "init_process", "true", "false", "as `docker run --init`: PID 1 forwards signals"),
    key<VolumesValue, &Section::mounts>(
        "volumes", R"(["data:/var/lib/data", "./src:/app:ro"])", "the image's",
        "directories that survive `recreate`, and files of the machine within the image"),
    key<TmpfsValue, &Section::mounts>("tmpfs", R"(["/run"])", "",
                                      "directories of the image that are empty at each start"),
    key<FilesValue, &Section::mounts>("files", R"({ "/run/secrets/key" = "text" })", "",
                                      "read-only files to add to the image"),
};

template <std::size_t size>
constexpr auto with_shared_keys(const std::array<ProgramKey<Section>, size>& own) {
  std::array<ProgramKey<Section>, size + of_nodes_and_clients.size()> all{};
  std::ranges::copy(of_nodes_and_clients, std::ranges::copy(own, all.begin()).out);
  return all;
}

constexpr auto of_nodes = with_shared_keys(std::array{
    key<CommandValue, &Section::run>("run", R"("./server --port 80")", "",
                                     "for `piccolo run`: a program under test"),
    key<CommandValue, &Section::init>("init", R"("./server --init")", "",
                                      "runs once before the first start; its files are durable"),
    key<FlagValue, &Section::cache_init>(
        "cache_init", "false", "true",
        "seeds share the files of `init`, unless they depend on the seed"),
    key<CommandValue, &Section::ready>(
        "ready", R"("curl -f localhost")", "",
        "repeated until it exits with 0, before and after the faults"),
    key<PatternValue, &Section::leader>(
        "leader", R"("became leader")", "",
        "the node that printed a matching line last has the role `leader`"),
    key<CommandValue, &Section::upgrade>("upgrade", R"("./server-2 --port 80")", "",
                                         "replaces `run` at a random restart"),
    key<CommandsValue, &Section::actions>(
        "actions", R"(["nginx -s reload"])", "",
        "commands that run on its hosts during the faults, at times that the seed chooses"),
    key<LogChecksValue, &Section::log_checks>(
        "log_checks", R"({ 'leader (\w+), term (\d+)' = "@agree leader $2 $1" })", "",
        "each line that matches a pattern counts as its check; `$1` is the first group"),
    key<FlagValue, &Section::may_panic>(
        "may_panic", "false", "true",
        "a panic or an uncaught exception after a fault is listed, but is no failure"),
    key<LostHostsValue, &Section::may_lose>(
        "may_lose", "1", "0",
        "the system must keep working while this many of its hosts stay down"),
    key<FlagValue, &Section::stress>(
        "stress", "true", "false",
        "the only program is a test, which runs once under each schedule and must exit with 0"),
    key<FlagValue, &Section::checks>("checks", "true", "false",
                                     "its `@` lines count, as those of a client do"),
    key<FlagValue, &Section::trusted>(
        "trusted", "true", "false",
        "a dependency: it gets outages, but no fault that loses its data or steps its clock"),
    key<FlagValue, &Section::durable>(
        "durable", "true", "false",
        "its data survives a clean restart, so the fault `stop` hits it although it is trusted"),
    key<FlagValue, &Section::drains>(
        "drains", "true", "false", "at a clean stop, it must answer each request that it has read"),
    key<FlagValue, &Section::job>("job", "true", "false",
                                  "it runs once, during the setup, and must exit with 0"),
    key<RestartValue, &Section::restart>("restart", R"("on-failure")", "always",
                                         "whether it starts again after it has exited by itself"),
    key<TimeoutValue, &Section::ready_interval>("ready_interval", R"("5s")", "100ms, rising to 2s",
                                                "virtual time before each try of `ready`"),
    key<FlagValue, &Section::stateless>(
        "stateless", "true", "false",
        "each start finds only the files of `init`, and its `volumes`"),
    key<HostValue, &Section::on>("on", R"("db")", "",
                                 "it runs on each host of that node, or on that host"),
});

constexpr auto of_clients = with_shared_keys(std::array{
    key<CommandValue, &Section::run>(
        "run", R"("./client db")", "",
        "for `piccolo run`: a program that uses the nodes during the faults"),
    key<FlagValue, &Section::must_succeed>(
        "must_succeed", "true", "false; true for `--client`",
        "only a fault excuses its errors, and it must exit with 0 after the faults"),
    key<PatternsValue, &Section::outages>(
        "outages", "['ConnectionError', 'timed out']", "",
        "for `must_succeed`: a failed test case with any other message fails the seed"),
    ProgramKey<Section>{"results", R"("target/surefire-reports/*.xml")", ResultsValue::valid,
                        "its last line is the message",
                        "for `must_succeed`: the JUnit files that it writes", &ResultsValue::read,
                        &ResultsValue::text},
    key<FlagValue, &Section::reconnects>(
        "reconnects", "true", "false",
        "with `results` and `outages`: cases that keep failing after a fault fail the seed"),
    key<LocalhostValue, &Section::localhost>(
        "localhost", R"({ 5432 = "db:5432" })", "",
        "these TCP ports of its loopback lead to nodes, over links that get faults"),
    key<WrongAnswerValue, &Section::wrong_answer>("wrong_answer", R"("fail")", "allow",
                                                  "deprecated; use `outages`"),
    key<HostValue, &Section::on>(
        "on", R"("db")", "",
        "it runs on the hosts of that node, or on that host, and shares their disks and faults"),
});

}  // namespace

std::span<const ProgramKey<Top>> top_level_keys() { return of_top_level; }
std::span<const ProgramKey<Section>> node_keys() { return of_nodes; }
std::span<const ProgramKey<Section>> client_keys() { return of_clients; }

}  // namespace piccolo::programs
