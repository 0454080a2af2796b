#include "piccolo/os/file_replacement.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <system_error>

#include "catch.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "temporary_folder.hpp"

namespace piccolo::os {
namespace {

namespace fs = std::filesystem;
using Names = std::set<std::string>;

struct Directory {
  Names names() const {
    Names all;
    for (const auto& entry : fs::directory_iterator(root.path()))
      all.insert(entry.path().filename());
    return all;
  }

  TemporaryFolder root;
  std::string file = root.path() + "/file";
};

std::string content_of(const std::string& path) {
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return read_to_end(file.get());
}

void replace(const std::string& path, const std::string& text,
             const ReplacementOptions& options = {}) {
  FileReplacement replacement(path, options);
  replacement.write(text);
  replacement.commit();
}

int error_of_replace(const std::string& path, const ReplacementOptions& options = {}) {
  try {
    replace(path, "text", options);
  } catch (const std::system_error& error) {
    return error.code().value();
  }
  return 0;
}

TEST_CASE_METHOD(Directory, "a file changes only with the commit") {
  replace(file, "old");
  const std::string large(100'000, 'x');
  FileReplacement replacement(file);
  for (const std::string& part : {std::string("a"), large, std::string("b")})
    replacement.write(part);
  CHECK(content_of(file) == "old");
  replacement.commit();
  CHECK(content_of(file) == "a" + large + "b");
  CHECK(names() == Names{"file"});
}

TEST_CASE_METHOD(Directory, "without a commit, nothing is left") {
  for (const bool is_exclusive : {false, true}) {
    FileReplacement(file, {.is_exclusive = is_exclusive}).write("text");
    CHECK(names().empty());
  }
}

TEST_CASE_METHOD(Directory, "a commit that fails leaves no temporary file") {
  {
    FileReplacement replacement(file);
    fs::create_directory(file);
    CHECK_THROWS_AS(replacement.commit(), std::system_error);
  }
  CHECK(names() == Names{"file"});
}

TEST_CASE_METHOD(Directory, "writers do not touch each other's files") {
  std::ofstream(file + ".part1") << "somebody's";
  FileReplacement first(file);
  first.write("first");
  replace(file, "second");
  first.commit();
  CHECK(content_of(file) == "first");
  CHECK(content_of(file + ".part1") == "somebody's");
}

TEST_CASE_METHOD(Directory, "an exclusive writer refuses a second one") {
  FileReplacement first(file, {.is_exclusive = true});
  first.write("first");
  CHECK(error_of_replace(file, {.is_exclusive = true}) == EWOULDBLOCK);
  first.commit();
  CHECK(content_of(file) == "first");
}

TEST_CASE_METHOD(Directory, "an exclusive writer removes a leftover, and does not write to it") {
  const std::string other = root.path() + "/other";
  std::ofstream(other) << "other";
  SECTION("a file") { fs::create_hard_link(other, file + ".part"); }
  SECTION("a symbolic link") { fs::create_symlink(other, file + ".part"); }
  replace(file, "secret", {.mode = 0600U, .is_exclusive = true});
  CHECK(content_of(file) == "secret");
  CHECK(content_of(other) == "other");
  CHECK(names() == Names{"file", "other"});
}

TEST_CASE_METHOD(Directory, "a file keeps its permissions unless others are given") {
  replace(file, "");
  fs::permissions(file, fs::perms{0672});
  replace(file, "");
  CHECK(fs::status(file).permissions() == fs::perms{0672});
  replace(file, "", {.mode = 0600U});
  CHECK(fs::status(file).permissions() == fs::perms{0600});
}

TEST_CASE_METHOD(Directory, "a symbolic link stays, also if its file is new") {
  const std::string link = root.path() + "/link";
  fs::create_symlink("file", link);
  for (const char* const text : {"created", "replaced"}) {
    replace(link, text);
    CHECK(fs::is_symlink(link));
    CHECK(content_of(file) == text);
  }
}

TEST_CASE_METHOD(Directory, "a pipe is written directly") {
  REQUIRE(::mkfifo(file.c_str(), 0600) == 0);
  const FileDescriptor reader(::open(file.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  replace(file, "text");
  CHECK(read_to_end(reader.get()) == "text");
  CHECK(fs::is_fifo(file));
}

TEST_CASE_METHOD(Directory, "a stream that is redirected to a file keeps its other output") {
  const FileDescriptor stream(::open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  write_all(stream.get(), "before ");
  replace("/dev/fd/" + std::to_string(stream.get()), "text");
  write_all(stream.get(), " after");
  CHECK(content_of(file) == "before text after");
}

TEST_CASE_METHOD(Directory, "what cannot be written is refused with the reason") {
  CHECK(error_of_replace("") == ENOENT);
  CHECK(error_of_replace(file + "/below") == ENOENT);
  CHECK(error_of_replace(root.path()) == EISDIR);
  CHECK(error_of_replace("/dev/full") == ENOSPC);
  fs::create_symlink("file", file);
  CHECK(error_of_replace(file) == ELOOP);
}

}  // namespace
}  // namespace piccolo::os
