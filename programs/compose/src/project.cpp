#include "project.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <set>
#include <utility>

#include "env_file.hpp"
#include "merge.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/config/text_input.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/sim/usage.hpp"
#include "variables.hpp"
#include "yaml.hpp"

namespace piccolo::compose {
namespace {

constexpr std::size_t files_max = 1000;
constexpr std::size_t services_max = 256;

void check_top_level(const Value& document) {
  constexpr std::array<std::string_view, 9> known{"services", "volumes", "networks",
                                                  "secrets",  "configs", "include",
                                                  "name",     "version", "models"};
  for (const Value& entry : document.entries()) {
    const auto found = find_name(entry.key, known);
    if (found || entry.key.starts_with("x-")) continue;
    const bool is_service = entry.kind == Value::Kind::mapping &&
                            (entry.find("image") != nullptr || entry.find("build") != nullptr);
    entry.key_place.fail(fmt::format("`{}` is not a key of the top level; {}", printable(entry.key),
                                     is_service ? "indent it below `services:`" : found.error()));
  }
}

}  // namespace

std::string directory_of(const std::string& path) { return path_from(path, ".."); }

bool is_file(const std::string& path) {
  return S_ISREG(os::current_tree()->status(path).value_or(os::TreeEntry()).mode);
}

Project::Project(const programs::ComposeRequest& request)
    : is_outline_(request.is_outline), origin_(request.files.front().place) {
  const std::vector<File> files = choose_files(request);
  Variables& variables = variables_.front();
  std::vector<Value> documents;
  for (const File& each : files) {
    including_.push_back(each.path);
    std::ranges::move(parse(each, directory_, variables), std::back_inserter(documents));
  }
  const Place start{&sources_[sources_.size() - files.size()]};
  choose_name(documents, variables);
  root_ = combine(std::move(documents));
  if (root_.entries_of("services").empty())
    start.fail("there are no services; add them below `services:`");
  if (root_.entries_of("services").size() > services_max)
    start.fail(fmt::format("there are more than {} services; remove some", services_max));
  for (const Value& each : root_.entries_of("services")) {
    if (each.kind != Value::Kind::mapping) each.fail_as_not("its keys below it, such as `image:`");
  }
}

const Value* Project::service(std::string_view name) const {
  return root_.find("services")->find(name);
}

Variables Project::environment_of(const Value& service) {
  Variables own;
  std::vector<std::string> removed;
  for (const Value& each : service.entries_of("environment")) {
    if (each.kind == Value::Kind::null) {
      const Text* const inherited = find_variable(*each.place.source->variables, each.key);
      if (inherited != nullptr) budget_.charge(each.place, 0, inherited->text.size());
      if (inherited != nullptr) own[each.key] = *inherited;
      if (inherited == nullptr) removed.push_back(each.key);
      continue;
    }
    own[each.key] = {each.text()};
    if (each.key.empty() || each.key.find_first_of("= ") != std::string::npos)
      each.key_place.fail("this is not a variable; write `NAME: value` or `- NAME=value`");
  }
  Variables all;
  std::set<std::string> seen;
  for (const Value& each : service.list_of("env_file")) {
    const bool is_long = each.kind == Value::Kind::mapping;
    const File file{(is_long ? each.required("path") : each).path(), each.place.text()};
    if (is_long && !each.flag_of("required", true) && !is_file(file.path)) continue;
    if (!seen.insert(file.path).second) continue;
    const Value* const format = is_long ? each.find("format") : nullptr;
    if (format != nullptr && format->text() != "raw") format->fail_as_not("`raw`, or remove it");
    const Lookup outer = [&](std::string_view name) {
      const Text* const found = find_variable(*each.place.source->variables, name);
      return found != nullptr ? found : find_variable(own, name);
    };
    add_env_file(file, format != nullptr ? EnvFormat::raw : EnvFormat::dotenv, outer, all, true);
  }
  for (const std::string& each : removed) all.erase(each);
  own.merge(all);
  return own;
}

// One path or a list of them.
std::vector<Project::File> Project::files_in(const Value* paths) {
  std::vector<File> files;
  if (paths == nullptr) return files;
  for (const Value& each : paths->kind == Value::Kind::list ? paths->list() : std::span(paths, 1)) {
    if (each.text().contains("://") || each.text().starts_with("git@"))
      each.place.fail("Piccolo reads no remote files; download it, and give its path");
    files.push_back({each.path(), each.place.text()});
  }
  return files;
}

std::string Project::read(const File& file) {
  const auto fail = [&file](std::string_view problem) {
    throw sim::UsageError(fmt::format("{}: cannot read `{}`: {}", file.named_at,
                                      printable(shown_path(file.path), 200), problem));
  };
  if (++files_read_ > files_max) fail("the project reads more than 1,000 files; use fewer");
  const std::optional<os::TreeEntry> status = os::current_tree()->status(file.path);
  if (!status) fail("there is no such file; create it, or correct the path");
  if (!S_ISREG(status->mode)) fail("it is not a regular file; name a file");
  const std::optional<std::string> bytes =
      status->size > file_bytes_max ? std::nullopt
                                    : os::current_tree()->read(file.path, file_bytes_max);
  if (status->size > file_bytes_max) fail("it is larger than 1 MiB; split it");
  if (!bytes) fail("it cannot be opened; check its permissions");
  auto text = clean_text(*bytes);
  if (!text) fail(text.error());
  const Source source{shown_path(file.path)};
  budget_.charge({&source}, 0, text->size());
  return std::move(*text);
}

void Project::add_env_file(const File& file, EnvFormat format, const Lookup& outer, Variables& into,
                           bool is_of_service) {
  const std::string text = read(file);
  EnvFile added{{.file = file.path, .is_raw = format == EnvFormat::raw}, {}, is_of_service};
  for (const std::string& name :
       read_env_file(text, {shown_path(file.path)}, format, outer, into, budget_))
    added.variables[name] = into.at(name);
  for (const EnvFile& each : env_files_) {
    if (text.contains('$') && each.source.file != file.path &&
        std::ranges::count(added.source.context, each.source.file) == 0)
      added.source.context.insert(
          each.is_of_service ? added.source.context.begin() : added.source.context.end(),
          each.source.file);
  }
  env_files_.push_back(std::move(added));
}

bool Project::has_used(std::string_view variable, std::string_view value) const {
  return std::ranges::any_of(variables_, [&](const Variables& each) {
    const auto found = each.find(variable);
    return found != each.end() && found->second.was_looked_up && found->second.text == value;
  });
}

std::vector<Value> Project::parse(const File& file, const std::string& directory,
                                  const Variables& variables) {
  const std::string text = read(file);
  yaml_text_ += text + "\n";
  sources_.push_back({shown_path(file.path), directory, &variables, is_outline_});
  std::vector<Value> documents = parse_yaml(text, sources_.back(), budget_);
  std::erase_if(documents, [](const Value& each) { return each.kind == Value::Kind::null; });
  return documents;
}

// `outer` wins over the files.
Variables Project::with_env_files(Variables outer, const std::vector<File>& files) {
  const Lookup lookup = [&outer](std::string_view name) { return find_variable(outer, name); };
  Variables of_files;
  for (const File& each : files) add_env_file(each, EnvFormat::dotenv, lookup, of_files, false);
  outer.merge(of_files);
  return outer;
}

void Project::choose_name(const std::vector<Value>& documents, Variables& variables) {
  std::string name = std::filesystem::path(directory_).filename();
  for (const Value& document : documents) {
    const Value* const given = document.find("name");
    if (given == nullptr) continue;
    Value copy = *given;
    interpolate_values(copy, budget_);
    if (!copy.scalar.text.empty()) name = copy.scalar.text;
  }
  Text& variable = variables["COMPOSE_PROJECT_NAME"];
  for (const char each : variable.text.empty() ? name : variable.text) {
    const auto byte = static_cast<unsigned char>(each);
    if (std::isalnum(byte) != 0 || (!name_.empty() && (each == '_' || each == '-')))
      name_ += static_cast<char>(std::tolower(byte));
  }
  variable = {name_};
}

void Project::prepare(Value& document) {
  check_top_level(document);
  interpolate_values(document, budget_);
  if (document.entries_of("services").empty()) return;
  for (Value& service : document.entry("services")->items) {
    constexpr std::string_view letters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    if (service.key.empty() || service.key.find_first_not_of(letters) != std::string::npos) {
      service.key_place.fail(
          fmt::format("`{}` cannot be the name of a service; use letters, digits, `.`, `_` and `-`",
                      printable(service.key)));
    }
    normalise_service(service);
  }
}

Value Project::combine(std::vector<Value> documents) {
  Value all;
  for (Value& document : documents) {
    prepare(document);
    for (const Value& each : document.list_of("include")) merge(all, included(each));
    if (Value* const services = document.entry("services")) {
      for (Value& service : services->items) extend(service, *services);
    }
    merge(all, std::move(document));
  }
  apply_tags(all);
  return all;
}

// It is a project of its own, with its own directory and `.env`.
Value Project::included(const Value& entry) {
  const bool is_long = entry.kind == Value::Kind::mapping;
  const std::vector<File> files = files_in(is_long ? &entry.required("path") : &entry);
  if (files.empty()) entry.fail_as_not("a path");
  const Value* const given = is_long ? entry.find("project_directory") : nullptr;
  const std::string directory = given != nullptr ? given->path() : directory_of(files.front().path);
  const Variables& outer = *entry.place.source->variables;
  for (const auto& [name, value] : outer) budget_.charge(entry.place, 0, 128 + value.text.size());
  const std::vector<File> env_files = files_in(is_long ? entry.find("env_file") : nullptr);
  const Variables& variables = variables_.emplace_back(
      with_env_files(outer, env_files.empty() ? default_env_file(directory) : env_files));
  const std::size_t depth = including_.size();
  check_depth(entry.place, depth);
  std::vector<Value> documents;
  for (const File& each : files) {
    if (std::ranges::count(including_, each.path) > 0) {
      entry.place.fail(fmt::format("`{}` includes itself through this line; remove it",
                                   printable(shown_path(each.path), 200)));
    }
    std::ranges::move(parse(each, directory, variables), std::back_inserter(documents));
  }
  including_.push_back(files.front().path);
  Value project = combine(std::move(documents));
  including_.pop_back();
  return project;
}

// `services`: those of the file that has this one.
void Project::extend(Value& service, Value& services) {
  const Value* const extends = service.find("extends");
  if (extends == nullptr) return;
  if (std::ranges::count(extending_, &service) > 0) {
    extends->place.fail(fmt::format("`{}` extends itself through this line; remove an `extends`",
                                    printable(service.key)));
  }
  check_depth(extends->place, extending_.size());
  extending_.push_back(&service);
  Value merged = base_of(*extends, services);
  extending_.pop_back();
  std::erase_if(service.items, [](const Value& each) { return each.key == "extends"; });
  merged.key = service.key;
  merged.key_place = service.key_place;
  merged.place = service.place;
  const Value::Tag tag = std::exchange(service.tag, Value::Tag::none);
  merge(merged, std::move(service));
  merged.tag = tag;
  service = std::move(merged);
}

Value Project::base_of(const Value& extends, Value& services) {
  const bool is_long = extends.kind == Value::Kind::mapping;
  const Value& name = is_long ? extends.required("service") : extends;
  Value* others = &services;
  for (const File& file : files_in(is_long ? extends.find("file") : nullptr)) {
    const Variables& variables = *extends.place.source->variables;
    const auto [cached, is_new] = extended_files_.try_emplace({file.path, &variables});
    if (is_new) {
      for (Value& document : parse(file, directory_of(file.path), variables)) {
        prepare(document);
        merge(cached->second, std::move(document));
      }
    }
    others = cached->second.entry("services");
  }
  Value* const base = others != nullptr ? others->entry(name.text()) : nullptr;
  if (base == nullptr) {
    name.place.fail(fmt::format("there is no service `{}` in {} file; correct the name, or `file`",
                                printable(name.text()), others == &services ? "this" : "that"));
  }
  extend(*base, *others);
  budget_.charge_copy(extends.place, *base, 0);
  Value copy = *base;
  apply_tags(copy);
  return copy;
}

}  // namespace piccolo::compose
