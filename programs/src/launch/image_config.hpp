#pragma once

// What an image says about running it.

#include <optional>
#include <string>
#include <vector>

#include "piccolo/core/time.hpp"

namespace piccolo::programs {

struct ImageConfig {
  std::vector<std::string> entrypoint;
  std::vector<std::string> command;
  std::vector<std::string> environment;   // "NAME=value"
  std::vector<std::string> volumes;       // absolute paths
  std::vector<std::string> health_check;  // a program and its arguments; empty if there is none
  std::optional<Duration> health_interval;
  std::string working_dir;
  std::string user;
  std::string stop_signal;
};

// From the current base tree; nothing if that lacks the image. Entries of the wrong type count as
// absent, like the `null` that builders write.
std::optional<ImageConfig> read_image_config(const std::string& image);

}  // namespace piccolo::programs
