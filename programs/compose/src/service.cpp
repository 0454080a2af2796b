#include "service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "mounts.hpp"
#include "piccolo/sim/usage.hpp"
#include "scalars.hpp"

namespace piccolo::compose {
namespace {

using Use = programs::ComposeRequest::Section;
using sim::ProgramSection;

const Value* either(const Value& service, std::string_view path, std::string_view other) {
  const Value* const first = service.find_path(path);
  return first != nullptr ? first : service.find_path(other);
}

std::vector<std::string> texts_in(std::span<const Value> items) {
  std::vector<std::string> texts;
  texts.reserve(items.size());
  for (const Value& each : items) texts.push_back(each.text());
  return texts;
}

std::optional<std::vector<std::string>> words_in(const Value* command, Findings& findings) {
  if (command == nullptr) return std::nullopt;
  if (command->kind == Value::Kind::list) return texts_in(command->list());
  std::optional<Words> split = split_command(command->text());
  if (!split) {
    command->place.fail(
        fmt::format("`{}` has an open quote, or a parenthesis outside of quotes; write it as a "
                    "list, or as `sh -c '...'`",
                    command->key));
  }
  if (split->stopped_at != '\0') {
    findings.ignore(fmt::format("what follows `{}` in {} (as in Docker, it has no shell)",
                                split->stopped_at, command->place.text()));
  }
  return std::move(split->words);
}

void read_image(const Value& service, const Project& project, ProgramSection::Container& into) {
  const Value* const image = service.find("image");
  const Value* const build = service.find("build");
  if (image != nullptr && !image->text().empty()) {
    const bool is_path = image->text().find_first_of("./") == 0;
    into.image = {is_path ? image->path() : image->text(), image->place.text()};
  } else if (build != nullptr) {
    if (project.name().empty())
      build->key_place.fail("the image has the project's name, which is empty; add `name: app`");
    into.image = {project.name() + project.image_separator() + service.key,
                  build->key_place.text()};
  } else {
    service.key_place.fail(
        fmt::format("`{}` has neither `image` nor `build`; add one", service.key));
  }
  if (build == nullptr) return;
  std::vector<std::string> words = project.docker_command();
  words.insert(words.end(), {"build", service.key});
  into.build_command = join_command(words);
}

void read_container(const Value& service, Findings& findings, ProgramSection::Container& into) {
  into.entrypoint = words_in(service.find("entrypoint"), findings);
  into.command = words_in(service.find("command"), findings);
  into.working_dir = service.text_of("working_dir");
  if (!into.working_dir.empty() && !into.working_dir.starts_with('/'))
    service.find("working_dir")->fail_as_not("an absolute path");
  into.user = service.text_of("user");
  into.hostname = service.text_of("hostname");
  into.init_process = service.flag_of("init");
}

void check_platform(const Value& service, Findings& findings) {
  const std::string platform = service.text_of("platform");
  if (platform.empty() || platform == "linux" || platform.contains("amd64") ||
      platform.contains("x86_64"))
    return;
  findings.refuse("platform", service.find("platform")->place, "images are for linux/amd64");
}

// "none" turns off that of the image, and an empty one leaves it.
sim::ShellCommand ready_of(const Value& check) {
  const Value* const test = check.find("test");
  if (check.flag_of("disable")) return {"none", check.place.text()};
  if (test == nullptr) return {};
  std::vector<std::string> words = test->kind == Value::Kind::list
                                       ? texts_in(test->list())
                                       : std::vector<std::string>{"CMD-SHELL", test->text()};
  if (words.empty()) return {};
  if (words.front() == "NONE") return {"none", test->place.text()};
  if (words.size() < 2 || (words.front() != "CMD" && words.front() != "CMD-SHELL"))
    test->place.fail("`test` must be a string, or begin with `CMD` or `CMD-SHELL`; add that");
  if (words.front() == "CMD-SHELL") words.insert(words.begin() + 1, {"/bin/sh", "-c"});
  return {join_command(std::span(words).subspan(1)), test->place.text()};
}

// 0 if it is not given, which Docker takes for the default.
Duration time_in(const Value& mapping, std::string_view key) {
  const Value* const value = mapping.find(key);
  return value != nullptr ? duration_in(*value) : Duration(0);
}

void read_health(const Value& check, ProgramSection& section) {
  section.ready = ready_of(check);
  if (section.ready.text == "none") return;
  Duration interval = time_in(check, "start_interval");
  if (interval == Duration(0) || time_in(check, "start_period") == Duration(0))
    interval = time_in(check, "interval");
  // Docker's defaults matter: `pg_isready` also succeeds while the entrypoint still initialises.
  if (interval == Duration(0) && section.ready)
    interval = std::chrono::seconds(time_in(check, "start_period") > Duration(0) ? 5 : 30);
  if (interval > Duration(0)) section.ready_interval = interval;
}

ProgramSection::Restart restart_of(const Value& service, bool is_job, Findings& findings) {
  using enum ProgramSection::Restart;
  const Value* const value = either(service, "deploy.restart_policy.condition", "restart");
  if (value == nullptr || value->text().empty()) return is_job ? no : on_failure;
  const std::string& text = value->text();
  if (text == "no" || text == "none" || text == "false") return no;
  if (text == "always" || text == "unless-stopped" || text == "any") return always;
  if (text.starts_with("on-failure:")) {
    findings.ignore("the limit of restart");
  } else if (text != "on-failure") {
    value->fail_as_not(value->key == "restart" ? "`no`, `always`, `on-failure` or `unless-stopped`"
                                               : "`none`, `on-failure` or `any`");
  }
  return on_failure;
}

void read_limits(const Value& service, ProgramSection& section) {
  if (const Value* const memory = either(service, "deploy.resources.limits.memory", "mem_limit")) {
    const std::int64_t bytes = std::min(bytes_in(*memory), std::int64_t{1} << 40U);
    if (bytes > 0 && bytes < 6 << 20) memory->fail_as_not("at least `6m`, as Docker demands");
    if (bytes > 0) section.memory = static_cast<std::uint64_t>(bytes);
  }
  if (const Value* const pids = either(service, "deploy.resources.limits.pids", "pids_limit")) {
    const std::int64_t count = std::min<std::int64_t>(integer_in(*pids, -1, INT32_MAX), 30'000);
    if (count > 0) section.processes = static_cast<std::uint32_t>(count);
  }
  if (const Value* const grace = service.find("stop_grace_period"))
    section.stop_timeout = std::max(duration_in(*grace), Duration(1));
  section.stop_signal = service.text_of("stop_signal");
}

void read_names(const Value& service, Findings& findings, ProgramSection& section) {
  add_alias(section, service.text_of("container_name"));
  add_alias(section, service.text_of("hostname"));
  if (const std::string mode = service.text_of("network_mode");
      !mode.empty() && mode != "bridge" && mode != "default") {
    findings.refuse("network_mode", service.find("network_mode")->key_place,
                    "each service has its own host on one network");
  }
  for (const Value& network : service.entries_of("networks")) {
    if (network.key != "default") findings.ignore("network separation");
    findings.check_keys(network, "networks");
    for (const Value& alias : network.list_of("aliases")) add_alias(section, alias.text());
    const Value* const address = network.find("ipv4_address");
    if (address == nullptr) continue;
    if (section.address.empty() && section.count == 0) {
      section.address = address->text();
    } else {
      findings.refuse("networks.ipv4_address", address->place,
                      "a service has one fixed address at most, and then no replicas");
    }
  }
}

void read_environment(const Value& service, Use use, Project& project, ProgramSection& section) {
  for (const auto& [name, value] : project.environment_of(service)) {
    if (name == "PATH" && use.image == Use::Image::none) continue;
    if (!value.unset.empty()) throw sim::UsageError(value.unset);
    section.environment.push_back(name + "=" + value.text);
  }
}

bool has_tmpfs(const Value& service) {
  const auto is_tmpfs = [](const Value& volume) {
    const Value* const type = volume.kind == Value::Kind::mapping ? volume.find("type") : nullptr;
    return type != nullptr && type->scalar.text == "tmpfs";
  };
  const Value* const volumes = service.find("volumes");
  return service.find("tmpfs") != nullptr ||
         (volumes != nullptr && std::ranges::any_of(volumes->items, is_tmpfs));
}

}  // namespace

ProgramSection section_of(const Value& service, Use use, Project& project, Findings& findings) {
  ProgramSection section{service.key};
  findings.check_keys(service, "");
  for (const Value& each : service.list_of("env_file")) {
    if (each.kind == Value::Kind::mapping) findings.check_keys(each, "env_file");
  }
  if (const std::uint32_t replicas = replicas_of(service); replicas > 1) section.count = replicas;
  if (use.image == Use::Image::of_service) {
    read_image(service, project, section.container);
    check_platform(service, findings);
  }
  if (use.image != Use::Image::none) {
    read_container(service, findings, section.container);
    section.mounts = mounts_of(service, project, findings);
  }
  read_environment(service, use, project, section);
  read_names(service, findings, section);
  read_limits(service, section);
  const Value* const check = service.find("healthcheck");
  if (check != nullptr && (use.is_client || use.is_job)) {
    findings.ignore("healthcheck of " + service.key);
  } else if (check != nullptr) {
    read_health(*check, section);
  }
  if (use.is_client) return section;
  section.job = use.is_job;
  section.restart = restart_of(service, use.is_job, findings);
  return section;
}

ProgramSection outline_of(const Value& service, bool is_job) {
  ProgramSection section{.name = service.key, .job = is_job};
  if (const Value* const image = service.find("image"))
    section.container.image = {image->scalar.text};
  if (service.find("build") != nullptr) section.container.build_command = "docker compose build";
  if (has_tmpfs(service)) section.mounts.push_back({.kind = ProgramSection::Mount::Kind::tmpfs});
  return section;
}

std::uint32_t replicas_of(const Value& service) {
  const Value* const replicas = either(service, "scale", "deploy.replicas");
  return replicas != nullptr ? static_cast<std::uint32_t>(integer_in(*replicas, 0, 64)) : 1;
}

Duration time_until_healthy(const Value& service) {
  const Value* const check = service.find("healthcheck");
  if (check == nullptr || ready_of(*check).text == "none") return Duration(0);
  const Value* const given = check->find("retries");
  const std::int64_t retries = given != nullptr ? integer_in(*given, 0, INT32_MAX) : 0;
  const Duration interval = time_in(*check, "interval");
  return time_in(*check, "start_period") +
         (retries > 0 ? std::min<std::int64_t>(retries, 100'000) : 3) *
             (interval > Duration(0) ? interval : Duration(std::chrono::seconds(30)));
}

void add_alias(ProgramSection& section, const std::string& alias) {
  if (alias.empty() || alias == section.name || alias == "localhost") return;
  if (std::ranges::count(section.aliases, alias) == 0) section.aliases.push_back(alias);
}

}  // namespace piccolo::compose
