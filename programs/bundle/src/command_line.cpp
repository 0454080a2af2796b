// Adds bundles and images to the commands of `piccolo-run`.

#include "piccolo/bundle/command_line.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <ranges>
#include <set>
#include <stdexcept>
#include <utility>

#include "archive_file.hpp"
#include "bundle_tree.hpp"
#include "cache_command.hpp"
#include "command/world_flags.hpp"
#include "image_commands.hpp"
#include "overlay_flags.hpp"
#include "piccolo/compose/services.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/os/frozen_tree.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/sim/detail/shrink.hpp"
#include "piccolo/sim/shell.hpp"
#include "piccolo/sim/usage.hpp"
#include "project_paths.hpp"
#include "results/lost_output.hpp"
#include "results/whole_file.hpp"
#include "run/file_digest.hpp"
#include "run_with.hpp"
#include "secret_files.hpp"
#include "secrets/references.hpp"
#include "selection.hpp"

namespace piccolo::bundle {
namespace {

// By its name or its first bytes.
bool is_bundle_file(const std::string& path) {
  if (path.ends_with(".zst") || path.ends_with(".tar")) return true;
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return false;
  std::string start(4, '\0');
  std::ifstream(path, std::ios::binary).read(start.data(), std::ssize(start));
  return start == "\x28\xb5\x2f\xfd";
}

const std::vector<std::string>& values_of(const sim::ExtensionFlags& flags, const char* name) {
  static const std::vector<std::string> none;
  const auto found = flags.find(name);
  return found == flags.end() ? none : found->second;
}

// Null unless this command has opened one.
const BundleTree* open_tree() {
  const os::FrozenTree* const frozen = os::current_frozen_tree();
  return frozen != nullptr ? dynamic_cast<const BundleTree*>(frozen->source().get()) : nullptr;
}

const BundleTree& open(const std::string& file, const sim::ExtensionFlags& flags) {
  if (const BundleTree* const tree = open_tree(); tree != nullptr && tree->file() == file)
    return *tree;
  std::shared_ptr<BundleTree> tree;
  try {
    tree = std::make_shared<BundleTree>(file, os::current_tree());
  } catch (const std::runtime_error& error) {
    throw sim::UsageError(one_line(fmt::format("{}: {}", file, error.what())));
  }
  for (const std::string& each : values_of(flags, "--with"))
    tree->add(parse_overlay(each, tree->bundle()));
  // Its journal tells this process what the workers have missed.
  os::use_tree(std::make_shared<os::FrozenTree>(tree, os::FrozenTree::Contents::in_place));
  return *tree;
}

// Whether an overlay has another file there than the bundle.
bool is_changed(const BundleTree& tree, const std::string& path) {
  const std::optional<std::string> real = tree.overlaid(path);
  const auto old = tree.bundle().files.contents.find(path);
  return real && (old == tree.bundle().files.contents.end() ||
                  sim::file_digest(*real) != sim::file_digest(old->second.file));
}

// The piccolo.toml of an overlay, if it or what may be one of its Compose files has changed.
std::optional<std::string> new_programs_file(const BundleTree& tree) {
  const std::string& path = tree.bundle().programs_file;
  const auto may_change_services = [&tree](const std::string& each) {
    return (each.ends_with(".yaml") || each.ends_with(".yml") || each.ends_with(".env")) &&
           is_changed(tree, each);
  };
  const auto paths = tree.bundle().files.contents | std::views::keys;
  if (path.empty() || !(is_changed(tree, path) || std::ranges::any_of(paths, may_change_services) ||
                        std::ranges::any_of(tree.bundle().left_out, may_change_services)))
    return std::nullopt;
  return tree.overlaid(path);
}

// From one side of the last overlay that has it to the other.
std::string moved(const std::string& path, const BundleTree& tree, std::string Overlay::* from,
                  std::string Overlay::* to) {
  for (const Overlay& each : tree.overlays()) {
    if (os::is_within(path, each.*from)) return each.*to + path.substr((each.*from).size());
  }
  return path;
}

// Programs of -f, --node and --client have the directory and `PATH` of this machine.
void move_into_bundle(sim::Programs& programs, sim::Programs recorded, const BundleTree& tree) {
  if (recorded.nodes.empty())
    recorded.nodes.push_back({"", {}, 0, tree.bundle().project.directory});
  const std::vector<sim::ProgramSection*> old = recorded.sections();
  for (sim::ProgramSection* const each : programs.sections()) {
    if (each->path == sim::search_path() && !old.front()->path.empty())
      each->path = old.front()->path;
    for (std::string* const source : programs::sources_of(*each))
      *source = moved(*source, tree, &Overlay::source, &Overlay::target);
    if (std::ranges::count(old, each->directory, &sim::ProgramSection::directory) > 0 &&
        !each->directory.empty())
      continue;
    std::error_code ignored;
    const std::string real =
        weakly_canonical(std::filesystem::current_path() / each->directory / ".", ignored);
    each->directory = tree.bundle().project.directory;
    for (const Overlay& overlay : tree.overlays() | std::views::reverse) {
      if (os::is_within(real, overlay.source))
        each->directory = overlay.target + real.substr(overlay.source.size());
    }
  }
}

void move_out_of_bundle(sim::Programs& programs, const BundleTree& tree) {
  for (sim::ProgramSection* const each : programs.sections()) {
    for (std::string* const source : programs::sources_of(*each))
      *source = moved(*source, tree, &Overlay::target, &Overlay::source);
    const std::string own = programs::real_directory(each->directory);
    for (const Overlay& overlay : tree.overlays() | std::views::reverse) {
      if (os::is_within(own, overlay.target))
        each->directory = overlay.source + own.substr(overlay.target.size());
    }
  }
}

Selection selection_of(const sim::ChosenWorld& chosen) {
  Selection selection{values_of(chosen.of_extensions, "--bundle-exclude"),
                      values_of(chosen.of_extensions, "--bundle-include"),
                      {}};
  sim::Programs programs = chosen.scenario.programs;
  for (const sim::ProgramSection* const each : programs.sections()) {
    selection.commands += each->run.text + '\n';
    const std::string path = programs::search_path_of(*each);
    for (const auto entry : std::views::split(path, ':')) {
      if (std::string_view(entry).starts_with('/'))
        selection.search_path.emplace_back(std::string_view(entry));
    }
  }
  if (const BundleTree* const tree = open_tree()) {
    for (const std::string& path : tree->bundle().files.contents | std::views::keys) {
      if (!tree->overlaid(path)) selection.inherited.insert(path);
    }
    selection.left_out_before = tree->bundle().left_out;
  }
  return selection;
}

// It has what all runs of this command have read. The failing one ends early, and `shrink`, `when`
// and a fix get further.
Bundle bundle_of(const sim::ChosenWorld& chosen, sim::Project project, const os::FrozenTree& tree) {
  Bundle bundle;
  bundle.project = std::move(project);
  if (chosen.file) bundle.programs_file = tree.resolve(*chosen.file).value_or("");
  if (const BundleTree* const own = open_tree()) bundle.programs_file = own->bundle().programs_file;
  bundle.files = tree.index();
  return bundle;
}

std::string warnings_of(const Selected& selected) {
  std::string text;
  if (const std::size_t count = selected.left_private.size(); count > 0) {
    text += fmt::format(
        "  warning: the bundle leaves out the private file `{}`{}; --bundle-include PATTERN adds "
        "{}\n  what programs print or send of such a file is not masked\n",
        one_line(selected.left_private.front()),
        count > 1 ? fmt::format(" and {} more", count - 1) : "", count > 1 ? "them" : "it");
  }
  for (const std::string& each : selected.unread_repositories) {
    text += fmt::format(
        "  warning: `git status` fails in `{}`, so the bundle may have files that Git ignores; fix "
        "that, or use --bundle-exclude\n",
        one_line(each));
  }
  for (const std::string& each : selected.kept_secret) {
    text += fmt::format(
        "  warning: like the bundle that it is made from, it contains `{}`, with secrets; "
        "--bundle-exclude PATTERN leaves it out\n",
        one_line(each));
  }
  for (const std::string& each : selected.unused_patterns)
    text += fmt::format("  warning: --bundle-exclude `{}` matches no file that was read\n",
                        one_line(each));
  return text;
}

// Only what the failing run needs: Piccolo itself has read the other files.
std::string needed_secrets(const std::vector<std::string>& names, const Selected& selected,
                           const sim::Repro& repro, const sim::Project& project) {
  std::string text;
  if (!names.empty()) {
    text += fmt::format(
        "  note: the bundle needs the secret{} `{}`; replay it in the project, set each as a "
        "variable, or add each with --bundle-include NAME\n",
        names.size() > 1 ? "s" : "", fmt::join(names, "`, `"));
  }
  std::vector<std::string> files;
  const bool lists_all = std::ranges::none_of(
      repro.digests, [](const auto& each) { return each.first.ends_with("**"); });
  for (const std::string& path : selected.left_secret) {
    const std::string name = project.name_of(path);
    if (!lists_all || os::image_of_path(path) || repro.digests.contains(os::escape_field(name)))
      files.push_back(one_line(name));
  }
  if (files.empty()) return text;
  return text + fmt::format(
                    "  note: the bundle needs `{}`, with secrets; replay it with `--with "
                    "CHECKOUT`, or add each with --bundle-include PATTERN\n",
                    fmt::join(files, "`, `"));
}

// Where its programs can find `.env` and the like, or have found it.
std::vector<std::string> places_of_secrets(const sim::Scenario& scenario,
                                           const ProjectFiles& files) {
  const sim::Project& project = files.project;
  std::vector<std::string> paths = named_directories(scenario.programs, files);
  paths.insert(paths.end(), {project.directory, project.root});
  sim::Programs programs = scenario.programs;
  for (sim::ProgramSection* const each : programs.sections()) {
    paths.push_back(programs::real_directory(each->directory));
    for (const std::string* const source : programs::sources_of(*each)) paths.push_back(*source);
  }
  std::erase(paths, "");
  const auto add_if_secret = [&paths](const std::string& path) {
    if (holds_secrets(path)) paths.push_back(path);
  };
  if (const os::FrozenTree* const tree = os::current_frozen_tree()) {
    const os::TreeIndex read = tree->index();
    for (const auto& [path, content] : read.contents) add_if_secret(path);
  }
  if (!scenario.repro) return paths;
  for (const auto& [name, digest] : scenario.repro->digests) {
    const std::filesystem::path path = os::unescape_field(name).value_or(name);
    add_if_secret((project.directory / path).lexically_normal());
  }
  return paths;
}

class BundleExtension final : public programs::ProgramsExtension {
 public:
  void add_commands(args::Command& app, int& exit_code, const std::string& called) const override {
    add_pull_command(app, exit_code, *this);
    add_cache_command(app, exit_code);
    ProgramsExtension::add_commands(app, exit_code, called);
  }

