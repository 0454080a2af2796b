#pragma once

#include <cstdlib>
#include <filesystem>
#include <string>

#include "catch.hpp"

namespace piccolo::posix {

// An empty folder, which is the working folder while this exists.
class EmptyFolder {
 public:
  EmptyFolder() {
    REQUIRE(::mkdtemp(path_.data()) != nullptr);
    std::filesystem::current_path(path_);
  }
  EmptyFolder(const EmptyFolder&) = delete;
  EmptyFolder& operator=(const EmptyFolder&) = delete;
  ~EmptyFolder() {
    std::filesystem::current_path("/");
    std::filesystem::remove_all(path_);
  }

 private:
  std::string path_ = "/var/tmp/piccolo-test-XXXXXX";
};

}  // namespace piccolo::posix
