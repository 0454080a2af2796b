#include "recording.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <functional>
#include <stdexcept>

#include "piccolo/net_real/real_world.hpp"
#include "piccolo/os/child_process.hpp"
#include "system_call.hpp"

namespace piccolo::crash {
namespace {

// In the root folder of the file system, which has other things, too.
constexpr const char* program_folder = "program";

FileDescriptor open_at(int folder, const std::string& path, int flags) {
  return FileDescriptor(require(::openat(folder, path.c_str(), flags | O_CLOEXEC, 0600), path));
}

// Writes the pages from `offset` on to the device, without a flush.
void write_back(int folder, const std::string& path, off_t offset) {
  const FileDescriptor file = open_at(folder, path, O_WRONLY);
  constexpr unsigned fully =
      SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  require(::sync_file_range(file.get(), offset, 0, fully), "sync_file_range");
}

// A mounted file system, and the folder of the program on it.
class Machine {
 public:
  Machine(const std::string& type, int image)
      : root_(mount_image(type, image)),
        folder_(open_at(root_.get(), program_folder, O_PATH | O_DIRECTORY)) {}

  void run(const RealWorld::Program& program) const {
    RealOptions options;
    options.handle_signals = false;
    options.log_level = LogLevel::off;
    options.folder = path_of(folder_.get());
    RealWorld world(options);
    world.start(0, program);
    world.run();
  }

  // Does nothing for the steps of the program.
  void perform_other(const Words& step) const {
    if (step.front() == "write-back") write_back(folder_.get(), step.at(1), 0);
    if (step.front() == "commit") commit();
  }

  void end(Ending ending) const {
    if (ending == Ending::sync) {
      require(::syncfs(open_at(root_.get(), ".", O_RDONLY).get()), "syncfs");
      return;
    }
    if (ending != Ending::commit) write_files_back(ending == Ending::write_back_last_page);
    commit();
  }

 private:
  void commit() const {
    const FileDescriptor file = open_at(root_.get(), "other", O_CREAT | O_WRONLY | O_APPEND);
    require(::write(file.get(), "x", 1), "write");
    require(::fsync(file.get()), "fsync");
  }

  // The last names first, so that the order is not that of the program.
  void write_files_back(bool last_page_only) const {
    std::vector<std::filesystem::directory_entry> files;
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(path_of(folder_.get()))) {
      if (entry.is_regular_file() && entry.file_size() > 0) files.push_back(entry);
    }
    std::ranges::sort(files, std::greater());
    if (last_page_only && !files.empty()) files.resize(1);
    for (const auto& file : files) {
      const auto last_byte = static_cast<off_t>(file.file_size()) - 1;
      write_back(folder_.get(), file.path(), last_page_only ? last_byte : 0);
    }
  }

  FileDescriptor root_;
  FileDescriptor folder_;
};

Task<void> program(Env& env, const Workload* workload, const Machine* machine,
                   const RecordingDisk* disk) {
  co_await prepare(env, workload);
  disk->mark("start");
  for (const Words& step : workload->steps) {
    co_await perform(env, &step);
    machine->perform_other(step);
    if (step.front() == "mark") disk->mark(step.at(1));
  }
}

}  // namespace

FileDescriptor make_file_system(const std::string& type) {
  // The smallest that mkfs.xfs makes; and ext4 with its usual blocks, and nothing to initialise
  // later.
  const bool is_xfs = type == "xfs";
  FileDescriptor image = memory_file(std::uint64_t{is_xfs ? 300U : 64U} << 20U);
  const std::string command =
      (is_xfs ? "mkfs.xfs -q -f "
              : "mkfs.ext4 -q -F -b 4096 -E lazy_itable_init=0,lazy_journal_init=0 ") +
      ("/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(image.get()));
  if (os::run({.arguments = {"/bin/sh", "-c", command}}).status != 0)
    throw std::runtime_error("failed: " + command);
  const FileDescriptor root = mount_image(type, image.get());
  require(::mkdirat(root.get(), program_folder, 0700), "mkdir");
  return image;
}

std::vector<DiskEvent> record(const std::string& type, int image, const Workload& workload,
                              Ending ending) {
  RecordingDisk disk(image);
  {
    const Machine machine(type, disk.file());
    machine.run([&](Env& env) { return program(env, &workload, &machine, &disk); });
    machine.end(ending);
    disk.mark("end");
  }
  return disk.finish();
}

std::string files_in(const std::string& type, int image) {
  try {
    std::string found;
    Machine(type, image).run([&found](Env& env) { return list_files(env, &found); });
    return found;
  } catch (const std::exception& error) {
    return std::string("unreadable: ") + error.what();
  }
}

}  // namespace piccolo::crash