  void add_flags(args::Command& command, sim::ExtensionFlags& flags) const override {
    ProgramsExtension::add_flags(command, flags);
    const auto add = [&](const char* name, const char* type, const char* about) {
      command.add_option(name, flags[name], about)
          ->type_name(type)
          ->default_str("none")
          ->allow_extra_args(false)
          ->group("Bundles");
    };
    if (command.get_option_no_throw("--scenario") == nullptr) return;
    add("--with", "DIR",
        "Overlay the bundle's project with this directory, to test new code. FILE:/PATH replaces "
        "one path in the bundle, and :/PATH removes it; repeatable");
    if (command.get_option_no_throw("--out") == nullptr) return;
    add("--bundle-exclude", "PATTERN",
        "Leave matching files out of the bundles of --out; repeatable");
    add("--bundle-include", "PATTERN",
        "Include matching private files, or the secret with this name, in the bundles of --out; "
        "repeatable");
    command
        .add_flag_callback(
            "--no-bundle", [&flags] { flags["--no-bundle"] = {""}; }, "Write no bundles")
        ->group("Bundles");
  }

  void apply_flags(const sim::WorldFlags& flags, sim::ChosenWorld& chosen) const override {
    const std::vector<std::string>& overlays = values_of(flags.of_extensions, "--with");
    if (!chosen.is_bundle && !overlays.empty())
      throw sim::UsageError(
          "--with: it needs a bundle; a seed or a repro file reads the files of this machine "
          "anyway");
    if (!chosen.is_bundle) {
      use_pins_for(flags);
      ProgramsExtension::apply_flags(flags, chosen);
      add_secrets_of_machine(chosen.scenario, chosen.file.value_or(""));
      return import_images(chosen.scenario.programs);
    }
    const BundleTree& tree = *open_tree();
    sim::WorldFlags with_file = flags;
    const bool names_programs = std::ranges::any_of(
        std::array{"--file", "--node", "--client", "--stress"},
        [&flags](const char* name) { return !values_of(flags.of_extensions, name).empty(); });
    if (const auto file = names_programs ? std::nullopt : new_programs_file(tree))
      with_file.of_extensions["--file"] = {*file};
    const sim::Programs recorded = chosen.scenario.programs;
    ProgramsExtension::apply_flags(with_file, chosen);
    if (chosen.scenario.programs != recorded)
      move_into_bundle(chosen.scenario.programs, recorded, tree);
    expect_images_in(tree, chosen.scenario.programs);
    std::vector<std::string> sources;
    for (const Overlay& each : tree.overlays()) sources.push_back(each.source);
    add_secrets_in(sources, chosen.scenario,
                   {tree.bundle().project, tree.bundle().programs_file, &tree});
    chosen.warnings += tree.kept_files();
    chosen.file.reset();  // it is no path of the bundle
    for (const std::string& each : overlays)
      chosen.flags +=
          fmt::format("{}--with {}", chosen.flags.empty() ? "" : " ", sim::shell_word(each));
  }

