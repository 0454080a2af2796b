#include "compose_keys.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>

#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/usage.hpp"
#include "scenario/keys.hpp"

namespace piccolo::programs {
namespace {

// A string, or a list of them.
template <std::vector<sim::ShellCommand> ComposeRequest::* member>
void read_texts(const KeyInput& input, ComposeRequest& into) {
  const TomlValue& all = input.value.value();
  const bool is_list = all.type == TomlValue::Type::list;
  for (const TomlValue& entry : is_list ? std::span(all.items) : std::span(&all, 1)) {
    const std::string* const text =
        is_list ? sim::plain_text(entry, input.value) : sim::plain_text(input.value);
    if (text != nullptr) (into.*member).push_back({*text, place(input.source_name, entry.at)});
  }
}

constexpr auto of_compose = std::to_array<ProgramKey<ComposeRequest>>({
    {"compose", R"("compose.yaml")", "a path relative to the file, or a list of them", "",
     "for `piccolo run`: Compose files, whose services become nodes",
     read_texts<&ComposeRequest::files>, nullptr},
    {"compose_profiles", R"(["test"])", "a list of names", "`$COMPOSE_PROFILES`",
     "the services of these profiles run, too", read_texts<&ComposeRequest::profiles>, nullptr},
    {"compose_env_file", R"("test.env")", "a path relative to the file, or a list of them",
     "`.env` beside the first Compose file", "the variables of the Compose files",
     read_texts<&ComposeRequest::env_files>, nullptr},
    {"compose_ignore", R"(["ulimits", "db.cap_add"])", "a list of KEY or SERVICE.KEY", "",
     "keys of the Compose files that are ignored instead of refused",
     read_texts<&ComposeRequest::ignored>, nullptr},
});

void add_sections(const TomlValue* group, ComposeRequest& request, Problems& problems) {
  using Section = ComposeRequest::Section;
  if (group == nullptr || !group->is_section()) return;
  for (const TomlValue& each : group->items) {
    if (is_left_out(each)) {
      request.left_out.insert(each.key);
      continue;
    }
    if (const TomlValue* const lender = each.find("service")) request.lent.insert(lender->text);
    Section section{.is_client = group->key == "client"};
    if (const TomlValue* const job = each.find("job")) section.is_job = job->boolean;
    if (const TomlValue* const image = each.find("image"))
      section.image = image->text.empty() ? Section::Image::none : Section::Image::own;
    if (request.sections.emplace(each.key, section).second) continue;
    problems.report(each.key_at, "a node has this name, too; rename or remove one of them");
  }
}

std::optional<ComposeRequest> request_in(const TomlValue& root, std::string_view file,
                                         sim::Reading& reading) {
  ComposeRequest request;
  const TomlValue* const files = root.find("compose");
  for (const ProgramKey<ComposeRequest>& key : of_compose) {
    const TomlValue* const entry = root.find(key.name);
    if (entry == nullptr) continue;
    const ConfigValue value(*entry, key.name, key.example, reading.problems);
    key.read({value, reading.source_name}, request);
    if (request.files.empty())
      value.report(R"(no Compose file is named; write `compose = "compose.yaml"`)");
  }
  if (request.files.empty()) return std::nullopt;
  request.finds_override = files->type == TomlValue::Type::string;
  for (auto* const paths : {&request.files, &request.env_files}) {
    for (sim::ShellCommand& each : *paths)
      each.text = std::filesystem::path(file).parent_path() / each.text;
  }
  add_sections(root.find("node"), request, reading.problems);
  add_sections(root.find("client"), request, reading.problems);
  request.environment = user_environment();
  return request;
}

// Repro files must be able to hold it, so each value has to pass as that of its key.
void check_values(const sim::ProgramSection& section, const ComposeServices& services) {
  const sim::ProgramSection defaults;
  for (const ProgramKey<sim::ProgramSection>& key : node_keys()) {
    const std::string text = key.text(section);
    if (text.empty() || text == key.text(defaults)) continue;
    Problems problems;
    sim::ProgramSection copy;
    if (const auto root = parse_toml("key = " + text)) {
      key.read({ConfigValue(root->items.front(), key.name, key.example, problems), ""}, copy);
    } else {
      problems.report({}, fmt::format("its `{}` is not UTF-8; save its files as UTF-8", key.name));
    }
    if (const auto problem = problems.first(""))
      fail_in_service(services, section.name, problem->substr(problem->find(' ') + 1));
  }
}

template <class Item, class NameOf>
void keep_last(std::vector<Item>& items, const NameOf& name_of) {
  std::set<std::string> seen;
  std::vector<Item> kept;
  for (auto each = items.rbegin(); each != items.rend(); ++each) {
    if (seen.insert(std::invoke(name_of, *each)).second) kept.push_back(std::move(*each));
  }
  items.assign(kept.rbegin(), kept.rend());
}

}  // namespace

std::span<const ProgramKey<ComposeRequest>> compose_keys() { return of_compose; }

bool is_left_out(const TomlValue& section) {
  const TomlValue* const count = section.find("count");
  return count != nullptr && count->type == TomlValue::Type::integer && count->integer == 0;
}

std::vector<std::string> user_environment() {
  std::vector<std::string> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) variables.emplace_back(*entry);
  return variables;
}

ComposeServices services_of(const FileExtension& extension, const TomlValue& root,
                            std::string_view file, sim::Reading& reading) {
  const std::optional<ComposeRequest> request = request_in(root, file, reading);
  if (!request || reading.problems.first("")) return {};
  std::optional<ComposeServices> services = extension.read_compose(*request);
  if (!services) {
    reading.problems.report(root.find("compose")->key_at,
                            "this program reads no Compose files; use `piccolo run`, or the "
                            "output of `piccolo run scenario show` for this file");
    return {};
  }
  for (const sim::ProgramSection& each : services->sections) check_values(each, *services);
  for (const sim::ProgramSection& each : services->idle) check_values(each, *services);
  return std::move(*services);
}

std::string compose_note(const FileExtension& extension, const std::string& file) {
  const os::TreeScope scope;
  os::use_tree(nullptr);  // a note adds nothing to what the runs have read
  const auto root =
      parse_toml(os::current_tree()->read(file, sim::scenario_bytes_max).value_or(""));
  sim::Reading reading{file, {}, {}};
  return root ? services_of(extension, *root, file, reading).note : "";
}

void fail_in_service(const ComposeServices& services, const std::string& name,
                     const std::string& problem) {
  throw sim::UsageError(
      fmt::format("{}: in the service `{}`: {}", services.places.at(name), name, problem));
}

void drop_overridden(sim::ProgramSection& section) {
  keep_last(section.environment,
            [](const std::string& each) { return each.substr(0, each.find('=')); });
  keep_last(section.depends_on, &sim::ProgramSection::Dependency::node);
  keep_last(section.mounts, &sim::ProgramSection::Mount::target);
}

}  // namespace piccolo::programs
