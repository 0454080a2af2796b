#pragma once

// The options that export a run for other programs.

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "command/single_run.hpp"
#include "piccolo/sim/detail/args.hpp"

namespace piccolo::sim {

// Names of files; `-` is standard output.
struct ExportFlags {
  std::optional<std::string> pcapng;
  std::optional<std::string> perfetto;
  std::optional<std::string> jsonl;
  std::optional<std::string> mermaid;
  std::optional<std::string> knossos;
  std::optional<std::string> elle;
  std::optional<std::string> key;  // no file: selects the operations of the histories
};

void add_export_flags(args::Command& command, ExportFlags& flags,
                      std::span<const WorldDescription> worlds);
bool wants_export(const ExportFlags& flags) noexcept;

bool writes_to_output(const ExportFlags& flags) noexcept;

// Runs the seed once and writes all files. Throws UsageError if one cannot be written.
void export_run(const SingleRunFlags& flags, const ExportFlags& exports,
                std::span<const WorldDescription> worlds, std::uint64_t seed);

}  // namespace piccolo::sim