  void add_secrets_of_inputs(const sim::Scenario& scenario) const override {
    if (open_tree() == nullptr) add_secrets_of_machine(scenario, "");
  }

  std::optional<programs::ComposeServices> read_compose(
      const programs::ComposeRequest& request) const override {
    return compose::read_services(request);
  }

  std::optional<std::string> read_variable(const sim::SecretSource& source) const override {
    const auto variables = compose::read_variables(source);
    if (!variables || !variables->contains(source.variable)) return std::nullopt;
    return variables->at(source.variable);
  }

  std::string path_on_machine(const std::string& path) const override {
    const BundleTree* const tree = open_tree();
    return tree != nullptr ? tree->overlaid(path).value_or(path) : path;
  }

  std::string name_for_messages(std::string_view file) const override {
    const BundleTree* const tree = open_tree();
    return tree != nullptr ? tree->file() : std::string(file);
  }

  sim::Project project_of(const sim::Scenario& scenario) const override {
    const BundleTree* const tree = open_tree();
    return tree != nullptr ? tree->bundle().project : ProgramsExtension::project_of(scenario);
  }

  // A repro file reads the files of this machine, where the project is the directory of --with.
  bool prepare_repro(sim::Scenario& scenario,
                     const std::optional<std::string>& directory) const override {
    if (const BundleTree* const tree = open_tree()) move_out_of_bundle(scenario.programs, *tree);
    return ProgramsExtension::prepare_repro(scenario, directory);
  }

