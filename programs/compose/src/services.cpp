// Chooses the services that run, and connects them.

#include "piccolo/compose/services.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <ranges>
#include <set>

#include "mounts.hpp"
#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/usage.hpp"
#include "project_secrets.hpp"
#include "service.hpp"
#include "variables.hpp"

namespace piccolo::compose {
namespace {

using programs::ComposeRequest;

enum class Condition : std::uint8_t { started, healthy, completed };

struct Edge {
  const Value* service;  // that is waited for
  Condition condition;
  bool is_required;
  Place place;
};

Condition condition_in(const Value& dependency) {
  constexpr std::array<std::string_view, 3> names{"service_started", "service_healthy",
                                                  "service_completed_successfully"};
  const Value* const given = dependency.find("condition");
  if (given == nullptr) return Condition::started;
  const auto found = find_name(given->text(), names);
  if (!found) {
    given->place.fail(
        fmt::format("`{}` is not a condition; {}", printable(given->text()), found.error()));
  }
  return static_cast<Condition>(*found);
}

class ServiceReader {
 public:
  explicit ServiceReader(const ComposeRequest& request)
      : request_(request),
        project_(request),
        findings_(request.ignored),
        all_(project_.root().entries_of("services")) {}

  programs::ComposeServices read() {
    choose();
    programs::ComposeServices result;
    result.chosen_files = project_.chosen_files();
    result.env_files = project_.variable_files();
    for (const Value& service : all_) {
      result.names.push_back(service.key);
      if (!runs(service)) {
        if (request_.lent.contains(service.key)) add_idle(service, result);
        continue;
      }
      if (request_.is_outline) {
        result.sections.push_back(outline_of(service, use_of(service).is_job));
        continue;
      }
      result.time_until_healthy = std::max(result.time_until_healthy, time_of_start(service));
      findings_.enter(service.key);
      result.sections.push_back(section_of(service, use_of(service), project_, findings_));
      result.places[service.key] = service.key_place.text();
      add_dependencies(service, result.sections.back());
    }
    if (request_.is_outline) return result;
    if (result.sections.empty() && request_.sections.empty() && request_.left_out.empty()) {
      all_.front().key_place.fail(
          "no service runs; name their profile in piccolo.toml, as `compose_profiles = "
          "[\"NAME\"]`");
    }
    add_links(result.sections);
    result.note = project_.note_on_settings() + findings_.conclude();
    result.secrets = secrets();
    result.shown = shown();
    return result;
  }

  std::vector<sim::Secret> secrets() const { return secrets_of(project_, request_); }
  sim::PublicTexts shown() const {
    std::string names;
    for (const Value& service : all_) names += service.key + "\n";
    return {project_.yaml_text(), names, project_.directory()};
  }

 private:
  bool is_named(const Value& service) const { return request_.sections.contains(service.key); }

  bool is_left_out(const Value& service) const { return request_.left_out.contains(service.key); }

  bool runs(const Value& service) const {
    return chosen_.contains(service.key) && !is_left_out(service) &&
           (is_named(service) || replicas_of(service) > 0);
  }

  void add_idle(const Value& service, programs::ComposeServices& to) {
    findings_.enter(service.key);
    to.idle.push_back(section_of(service, {}, project_, findings_));
    to.places[service.key] = service.key_place.text();
  }

  ComposeRequest::Section use_of(const Value& service) const {
    ComposeRequest::Section use;
    if (is_named(service)) use = request_.sections.at(service.key);
    use.is_job = use.is_job || jobs_.contains(service.key);
    return use;
  }

  std::set<std::string> active_profiles() const {
    std::set<std::string> known{"*"};
    for (const Value& service : all_) {
      for (const Value& each : service.list_of("profiles")) known.insert(each.text());
    }
    std::set<std::string> active;
    for (const sim::ShellCommand& each : request_.profiles) {
      if (const auto found = find_name(each.text, known); !found) {
        throw sim::UsageError(
            one_line(fmt::format("{}: no service has the profile `{}`; {}", each.place,
                                 printable(each.text), found.error())));
      }
      active.insert(each.text);
    }
    const Text* const listed = find_variable(project_.variables(), "COMPOSE_PROFILES");
    if (listed == nullptr || !active.empty()) return active;
    for (const auto each : std::views::split(listed->text, ',')) {
      std::string name(each.begin(), each.end());
      std::erase(name, ' ');
      active.insert(std::move(name));
    }
    return active;
  }

  void choose() {
    const std::set<std::string> active = active_profiles();
    const auto is_active = [&active](const Value& each) { return active.contains(each.text()); };
    for (const Value& service : all_) {
      if (is_named(service)) choose_with_dependencies(service);
    }
    for (const Value& service : all_) {
      const std::span<const Value> profiles = service.list_of("profiles");
      if (profiles.empty() || active.contains("*") || std::ranges::any_of(profiles, is_active))
        chosen_.insert(service.key);
    }
    for (const Value& service : all_) {
      // A migration stays a job without the service that waits for it.
      if (!runs(service) && !is_left_out(service)) continue;
      for (const Edge& edge : edges_of(service)) {
        if (edge.condition == Condition::completed) jobs_.insert(edge.service->key);
      }
    }
  }

