#include "cache_command.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>

#include "command/command_line.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/image/pull.hpp"
#include "piccolo/os/disk_cache.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::bundle {
namespace {

// Rounded up, so that only an empty cache has 0.
std::string in_mebibytes(std::uint64_t bytes) {
  constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20U;
  return fmt::format("{} MiB", (bytes + mebibyte - 1) / mebibyte);
}

std::uint64_t bytes_below(const std::string& directory) {
  std::uint64_t bytes = 0;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator each(directory, error), end;
       each != end && !error; each.increment(error)) {
    std::error_code is_no_file;
    const std::uint64_t size = each->file_size(is_no_file);
    if (!is_no_file) bytes += size;
  }
  return bytes;
}

void show_cache() {
  const os::DiskCache& cache = os::DiskCache::of_user();
  const std::string images = image::cache_directory();
  const std::string nowhere = "none, because HOME is not set; set it, or XDG_CACHE_HOME";
  const std::string of_computed =
      fmt::format("{} of at most {} in {}{}", in_mebibytes(cache.used_bytes()),
                  in_mebibytes(os::DiskCache::default_limit), one_line(cache.directory()),
                  os::are_caches_on() ? "" : "; not used, because of PICCOLO_CACHES=off");
  const std::string of_images = in_mebibytes(bytes_below(images)) + " in " + one_line(images);
  sim::print(fmt::format("computed: {}\nimages:   {}\n",
                         cache.directory().empty() ? nowhere : of_computed,
                         images.empty() ? nowhere : of_images));
}

}  // namespace

void add_cache_command(args::Command& app, int& exit_code) {
  args::Command* const command =
      app.add_subcommand("cache", "Show the size of the cache, or clear it");
  const auto clears = std::make_shared<bool>(false);
  command->add_flag(
      "--clear", *clears,
      "Remove the cached results of decoding executables and of running `init` commands");
  command->set_help_flag("-h,--help", "Print this help");
  command->callback([clears, &exit_code] {
    if (const os::DiskCache& cache = os::DiskCache::of_user(); *clears && !cache.clear()) {
      throw sim::UsageError(fmt::format("cannot remove the files in {}; check its permissions",
                                        one_line(cache.directory())));
    }
    show_cache();
    exit_code = sim::exit_passed;
  });
}

}  // namespace piccolo::bundle
