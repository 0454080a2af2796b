// Reads and writes `[node.NAME]`, `[client.NAME]` and their keys of the top level, by the table.

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <ranges>
#include <utility>
#include <vector>

#include "borrowed_section.hpp"
#include "compose_keys.hpp"
#include "file_extension.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"
#include "program_keys.hpp"
#include "program_names.hpp"
#include "project_paths.hpp"
#include "scenario/keys.hpp"
#include "scenario/toml_writer.hpp"
#include "secret_keys.hpp"
#include "section_rules.hpp"

namespace piccolo::programs {
namespace {

template <class Owner>
bool read_listed_key(const TomlValue& entry, std::span<const ProgramKey<Owner>> keys, Owner& into,
                     sim::Reading& reading) {
  const auto found = std::ranges::find(keys, entry.key, &ProgramKey<Owner>::name);
  if (found == keys.end()) return false;
  found->read(
      {ConfigValue(entry, found->name, found->example, reading.problems), reading.source_name},
      into);
  return true;
}

// Only the keys whose values differ from `defaults`.
template <class Owner>
void write_keys(std::span<const ProgramKey<Owner>> keys, const Owner& of, const Owner& defaults,
                sim::TomlWriter& out) {
  for (const ProgramKey<Owner>& each : keys) {
    const std::string text = each.text(of);
    if (!text.empty() && text != each.text(defaults)) out.line(each.name, text);
  }
}

// Returns false if a key is unknown.
bool read_entries(const TomlValue& section, bool is_node, sim::ProgramSection& program,
                  sim::Reading& reading) {
  const auto keys = is_node ? node_keys() : client_keys();
  bool are_known = true;
  for (const TomlValue& entry : section.items) {
    if (read_listed_key(entry, keys, program, reading)) continue;
    std::vector<std::string_view> names;
    for (const auto& each : keys) names.push_back(each.name);
    sim::report_stray(entry, is_node ? "node.NAME" : "client.NAME", names, reading);
    are_known = false;
  }
  return are_known;
}

// Removes the sections of the services with `count = 0`. Their other keys must still be valid, and
// count for those who name them in `service`.
TomlValue without_left_out(TomlValue root, ComposeServices& services, sim::Reading& reading) {
  if (services.names.empty()) return root;
  for (TomlValue& group : root.items) {
    if (group.key != "node" && group.key != "client") continue;
    for (TomlValue section : group.items | std::views::filter(is_left_out)) {
      if (const auto found = find_name(section.key, services.names); !found) {
        reading.problems.report(
            section.key_at, fmt::format("`count = 0` leaves a service out, but `{}` is none; {}",
                                        printable(section.key), found.error()));
      }
      std::erase_if(section.items, [](const TomlValue& each) { return each.key == "count"; });
      sim::ProgramSection unused;
      const auto lent = std::ranges::find(services.idle, section.key, &sim::ProgramSection::name);
      read_entries(section, group.key == "node", lent != services.idle.end() ? *lent : unused,
                   reading);
    }
    std::erase_if(group.items, is_left_out);
  }
  return root;
}

// `lenders`: what the key `service` can name.
sim::ProgramSection read_program(const TomlValue& section, bool is_node,
                                 const ComposeServices& services,
                                 std::span<const sim::ProgramSection> lenders,
                                 sim::Reading& reading) {
  const auto keys = is_node ? node_keys() : client_keys();
  const auto service =
      std::ranges::find(services.sections, section.key, &sim::ProgramSection::name);
  const bool is_service = service != services.sections.end();
  sim::ProgramSection program = is_service ? *service : sim::ProgramSection{section.key};
  const bool borrows = section.find("service") != nullptr;
  if (borrows) program = borrowed_section(section, services, lenders, reading.problems);
  if (!is_program_name(section.key)) {
    reading.problems.report(
        section.key_at,
        fmt::format("`{}` cannot be the name of a host; use letters, digits, `-` and `.`",
                    printable(section.key)));
  }
  // Perhaps a misspelled `run`, which has a better message.
  const bool has_stray = !read_entries(section, is_node, program, reading);
  if (is_service || borrows) drop_overridden(program);
  if (borrows && !has_stray && !program.run && !program.container.command &&
      section.find("entrypoint") == nullptr) {
    reading.problems.report(section.find("service")->at,
                            fmt::format("`{}` does not get the command of this service; add `run`",
                                        printable(section.key)));
  }
  if (borrows) return program;
  if (section.find("run") != nullptr || program.container.image || has_stray) return program;
  const auto found = find_name(section.key, services.sections, &sim::ProgramSection::name);
  reading.problems.report(section.key_at,
                          found || services.sections.empty()
                              ? fmt::format("`{}` has no `run`; add it, for example `run = {}`",
                                            printable(section.key), keys.front().example)
                              : fmt::format("`{}` is not a service, and has no `run`; {}",
                                            printable(section.key), found.error()));
  return program;
}

// The services and sections that have no `service` themselves. Their problems are reported later.
std::vector<sim::ProgramSection> lenders_in(const TomlValue& root, const ComposeServices& services,
                                            std::string_view source_name) {
  std::vector<sim::ProgramSection> lenders = services.idle;
  sim::Reading unreported{source_name, {}, {}};
  for (const TomlValue& group : root.items) {
    if (group.key != "node" && group.key != "client") continue;
    for (const TomlValue& each : group.items) {
      if (each.is_section() && each.find("service") == nullptr)
        lenders.push_back(read_program(each, group.key == "node", services, {}, unreported));
    }
  }
  return lenders;
}

// `section` is `node` or `client`.
void read_programs(const TomlValue& section, const ComposeServices& services,
                   std::span<const sim::ProgramSection> lenders, sim::Programs& programs,
                   sim::Reading& reading) {
  if (!require_section(section, reading.problems)) return;
  const bool is_node = section.key == "node";
  for (const TomlValue& entry : section.items) {
    if (!entry.is_section()) {
      return reading.problems.report(
          entry.key_at, fmt::format("`[{0}]` needs a name; write `[{0}.NAME]`", section.key));
    }
    (is_node ? programs.nodes : programs.clients)
        .push_back(read_program(entry, is_node, services, lenders, reading));
  }
}

// Gives each service that has no section an empty `[node.NAME]`, at the place of `compose`.
// Services come first and keep their order, so that adding a section does not change a run.
TomlValue with_sections_of(const ComposeServices& services, TomlValue root) {
  if (services.sections.empty()) return root;
  const TextPosition at = root.find("compose")->key_at;
  const auto empty_section = [at](const std::string& name) {
    TomlValue section;
    section.key = name;
    section.at = section.key_at = at;
    return section;
  };
  if (root.find("node") == nullptr) root.items.push_back(empty_section("node"));
  const TomlValue* const clients = root.find("client");
  std::vector<TomlValue>& nodes = std::ranges::find(root.items, "node", &TomlValue::key)->items;
  std::vector<TomlValue> others = std::exchange(nodes, {});
  for (const sim::ProgramSection& service : services.sections) {
    if (clients != nullptr && clients->find(service.name) != nullptr) continue;
    const auto own = std::ranges::find(others, service.name, &TomlValue::key);
    nodes.push_back(own != others.end() ? *own : empty_section(service.name));
    if (own != others.end()) others.erase(own);
  }
  nodes.insert(nodes.end(), others.begin(), others.end());
  return root;
}

// The health checks get their time in addition to the rest of the setup.
void extend_setup(const ComposeServices& services, sim::Programs& programs) {
  using namespace std::chrono_literals;
  if (programs.setup_timeout || services.time_until_healthy == 0s) return;
  programs.setup_timeout = std::min<Duration>(services.time_until_healthy + 2min, 24h);
}

// At its key, or as near to it as the file has anything.
void report_in_file(const SectionProblem& problem, const TomlValue& root,
                    const ComposeServices& services, Problems& problems) {
  const TomlValue* near = &root;
  for (const char* const group : {"node", "client"}) {
    const TomlValue* const all = root.find(group);
    if (all != nullptr && all->find(problem.section) != nullptr) near = all->find(problem.section);
  }
  const TomlValue* const entry = near->find(problem.key);
  if (entry == nullptr && services.places.contains(problem.section))
    fail_in_service(services, problem.section, problem.what);
  problems.report(entry != nullptr ? entry->at : near->key_at, problem.what);
}

std::vector<sim::ScenarioKey> describe_keys() {
  std::vector<sim::ScenarioKey> all;
  const auto add = [&all](const char* section, const auto& keys) {
    for (const auto& each : keys) {
      all.push_back({section, std::string(each.name), std::string(each.valid),
                     std::string(each.by_default), std::string(each.about)});
    }
  };
  add("", top_level_keys());
  add("", compose_keys());
  add("node.NAME", node_keys());
  add("client.NAME", client_keys());
  return all;
}

}  // namespace

std::span<const sim::ScenarioKey> FileExtension::keys() const {
  static const std::vector<sim::ScenarioKey> all = describe_keys();
  return all;
}

bool FileExtension::read_entry(const TomlValue& entry, sim::Scenario& scenario,
                               sim::Reading& reading) const {
  const bool is_read_later =
      entry.key == "node" || entry.key == "client" ||
      std::ranges::count(compose_keys(), entry.key, &ProgramKey<ComposeRequest>::name) > 0;
  return is_read_later || read_listed_key(entry, top_level_keys(), scenario.programs, reading);
}

// Reads the sections over the services of `compose`. Gives each program the values of the top level
// that it does not set itself. Directories then begin at the working directory, not at the file's.
void FileExtension::finish_reading(const TomlValue& written, std::string_view file,
                                   sim::Scenario& scenario, sim::Reading& reading) const {
  sim::Programs& programs = scenario.programs;
  ComposeServices services = services_of(*this, written, file, reading);
  // Without its service, a section would seem incomplete.
  if (written.find("compose") != nullptr && reading.problems.first("")) return;
  const TomlValue root = with_sections_of(services, without_left_out(written, services, reading));
  const std::vector<sim::ProgramSection> lenders = lenders_in(root, services, reading.source_name);
  for (const char* const group : {"node", "client"}) {
    if (const TomlValue* const all = root.find(group))
      read_programs(*all, services, lenders, programs, reading);
  }
  add_secrets_of_services(services, root, programs);
  extend_setup(services, programs);
  check_program_names(root, programs, reading.problems);
  if (programs == sim::Programs()) return;
  if (!reading.problems.first(reading.source_name)) {
    if (const auto problem = find_section_problem(programs))
      report_in_file(*problem, root, services, reading.problems);
  }
  const std::filesystem::path of_file = std::filesystem::path(file).parent_path();
  const sim::ProgramSection shared = programs.setup;
  for (sim::ProgramSection* const each : programs.sections()) {
    if (each->path.empty()) each->path = shared.path;
    if (each->directory.empty()) each->directory = shared.directory;
    each->directory = each->directory.empty() ? of_file : of_file / each->directory;
    make_sources_absolute(*each);
  }
  programs.final.environment = shared.environment;
}

void FileExtension::write(const sim::Scenario& scenario, sim::TomlWriter& out) const {
  const sim::Programs& programs = scenario.programs;
  write_keys(top_level_keys(), programs, sim::Programs(), out);
  const sim::ProgramSection inherited{
      .name = {}, .directory = programs.setup.directory, .path = programs.setup.path};
  for (const sim::ProgramSection& node : programs.nodes) {
    out.section(fmt::format("[node.{}]", sim::toml_key(node.name)));
    write_keys(node_keys(), node, inherited, out);
  }
  for (const sim::ProgramSection& client : programs.clients) {
    out.section(fmt::format("[client.{}]", sim::toml_key(client.name)));
    write_keys(client_keys(), client, inherited, out);
  }
}

}  // namespace piccolo::programs
