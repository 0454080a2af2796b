#pragma once

// The keys and sections that a kind of world adds to scenario files. The default adds none.

#include <span>
#include <string_view>

#include "piccolo/sim/scenario_file.hpp"

namespace piccolo {
struct TomlValue;
}

namespace piccolo::sim {

struct Reading;
class TomlWriter;

class FileFormat {
 public:
  virtual ~FileFormat() = default;

  virtual std::span<const ScenarioKey> keys() const { return {}; }
  // Called before any other key is read. Removes `[secrets]`, and replaces the references to them.
  virtual void resolve_secrets(TomlValue& /*root*/, std::string_view /*file*/, Reading&) const {}
  // Returns false if this entry of the top level is none of its keys or sections.
  virtual bool read_entry(const TomlValue& /*entry*/, Scenario&, Reading&) const { return false; }
  virtual void finish_reading(const TomlValue& /*root*/, std::string_view /*file*/, Scenario&,
                              Reading&) const {}
  // Called after the keys of the top level, and before the first section.
  virtual void write(const Scenario&, TomlWriter&) const {}
};

// run/world_extension.cpp defines these two.
const FileFormat& format_of(const WorldDescription& world);
// For the public functions that get no world, such as `to_toml`: the format of
// `Scenario::programs`, if this program links it, and otherwise the default.
const FileFormat& linked_format();

}  // namespace piccolo::sim
