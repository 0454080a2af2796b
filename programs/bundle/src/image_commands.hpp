#pragma once

// Images on the command line. The functions throw sim::UsageError, with the place of the `image`.

#include <string>

#include "bundle_tree.hpp"
#include "command/world_flags.hpp"
#include "programs_world.hpp"

namespace piccolo::bundle {

// From now on, the tree of the machine has the files of images.
void add_images_to_machine();

// Reads the piccolo.lock that belongs to these options. Call it before their files are loaded.
void use_pins_for(const sim::WorldFlags& flags);

// So that their errors come once, and before any run.
void import_images(sim::Programs programs);
void expect_images_in(const BundleTree& bundle, sim::Programs programs);

// The extension must outlive the application.
void add_pull_command(args::Command& app, int& exit_code,
                      const programs::ProgramsExtension& extension);

}  // namespace piccolo::bundle
