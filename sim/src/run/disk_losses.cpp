#include "run/disk_losses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "piccolo/config/printable.hpp"

namespace piccolo::sim {
namespace {

bool continues_file_name(char c) noexcept {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '-' || static_cast<signed char>(c) < 0;
}

// `log` is not named by `log.old` or `wal.log`, but it is by a sentence that ends with `log.`.
bool names_file(std::string_view text, std::string_view name) noexcept {
  for (std::size_t at = text.find(name); !name.empty() && at != std::string_view::npos;
       at = text.find(name, at + 1)) {
    std::string_view after = text.substr(at + name.size());
    if (after.starts_with('.')) after.remove_prefix(1);
    const bool begins = at == 0 || (!continues_file_name(text[at - 1]) && text[at - 1] != '.');
    if (begins && (after.empty() || !continues_file_name(after.front()))) return true;
  }
  return false;
}

// The last `parts` components of the path.
std::string_view end_of_path(std::string_view path, int parts) noexcept {
  std::size_t slash = path.size();
  for (; parts > 0 && slash != 0 && slash != std::string_view::npos; --parts)
    slash = path.rfind('/', slash - 1);
  return path.substr(slash + 1);
}

enum class Naming : std::uint8_t { with_directory, by_name, none };

// A server often names a file relative to its data directory, or only by its name. A name without
// letters could be any number in the text, so it must be part of a path.
Naming naming_of(std::string_view file, std::string_view text) {
  const std::string_view name = end_of_path(file, 1);
  const bool has_directory = name != end_of_path(file, 2);
  if (has_directory && names_file(text, end_of_path(file, 2))) return Naming::with_directory;
  if (!names_file(text, name)) return Naming::none;
  if (name.find_first_not_of("0123456789.") != std::string_view::npos) return Naming::by_name;
  // The loss of a name does not say in which directory it was.
  return !has_directory && text.contains(fmt::format("/{}", name)) ? Naming::by_name : Naming::none;
}

}  // namespace

std::string_view file_of_loss(std::string_view what) noexcept {
  what.remove_prefix(what.find('`') + 1);
  return what.substr(0, what.rfind('`'));
}

void DiskLosses::add(std::string_view what, bool has_sync_failed) {
  constexpr std::size_t files_max = 1000;
  ++count_;
  const std::string_view file = file_of_loss(what);
  // The losses of one file are reported together.
  if (!losses_.empty() && losses_.back().file == file) return;
  if (losses_.size() < files_max || has_sync_failed)
    losses_.emplace_back(std::string(file), std::string(what), has_sync_failed);
}

std::vector<const DiskLosses::Loss*> DiskLosses::suspects(const FileEvidence& evidence) const {
  std::vector<const Loss*> found;
  const auto add = [&](const auto& is_wanted) {
    for (const Loss& each : losses_) {
      if (is_wanted(each) && std::ranges::count(found, &each) == 0) found.push_back(&each);
    }
  };
  const auto add_named_in = [&add](std::string_view text) {
    for (const Naming naming : {Naming::with_directory, Naming::by_name})
      add([&](const Loss& each) { return naming_of(each.file, text) == naming; });
  };
  add_named_in(evidence.message);
  add([](const Loss& each) { return each.has_sync_failed; });
  add_named_in(evidence.output);
  return found;
}

std::vector<std::string> DiskLosses::lines(const FileEvidence& evidence) const {
  constexpr std::size_t lines_max = 4;
  if (empty()) return {};
  std::vector<const Loss*> shown = suspects(evidence);
  if (shown.empty()) shown.push_back(&losses_.front());
  shown.resize(std::min(shown.size(), lines_max));
  std::vector<std::string> texts;
  texts.reserve(shown.size());
  for (const Loss* const each : shown)
    texts.push_back(printable(each->text, 300) +
                    (each->has_sync_failed ? " after a failed sync" : ""));
  if (count_ > shown.size()) texts.back() += fmt::format(", and {} more", count_ - shown.size());
  return texts;
}

}  // namespace piccolo::sim
