#pragma once

// Adds piccolo.toml, --node and --client to a world, whose `build` finds them in
// `Scenario::programs`. This needs no simulated kernel.

#include <optional>

#include "command/command_extension.hpp"
#include "compose_request.hpp"
#include "run/world_extension.hpp"

namespace piccolo::programs {

class FileExtension : public sim::WorldExtension, public sim::CommandExtension {
 public:
  // In sections.cpp:
  std::span<const sim::ScenarioKey> keys() const override;
  bool read_entry(const TomlValue& entry, sim::Scenario& scenario,
                  sim::Reading& reading) const override;
  void finish_reading(const TomlValue& root, std::string_view file, sim::Scenario& scenario,
                      sim::Reading& reading) const override;
  void write(const sim::Scenario& scenario, sim::TomlWriter& out) const override;

  // In secret_keys.cpp:
  void resolve_secrets(TomlValue& root, std::string_view file,
                       sim::Reading& reading) const override;
  // For that, if the program links programs/bundle:
  virtual std::optional<std::string> read_variable(const sim::SecretSource&) const {
    return std::nullopt;
  }
  virtual std::string path_on_machine(const std::string& path) const { return path; }
  virtual std::string name_for_messages(std::string_view file) const { return std::string(file); }

  const sim::CommandExtension* commands() const override { return this; }
  // In program_flags.cpp:
  void add_commands(args::Command& app, int& exit_code, const std::string& called) const override;
  void add_flags(args::Command& command, sim::ExtensionFlags& flags) const override;
  void apply_flags(const sim::WorldFlags& flags, sim::ChosenWorld& chosen) const override;

  // In program_changes.cpp:
  std::vector<std::string> input_files(const sim::Scenario& scenario) const override;

  // In project_paths.cpp:
  sim::Project project_of(const sim::Scenario& scenario) const override;
  bool prepare_repro(sim::Scenario& scenario,
                     const std::optional<std::string>& directory) const override;

  // Nothing, unless the program links programs/compose. Throws `sim::UsageError`.
  virtual std::optional<ComposeServices> read_compose(const ComposeRequest& /*request*/) const {
    return std::nullopt;
  }

  sim::RunPolicy policy() const override;
  void fit_policy(const sim::Scenario& scenario, sim::RunPolicy& to) const override;
};

}  // namespace piccolo::programs
