// The folder of a real world: what is refused at the start, and that many syncs share a call.

#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <fstream>
#include <functional>
#include <string>
#include <system_error>
#include <thread>

#include "catch.hpp"
#include "piccolo/core/error.hpp"
#include "piccolo/net_real/real_world.hpp"
#include "temporary_folder.hpp"

namespace piccolo {
namespace {

RealOptions options_with(const std::string& folder) {
  RealOptions options;
  options.handle_signals = false;
  options.log_level = LogLevel::off;
  options.folder = folder;
  return options;
}

std::string refusal(const std::string& folder) {
  try {
    const RealWorld world(options_with(folder));
  } catch (const std::system_error& error) {
    return error.what();
  }
  return "none";
}

TEST_CASE("a directory that another world uses is refused, and free again afterwards") {
  const TemporaryFolder folder;
  {
    const RealWorld first(options_with(folder.path()));
    CHECK(refusal(folder.path()) ==
          "directory `" + folder.path() + "`: another process is using it: folder_in_use");
  }
  CHECK(refusal(folder.path()) == "none");
}

TEST_CASE("only the last part of a folder's path is created") {
  const TemporaryFolder folder;
  CHECK(refusal(folder.path() + "/new") == "none");
  CHECK(std::filesystem::is_directory(folder.path() + "/new"));
  CHECK(refusal(folder.path() + "/missing/new").contains("cannot create it"));
}

Task<void> create_log_directory(Env& env) {
  const Result<void> created = co_await env.storage.create_directory("log");
  CHECK(created);
}

TEST_CASE("new data directories are private, and an existing one keeps its mode") {
  namespace fs = std::filesystem;
  const TemporaryFolder folder;
  const mode_t old_mask = ::umask(0);
  fs::create_directory(folder.path() + "/old");
  for (const char* const name : {"/old", "/new"}) {
    RealWorld world(options_with(folder.path() + name));
    world.start(0, &create_log_directory);
    world.run();
  }
  ::umask(old_mask);
  CHECK(fs::status(folder.path() + "/old").permissions() == fs::perms::all);
  for (const char* const name : {"/old/log", "/new", "/new/log"})
    CHECK(fs::status(folder.path() + name).permissions() == fs::perms::owner_all);
}

TEST_CASE("a file in the place of the folder is refused") {
  const TemporaryFolder folder;
  std::ofstream(folder.path() + "/file") << "x";
  CHECK(refusal(folder.path() + "/file").contains("cannot open it"));
}

Task<void> open_one(Env& env, std::string* outcome) {
  const Result<File> file = co_await env.storage.open("f", OpenMode::create);
  *outcome = file ? "ok" : error_name(file.error());
}

TEST_CASE("without a folder every operation is no_folder") {
  std::string outcome;
  RealWorld world(options_with(""));
  world.start(0, [&outcome](Env& env) { return open_one(env, &outcome); });
  world.run();
  CHECK(outcome == "no_folder");
}

Task<void> write_until_full(Env& env, std::string* outcome) {
  Result<File> file = co_await env.storage.open("f", OpenMode::create);
  const std::string text(1 << 20, 'x');
  Result<void> written;
  for (int i = 0; i < 100 && written; ++i) {
    written = co_await file->append(std::as_bytes(std::span(text)));
  }
  *outcome = written ? "ok" : error_name(written.error());
}

// Runs `action` on a thread that sees a file system of 1 MiB in the place of the folder.
bool with_small_disk(const std::string& folder, unsigned long flags,
                     const std::function<void()>& action) {
  bool mounted = false;
  std::thread([&] {
    mounted = ::unshare(CLONE_NEWNS) == 0 &&
              ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
              ::mount("small", folder.c_str(), "tmpfs", flags, "size=1m") == 0;
    if (mounted) action();
  }).join();
  return mounted;
}

TEST_CASE("a full disk is no_space_on_device") {
  const TemporaryFolder folder;
  std::string outcome;
  const bool ran = with_small_disk(folder.path(), 0, [&] {
    RealWorld world(options_with(folder.path()));
    world.start(0, [&outcome](Env& env) { return write_until_full(env, &outcome); });
    world.run();
  });
  if (!ran) return test::skip("mounting a file system takes root");
  CHECK(outcome == "no_space_on_device");
}

TEST_CASE("a directory on a read-only file system is refused") {
  const TemporaryFolder folder;
  std::string why;
  const bool ran = with_small_disk(folder.path(), MS_RDONLY, [&] { why = refusal(folder.path()); });
  if (!ran) return test::skip("mounting a file system takes root");
  CHECK(why == "directory `" + folder.path() + "`: cannot write to it: Read-only file system");
}

}  // namespace
}  // namespace piccolo
