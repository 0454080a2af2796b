#include "results/out/new_directory.hpp"

#include <fmt/format.h>

#include "piccolo/sim/usage.hpp"
#include "results/lost_output.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {
namespace {

std::string plain_file_name(std::string_view name) {
  constexpr std::size_t characters_max = 64;
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
  std::string text;
  for (const char c : name.substr(0, characters_max)) {
    const bool follows_word = !text.empty() && plain.contains(text.back());
    if (plain.contains(c)) {
      text += c;
    } else if (follows_word) {
      text += c == '.' ? '.' : '-';
    }
  }
  if (!text.empty() && !plain.contains(text.back())) text.pop_back();
  return text.empty() ? "_" : text;
}

}  // namespace

std::filesystem::path unused_path(const std::filesystem::path& parent, std::string_view name,
                                  std::string_view extension) {
  const std::string stem = plain_file_name(without_secrets(name));
  std::filesystem::path path = parent / fmt::format("{}{}", stem, extension);
  std::error_code ignored;
  for (unsigned number = 2; exists(symlink_status(path, ignored)); ++number)
    path = parent / fmt::format("{}.{}{}", stem, number, extension);
  return path;
}

std::filesystem::path create_new_directory(const std::filesystem::path& parent,
                                           std::string_view name) {
  for (;;) {
    std::filesystem::path path = unused_path(parent, name);
    std::error_code error;
    create_directories(parent, error);
    if (!error && create_directory(path, error)) return path;
    if (error) refuse_directory(path, error);
  }
}

void refuse_directory(const std::filesystem::path& path, const std::error_code& why) {
  if (is_disk_failure(why)) throw LostOutput("--out", path.native(), why);
  throw UsageError(fmt::format("--out: cannot write to `{}`: {}; use a writable directory",
                               path.string(), why.message()));
}

}  // namespace piccolo::sim
