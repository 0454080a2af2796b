#pragma once

// What piccolo.toml asks of the reader of Compose files (programs/compose), and what it gets.

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/sim/programs.hpp"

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
  bool finds_override = false;  // a file with a standard name is followed by its override file
  std::vector<sim::ShellCommand> profiles = {};
  std::vector<sim::ShellCommand> ignored = {};  // refused keys, as KEY or SERVICE.KEY
  std::map<std::string, Section> sections = {};
  std::vector<std::string> environment = {};  // of the user: "NAME=value"
};

struct ComposeServices {
  // In the order of the files. Those of clients lack what only nodes have.
  std::vector<sim::ProgramSection> sections;
  std::map<std::string, std::string> places;  // of the services, by name
  Duration time_until_healthy{0};             // the longest that the health checks allow
  std::string note;                           // a whole line about what is ignored, or empty
};

}  // namespace piccolo::programs