  void choose_with_dependencies(const Value& service) {
    if (!chosen_.insert(service.key).second) return;
    if (is_left_out(service)) return;
    for (const Edge& edge : edges_of(service)) {
      if (edge.is_required) choose_with_dependencies(*edge.service);
    }
  }

  std::vector<Edge> edges_of(const Value& service) const {
    std::vector<Edge> edges;
    const auto add = [&](const std::string& name, Edge edge) {
      const auto found = find_name(name, all_, &Value::key);
      if (!found && !edge.is_required) return;
      if (!found)
        edge.place.fail(
            fmt::format("there is no service `{}`; {}", printable(name), found.error()));
      edge.service = &all_[*found];
      if (std::ranges::count(edges, edge.service, &Edge::service) == 0) edges.push_back(edge);
    };
    for (const Value& each : service.entries_of("depends_on"))
      add(each.key, {nullptr, condition_in(each), each.flag_of("required", true), each.key_place});
    for (const char* const key : {"links", "volumes_from"}) {
      for (const Value& each : service.list_of(key)) {
        if (!each.text().starts_with("container:"))
          add(service_named_in(each), {nullptr, Condition::started, true, each.place});
      }
    }
    return edges;
  }

  // In place of a service that is left out, it waits for what that would have waited for.
  std::vector<Edge> awaited_by(const Value& service) const {
    std::vector<Edge> edges = edges_of(service);
    for (std::size_t at = 0; at < edges.size(); ++at) {
      if (!is_left_out(*edges[at].service)) continue;
      for (Edge inherited : edges_of(*edges[at].service)) {
        inherited.is_required = false;
        const auto known = std::ranges::find(edges, inherited.service, &Edge::service);
        if (known != edges.end()) {
          known->condition = std::max(known->condition, inherited.condition);
        } else if (inherited.service != &service) {
          edges.push_back(inherited);
        }
      }
    }
    return edges;
  }

  void add_dependencies(const Value& service, sim::ProgramSection& section) {
    for (const Value& each : service.entries_of("depends_on"))
      findings_.check_keys(each, "depends_on");
    for (const Edge& edge : awaited_by(service)) {
      const std::string& name = edge.service->key;
      if (is_left_out(*edge.service)) {
        if (edge.is_required)
          findings_.ignore(
              fmt::format("that {} depends on {} (it has `count = 0`)", service.key, name));
        continue;
      }
      if (edge.is_required && !chosen_.contains(name)) {
        edge.place.fail(fmt::format(
            "`{}` is in no active profile; add `compose_profiles = [\"{}\"]` to piccolo.toml", name,
            printable(edge.service->list_of("profiles").front().text())));
      }
      if (!runs(*edge.service)) continue;
      if (use_of(*edge.service).is_client) {
        if (!edge.is_required) continue;
        edge.place.fail(fmt::format(
            "`{0}` is a client, which starts after the setup; make it `[node.{0}]`, or remove this",
            name));
      }
      section.depends_on.push_back({name, edge.condition != Condition::started});
    }
  }

  // Of the longest chain of health checks that ends in it. Fails for a cycle.
  Duration time_of_start(const Value& service) {
    if (const auto known = times_.find(service.key); known != times_.end()) return known->second;
    waiting_.push_back(service.key);
    Duration longest(0);
    for (const Edge& edge : awaited_by(service)) {
      if (!runs(*edge.service)) continue;
      const auto again = std::ranges::find(waiting_, edge.service->key);
      if (again != waiting_.end()) {
        edge.place.fail(fmt::format("the dependencies form a cycle: {} -> {}; remove one of them",
                                    fmt::join(again, waiting_.end(), " -> "), *again));
      }
      longest = std::max(longest, time_of_start(*edge.service));
    }
    waiting_.pop_back();
    const Duration day = std::chrono::hours(24);
    return times_[service.key] = std::min(longest + time_until_healthy(service), day);
  }

  // Docker gives the alias of a link only to the service that has it. Here all get it.
  void add_links(std::vector<sim::ProgramSection>& sections) {
    for (const Value& service : all_) {
      if (!runs(service)) continue;
      findings_.enter(service.key);
      for (const Value& link : service.list_of("links")) {
        const std::string name = service_named_in(link);
        const auto linked = std::ranges::find(sections, name, &sim::ProgramSection::name);
        if (linked == sections.end() || name == link.text()) continue;
        const std::string alias = link.text().substr(name.size() + 1);
        const bool is_taken = std::ranges::any_of(sections, [&](const auto& other) {
          return other.name != name &&
                 (other.name == alias || std::ranges::count(other.aliases, alias) > 0);
        });
        if (is_taken) findings_.refuse("links", link.place, "the alias also names another service");
        if (!is_taken) add_alias(*linked, alias);
      }
    }
  }

  const ComposeRequest& request_;
  Project project_;
  Findings findings_;
  std::span<const Value> all_;
  std::set<std::string> chosen_;
  std::set<std::string> jobs_;
  std::map<std::string, Duration> times_;
  std::vector<std::string> waiting_;  // the path of `time_of_start`
};

}  // namespace

programs::ComposeServices read_services(const ComposeRequest& request) {
  ServiceReader reader(request);
  try {
    return reader.read();
  } catch (const sim::UsageError&) {
    sim::add_secrets(reader.secrets(), reader.shown());  // the message can quote one
    throw;
  }
}

}  // namespace piccolo::compose