  std::optional<sim::LoadedScenario> open_bundle(
      const sim::WorldFlags& flags, std::span<const sim::WorldDescription> worlds) const override {
    use_pins_for(flags);  // a scenario file is loaded next
    if (!flags.scenario || !is_bundle_file(*flags.scenario)) return std::nullopt;
    const Bundle& bundle = open(*flags.scenario, flags.of_extensions).bundle();
    auto loaded = sim::parse_scenario(bundle.repro,
                                      os::path_in(bundle.project.directory, "repro.toml"), worlds);
    if (!loaded)
      throw sim::UsageError(one_line(fmt::format("{}: {}", *flags.scenario, loaded.error())));
    return std::move(*loaded);
  }

  std::set<std::string> withheld_files(const sim::ChosenWorld& chosen, const sim::Project& project,
                                       const os::TreeIndex& read) const override {
    const os::FrozenTree* const tree = os::current_frozen_tree();
    if (tree == nullptr) return ProgramsExtension::withheld_files(chosen, project, read);
    return bundle::withheld_files(bundle_of(chosen, project, *tree), selection_of(chosen));
  }

  std::string save_bundle(const sim::ChosenWorld& chosen, const sim::ShrinkResult& shrunk,
                          const std::string& directory, const std::string& called) const override {
    const os::FrozenTree* const tree = os::current_frozen_tree();
    if (tree == nullptr || !values_of(chosen.of_extensions, "--no-bundle").empty()) return {};
    const std::string file = os::path_in(directory, "bundle.tar.zst");
    sim::ShrinkResult moved = shrunk;
    const sim::Project project = project_of(shrunk.scenario);
    ProgramsExtension::prepare_repro(moved.scenario, project.directory);
    Bundle bundle = bundle_of(chosen, project, *tree);
    const Selection selection = selection_of(chosen);
    const sim::ReferringText repro = sim::with_references(
        sim::repro_toml(moved, chosen.world->name, called, "bundle.tar.zst"),
        bundle.project.directory,
        [&](const sim::Secret& each) { return is_included(each, selection, bundle.project); });
    bundle.repro = repro.text;
    const Selected selected = select_files(bundle, selection);
    sim::write_whole_file("--out", os::path_in(directory, "bundle.txt"), selected.list);
    if (const std::string limit = exceeded_limit(bundle.files); !limit.empty()) {
      return fmt::format(
          "  warning: no bundle, because it would have {}; see bundle.txt, and use "
          "--bundle-exclude\n",
          limit);
    }
    try {
      write_bundle(file, bundle);
    } catch (const std::runtime_error& error) {
      const auto* const of_system = dynamic_cast<const std::system_error*>(&error);
      if (of_system == nullptr || !sim::is_disk_failure(of_system->code()))
        return fmt::format("  warning: no bundle: {}\n", one_line(error.what()));
      sim::report_lost_output({"--out", file, of_system->code()});
      return {};
    }
    const std::uint64_t tenths = (std::filesystem::file_size(file) + 99'999) / 100'000;
    return fmt::format(
        "  bundle:   {} ({}.{} MB; bundle.txt lists its files, so check it for secrets)\n{}{}",
        one_line(file), tenths / 10, tenths % 10, warnings_of(selected),
        needed_secrets(repro.names, selected, shrunk.scenario.repro.value(), bundle.project));
  }

  sim::MissingInputs missing_inputs() const override {
    const BundleTree* const tree = open_tree();
    return tree != nullptr ? tree->missing_inputs(os::current_frozen_tree()->index())
                           : sim::MissingInputs();
  }

 private:
  void add_secrets_of_machine(const sim::Scenario& scenario,
                              const std::string& programs_file) const {
    if (scenario.programs.nodes.empty()) return;
    const ProjectFiles files{project_of(scenario), programs_file};
    add_secrets_in(places_of_secrets(scenario, files), scenario, files);
  }
};

}  // namespace

int run(int argc, char** argv) {
  add_images_to_machine();
  return programs::run_with(BundleExtension(), argc, argv);
}

}  // namespace piccolo::bundle
