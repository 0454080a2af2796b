// The standard names of <piccolo/piccolo.hpp> that the examples do not use.

#include <filesystem>

#include "piccolo/net_real/real_world.hpp"
#include "piccolo/os/scratch_directory.hpp"
#include "piccolo/piccolo.hpp"
#include "support.hpp"

namespace piccolo::service_test::standard_names {

Task<void> make_directory(Env& env) {
  const Result<void> created = co_await env.storage.create_directory("logs");
  CHECK(outcome(created) == "ok");
  const Result<void> synced = co_await env.storage.sync_directory(".");
  CHECK(outcome(synced) == "ok");
  const Result<void> missing = co_await env.storage.sync_directory("other");
  CHECK(format_error(missing.error()) == "no_such_file_or_directory");
  const Result<std::vector<DirectoryEntry>> entries = co_await env.storage.list(".");
  CHECK(entries.value().at(0).is_directory());
}

TEST_CASE("a real world keeps its files in `directory`, which must agree with `folder`") {
  os::ScratchDirectory scratch;
  const std::string path = std::filesystem::path(scratch.path()) / "data";
  CHECK_THROWS_AS(RealWorld({.folder = path + "2", .directory = path}), std::system_error);
  RealWorld world({.handle_signals = false, .directory = path});
  world.start(0, &make_directory);
  world.run();
  CHECK(std::filesystem::is_directory(path + "/logs"));
}

}  // namespace piccolo::service_test::standard_names
