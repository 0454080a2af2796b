#pragma once

// Reads any bytes as a Compose project, for the property tests and the fuzzer.

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <expected>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/compose/services.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/core/assert.hpp"
#include "piccolo/os/base_tree.hpp"
#include "piccolo/os/file_descriptor.hpp"
#include "piccolo/sim/usage.hpp"

namespace piccolo::compose {

// Has nothing but the files of a project, in `/`.
class ProjectTree final : public os::BaseTree {
 public:
  // Form feeds separate the contents.
  explicit ProjectTree(std::string_view bytes) {
    for (const char* name : {"/compose.yaml", "/.env", "/compose.override.yaml", "/other.yaml"}) {
      const std::string_view text = bytes.substr(0, bytes.find('\f'));
      File& file = files_[name];
      file = {os::FileDescriptor(::memfd_create("compose", 0)), text.size()};
      const ssize_t written = ::write(file.descriptor.get(), text.data(), text.size());
      PICCOLO_ASSERT(written == std::ssize(text), "cannot write a file");
      if (text.size() == bytes.size()) break;
      bytes.remove_prefix(text.size() + 1);
    }
  }

  std::optional<os::TreeEntry> find(const std::string& path) const override {
    if (path == "/") return os::TreeEntry{S_IFDIR | 0755};
    if (!files_.contains(path)) return std::nullopt;
    return os::TreeEntry{S_IFREG | 0644, files_.at(path).size};
  }
  std::vector<os::TreeName> list(const std::string& /*directory*/) const override { return {}; }
  os::TreeContent content(const std::string& path) const override {
    const File& file = files_.at(path);
    return {0, "/proc/self/fd/" + std::to_string(file.descriptor.get()), file.size};
  }

 private:
  struct File {
    os::FileDescriptor descriptor;
    std::size_t size = 0;
  };
  std::map<std::string, File> files_;
};

// Asserts what holds for all input: an error is one line that begins with a place.
inline std::expected<std::vector<sim::ProgramSection>, std::string> read_project(
    std::string_view bytes) {
  const os::TreeScope scope;
  os::use_tree(std::make_shared<ProjectTree>(bytes));
  try {
    programs::ComposeServices services =
        read_services({.files = {{"/compose.yaml", "/piccolo.toml:1:1"}},
                       .finds_override = true,
                       .environment = {"SET=set", "EMPTY="}});
    for (const sim::ProgramSection& each : services.sections) {
      PICCOLO_ASSERT(each.container.image, "a service has no image");
      for (const auto& mount : each.mounts)
        PICCOLO_ASSERT(mount.target.starts_with('/'), "a target is relative");
    }
    return std::move(services.sections);
  } catch (const sim::UsageError& error) {
    const std::string_view text = error.what();
    PICCOLO_ASSERT(text.starts_with('/') && text.contains(": "), "an error has no place");
    PICCOLO_ASSERT(!has_control_characters(text), "an error is not one line");
    return std::unexpected(error.what());
  }
}

}  // namespace piccolo::compose
