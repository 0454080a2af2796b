#include "example/example_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <system_error>

#include "piccolo/sim/usage.hpp"

namespace piccolo::cli {
namespace {

// The Debian package, the tarball and `cmake --install` have the same layout below their prefix.
std::filesystem::path examples_directory() {
  std::error_code ignored;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", ignored);
  return program.parent_path().parent_path() / "share/doc/piccolo/examples";
}

std::set<std::string> example_names(const std::filesystem::path& directory) {
  std::set<std::string> names;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(directory, ignored)) {
    if (entry.is_directory(ignored)) names.insert(entry.path().filename().string());
  }
  if (names.empty()) {
    throw sim::UsageError(
        fmt::format("no examples are installed in {}; install Piccolo with its documentation, or "
                    "copy them from `examples` in its source",
                    directory.string()));
  }
  return names;
}

// Each line of the index begins with the name of an example, and is printed as it is.
void list_examples(const std::filesystem::path& directory, const std::set<std::string>& names) {
  std::map<std::string, std::string> lines;
  std::ifstream index(directory / "index.txt");
  for (std::string line; std::getline(index, line);) lines[line.substr(0, line.find(' '))] = line;
  for (const std::string& name : names)
    fmt::print("{}\n", lines.contains(name) ? lines[name] : name);
}

// Changes nothing that exists, and leaves no partial copy.
void copy_example(const std::filesystem::path& source, const std::string& name) {
  std::error_code error;
  if (std::filesystem::create_directory(name, error)) {
    std::filesystem::copy(source, name, std::filesystem::copy_options::recursive, error);
    if (!error) return;
    std::error_code ignored;
    std::filesystem::remove_all(name, ignored);
  }
  if (!error || error == std::errc::file_exists) {
    throw sim::UsageError(fmt::format("`{}` exists; remove it, or use another directory", name));
  }
  throw sim::UsageError(fmt::format("cannot copy {} into the working directory: {}",
                                    source.string(), error.message()));
}

int run_example_command(const std::string& name) {
  const std::filesystem::path directory = examples_directory();
  const std::set<std::string> names = example_names(directory);
  if (name.empty()) {
    list_examples(directory, names);
  } else if (names.contains(name)) {
    copy_example(directory / name, name);
    fmt::print("wrote {}/\n", name);
  } else {
    throw sim::UsageError(
        fmt::format("unknown example `{}`; use one of: {}", name, fmt::join(names, ", ")));
  }
  return sim::exit_passed;
}

}  // namespace

void add_example_command(args::Command& app, int& exit_code) {
  args::Command* const command =
      app.add_subcommand("example", "Copy an example of the manual into the working directory");
  const auto name = std::make_shared<std::string>();
  command->add_option("NAME", *name, "The example; without it, list the examples")
      ->type_name("")
      ->default_str("none");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([name, &exit_code] { exit_code = run_example_command(*name); });
}

}  // namespace piccolo::cli
