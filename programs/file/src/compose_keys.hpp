#pragma once

// `compose` and its companions. They are not written to repro files, which have the sections that
// result from them.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "compose_request.hpp"
#include "file_extension.hpp"
#include "program_keys.hpp"

namespace piccolo::programs {

// They have no `text`.
std::span<const ProgramKey<ComposeRequest>> compose_keys();

// Whether a `[node.NAME]` or `[client.NAME]` has `count = 0`.
bool is_left_out(const TomlValue& section);

// Of the process.
std::vector<std::string> user_environment();

// The services that `root` asks for; none if it has no `compose`, or if a problem is known or gets
// reported. Throws `sim::UsageError` for the problems of Compose files.
ComposeServices services_of(const FileExtension& extension, const TomlValue& root,
                            std::string_view file, sim::Reading& reading);

// What is ignored in the Compose files of this scenario file, which must be valid.
std::string compose_note(const FileExtension& extension, const std::string& file);

[[noreturn]] void fail_in_service(const ComposeServices& services, const std::string& name,
                                  const std::string& problem);

// Of equal variables, dependencies and mount targets, keeps the last.
void drop_overridden(sim::ProgramSection& section);

}  // namespace piccolo::programs
