#pragma once

// What piccolo.toml asks of the reader of Compose files (programs/compose), and what it gets.

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/programs.hpp"
#include "secrets/secrets.hpp"

namespace piccolo::programs {

// In the order in which Compose looks for them.
inline constexpr std::array<std::string_view, 4> standard_compose_files{
    "compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"};

struct ComposeRequest {
  // A `[node.NAME]` or `[client.NAME]`. A service with its name runs, whatever its profiles.
  struct Section {
    enum class Image : std::uint8_t { of_service, own, none };
    bool is_client = false;
    bool is_job = false;
    Image image = Image::of_service;
  };

  // Texts with their places in piccolo.toml. Paths begin at the working directory.
  std::vector<sim::ShellCommand> files = {};
  std::vector<sim::ShellCommand> env_files = {};  // instead of `.env`
  // A file with a standard name stands for the project of its directory: `COMPOSE_FILE` replaces
  // it, or else its override file follows.
  bool finds_override = false;
  std::vector<sim::ShellCommand> profiles = {};
  std::vector<sim::ShellCommand> ignored = {};  // refused keys, as KEY or SERVICE.KEY
  std::map<std::string, Section> sections = {};
  std::vector<std::string> environment = {};  // of the user: "NAME=value"
  std::set<std::string> left_out = {};        // by `count = 0`; these have no `sections`
  std::set<std::string> lent = {};            // named by the key `service`
  // For `init`: the sections only get their names, images, `job` and whether they have a tmpfs, so
  // that no refused key, unset variable or missing mount is an error.
  bool is_outline = false;
};

struct ComposeServices {
  // In the order of the files. Those of clients lack what only nodes have.
  std::vector<sim::ProgramSection> sections;
  std::map<std::string, std::string> places;  // of the services, by name
  Duration time_until_healthy{0};             // the longest that the health checks allow
  std::string note;                           // whole lines about what is ignored, or empty
  std::vector<std::string> names;             // of all services, even if they do not run
  std::vector<sim::ProgramSection> idle;      // those of `lent` that do not run
  // If `COMPOSE_FILE` has chosen the files: their absolute paths, and those with the variables.
  std::vector<std::string> chosen_files;
  std::vector<std::string> env_files;
  std::vector<sim::Secret> secrets;
  sim::PublicTexts shown;
};

}  // namespace piccolo::programs
