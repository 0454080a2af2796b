#pragma once

#include <stdexcept>

namespace piccolo {

// The exception for a configuration file that cannot be read or is invalid. Its message is one line
// with the place, the cause and the fix: "config.toml:3:9: unknown key `bindhost`; did you mean
// `bind_host`?"
class ConfigError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace piccolo
