#include "piccolo/consensus/world/apart.hpp"

#include <chrono>
#include <utility>
#include <vector>

namespace piccolo::sim {
namespace {

Task<void> run_file_check(Env& env, const FileCheck* check, std::string* complaint) {
  Task<std::string> work = (*check)(env);
  std::string found = co_await std::move(work);
  *complaint = std::move(found);
}

}  // namespace

std::string check_apart(const DiskImage& files, const FileCheck& check,
                        const std::function<void(World&)>& prepare) {
  std::string complaint = "reading the files does not end";
  WorldOptions options;
  options.ready_order = ReadyOrder::fifo;
  options.wall_start += std::chrono::years(10);  // later than every clock of the run
  World world(1, options);
  const ProcessId process = world.add_process(world.add_host("apart"), "apart", [&](Env& env) {
    return run_file_check(env, &check, &complaint);
  });
  restore_image_of_process(world, process, files);
  if (prepare) prepare(world);
  world.start(process);
  if (!world.run_until(world.now() + std::chrono::minutes(1))) return world.failure()->detail;
  return complaint;
}

Task<Result<void>> empty_directory(Env& env, std::string directory) {
  const Result<std::vector<FolderEntry>> entries = co_await env.storage.list(directory);
  if (!entries) co_return failure(entries.error());
  for (const FolderEntry& entry : *entries) {
    const std::string path = directory == "." ? entry.name : directory + "/" + entry.name;
    Result<void> done;
    if (entry.is_folder) done = co_await empty_directory(env, path);
    if (done) done = co_await env.storage.remove(path);
    if (!done) co_return done;
  }
  co_return co_await env.storage.sync_folder(directory);
}

}  // namespace piccolo::sim
