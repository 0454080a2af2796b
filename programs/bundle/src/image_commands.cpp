#include "image_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <utility>

#include "command/command_line.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/image/error.hpp"
#include "piccolo/image/image_tree.hpp"
#include "piccolo/image/pull.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/os/machine_tree.hpp"
#include "program_flags.hpp"
#include "results/whole_file.hpp"

namespace piccolo::bundle {
namespace {

using Container = sim::ProgramSection::Container;

const std::shared_ptr<image::ImageTree>& image_tree() {
  static const auto tree = std::make_shared<image::ImageTree>();
  return tree;
}

// One for each image. If any section builds it, that one.
std::vector<Container> images_of(sim::Programs& programs) {
  std::vector<Container> images;
  for (const sim::ProgramSection* const section : programs.sections()) {
    const Container& each = section->container;
    const auto same = std::ranges::find(images, each.image, &Container::image);
    if (same == images.end() && each.image)
      images.push_back(each);
    else if (same != images.end() && !each.build_command.empty())
      *same = each;
  }
  return images;
}

// A path is shown from the working directory, if it is below that.
std::string name_of(const Container& container) {
  const std::string& text = container.image.text;
  std::error_code ignored;
  const std::string here = std::filesystem::current_path(ignored);
  const bool is_below = here.size() > 1 && os::is_within(text, here);
  return one_line(is_below ? "." + text.substr(here.size()) : text);
}

[[noreturn]] void refuse_image(const Container& container, std::string_view why) {
  const std::string& place = container.image.place;
  throw sim::UsageError(one_line(fmt::format("{}{}the image `{}` {}", place,
                                             place.empty() ? "" : ": ", name_of(container), why)));
}

void import_image(const Container& container) {
  try {
    image_tree()->load(container.image.text);
  } catch (const image::ImageError& error) {
    const bool is_built = !container.build_command.empty() &&
                          dynamic_cast<const image::ImageNotPulled*>(&error) != nullptr;
    refuse_image(container,
                 fmt::format("{}{}", error.what(),
                             is_built ? " after `" + container.build_command + "`" : ""));
  }
}

// It is beside piccolo.toml. A repro file is usually somewhere below that.
std::string pins_file_for(const sim::WorldFlags& flags) {
  namespace fs = std::filesystem;
  if (const auto file = programs::ProgramFlags(flags.of_extensions).file)
    return fs::path(*file).replace_filename(image::pins_file_name);
  std::error_code ignored;
  fs::path directory =
      flags.scenario ? fs::weakly_canonical(fs::absolute(*flags.scenario, ignored), ignored) : "";
  while (directory.has_relative_path()) {
    directory = directory.parent_path();
    if (fs::exists(directory / image::pins_file_name, ignored))
      return directory / image::pins_file_name;
  }
  return image::pins_file_name;
}

// Not from the current tree: the pins choose a run's inputs, and are none themselves.
image::Pins read_pins(const std::string& file) {
  std::error_code ignored;
  if (!std::filesystem::exists(file, ignored)) return {};
  const std::optional<std::string> text = os::MachineTree().read(file, image::pins_bytes_max + 1);
  if (!text) throw sim::UsageError(one_line(file) + ": it cannot be read; check its permissions");
  std::expected<image::Pins, std::string> pins = image::parse_pins(*text);
  if (pins) return std::move(*pins);
  throw sim::UsageError(one_line(fmt::format(
      "{}:{}; correct it, or remove the file and run `piccolo run pull`", file, pins.error())));
}

void pull_image(const Container& container, bool updates, image::Pins& pins) {
  const std::string& name = container.image.text;
  if (name.starts_with('/')) {
    import_image(container);
    return sim::print(name_of(container) + ": is ready\n");
  }
  image::Pulled pulled;
  try {
    pulled = image::pull({name, pins[name], container.build_command, updates});
  } catch (const image::ImageError& error) {
    refuse_image(container, error.what());
  }
  pins[name] = pulled.pin;
  if (pulled.pin.empty()) pins.erase(name);
  sim::print(fmt::format("{}: {}\n", name_of(container), pulled.report));
  static_cast<void>(std::fflush(stdout));
}

void pull_images(const sim::WorldFlags& flags, bool updates,
                 const programs::ProgramsExtension& extension) {
  const sim::WorldDescription world = programs::programs_world(extension);
  sim::ChosenWorld chosen{&world, sim::Scenario(world), {}};
  use_pins_for(flags);
  extension.programs::ProgramsExtension::apply_flags(flags, chosen);  // which imports nothing
  if (!chosen.file)
    throw sim::UsageError(
        "there is no piccolo.toml; name a file with -f, or run `piccolo run init`");
  const std::vector<Container> images = images_of(chosen.scenario.programs);
  if (images.empty()) return sim::print(one_line(*chosen.file) + " names no images\n");
  const std::string pins_file = pins_file_for(flags);
  const image::Pins old = read_pins(pins_file);
  // The pins of the published images change together or not at all, so an outage of a registry
  // leaves the file as it was. Those images come first, so that a missing build does not matter to
  // them.
  for (const bool is_built : {false, true}) {
    const image::Pins before = read_pins(pins_file);
    image::Pins pins = before;
    for (const Container& each : images) {
      if (each.build_command.empty() != is_built) pull_image(each, updates, pins);
    }
    if (pins != before) sim::write_whole_file("pull", pins_file, image::pins_text(pins));
  }
  if (read_pins(pins_file) != old)
    sim::print(fmt::format("wrote {}; commit it\n", one_line(pins_file)));
  sim::print(
      "note: unlike in Docker, an image runs without isolation, with your permissions; use only "
      "images that you trust\n");
}

}  // namespace

void add_images_to_machine() { os::MachineTree::use_images(image_tree()); }

void use_pins_for(const sim::WorldFlags& flags) {
  image_tree()->use_pins(read_pins(pins_file_for(flags)));
}

void import_images(sim::Programs programs) {
  for (const Container& each : images_of(programs)) import_image(each);
}

void expect_images_in(const BundleTree& bundle, sim::Programs programs) {
  for (Container& each : images_of(programs)) {
    if (const std::optional<std::string> newer = bundle.overlaid_image(each.image.text)) {
      each.image.text = *newer;
      import_image(each);
    } else if (!bundle.find(os::image_root(each.image.text))) {
      refuse_image(each, "is not in the bundle; replay the repro file instead");
    }
  }
}

void add_pull_command(args::Command& app, int& exit_code,
                      const programs::ProgramsExtension& extension) {
  args::Command* const command = app.add_subcommand(
      "pull", "Download the images that piccolo.toml names, and pin their digests");
  const auto flags = std::make_shared<sim::WorldFlags>();
  programs::add_program_flags(*command, flags->of_extensions, "");
  command->get_option("--file")
      ->group("Options")
      ->description("File that names the images; piccolo.lock is beside it")
      ->default_str(programs::default_program_file);
  const auto updates = std::make_shared<bool>(false);
  command->add_flag("--update", *updates,
                    "Download the image that each tag points to now, and pin that instead");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([flags, updates, &extension, &exit_code] {
    pull_images(*flags, *updates, extension);
    exit_code = sim::exit_passed;
  });
}

}  // namespace piccolo::bundle
