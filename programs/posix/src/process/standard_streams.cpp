#include "process/standard_streams.hpp"

#include <sys/sysmacros.h>
#include <unistd.h>

#include <memory>
#include <string_view>
#include <utility>

#include "files/line_buffer.hpp"
#include "files/pipe.hpp"
#include "fs/context.hpp"
#include "fs/resolve.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "piccolo/posix/detail/inspection.hpp"
#include "process/process.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {
namespace {

FilePtr open_input(const Caller& caller) {
  const DentryPtr name = resolve(caller, caller.context.root(), "/dev/null").value();
  FilePtr file = name->inode().open(caller, O_RDONLY).value();
  file->dentry = name;
  return file;
}

class LineLog final : public PipeDrain {
 public:
  LineLog(const Process& first, const Executable& settings)
      : env_(first.env),
        table_(first.table),
        settings_(settings),
        lines_([this](std::string_view line, ProgramLine::End end) { report(line, end); }) {}

  void take(std::span<const std::byte> data) override {
    lines_.write(writer_of_call(table_), {reinterpret_cast<const char*>(data.data()), data.size()});
    if (inspection_ != nullptr && inspection_->wrote)
      inspection_->wrote(this, {reinterpret_cast<const char*>(data.data()), data.size()});
  }

 private:
  void report(std::string_view line, ProgramLine::End end) {
    const bool is_dropped = end == ProgramLine::End::too_long && line.empty();
    if (is_dropped) return program_events::wrote(env_, {line, end});
    env_.log.info("{}", line);
    if (end == ProgramLine::End::too_long)
      env_.log.warn("the line was truncated after {} bytes", line.size());
    program_events::printed(env_, line, settings_.directory);
    program_events::wrote(env_, {line, end});
    if (settings_.printed && end == ProgramLine::End::newline) settings_.printed(line);
  }

  Env& env_;
  const ProcessTable& table_;
  const Executable& settings_;
  const std::shared_ptr<detail::Inspection> inspection_ = detail::Inspection::find(env_);
  LineBuffer lines_;
};

// The status is the same in each run, because a dynamic linker can see it.
FilePtr open_output(const Process& first, const Executable& settings, int descriptor) {
  const bool line_buffered = descriptor == STDOUT_FILENO && settings.line_buffered;
  const auto describe = [descriptor, line_buffered](struct stat& into) {
    into.st_dev = makedev(0, 13);
    into.st_ino = static_cast<ino_t>(descriptor);
    into.st_mode = S_IFIFO | 0600;
    into.st_nlink = 1;
    into.st_uid = any_owner;
    into.st_gid = any_owner;
    into.st_blksize = Pipe::page;
    if (!line_buffered) return;
    // stdio takes the device number of a pseudo-terminal as proof of one.
    into.st_mode = S_IFCHR | 0600;
    into.st_rdev = makedev(143, 255);
  };
  auto pipe = std::make_shared<Pipe>(describe, std::make_unique<LineLog>(first, settings));
  return std::make_shared<PipeEnd>(std::move(pipe), O_WRONLY, false);
}

}  // namespace

LineBuffer::Writer writer_of_call(const ProcessTable& table) noexcept {
  const auto [process, thread] = table.caller;
  return thread == nullptr ? LineBuffer::Writer() : LineBuffer::Writer{process->id, thread->id};
}

void open_standard_streams(const Caller& caller, DescriptorTable& files,
                           const Executable& settings) {
  files.replace(STDIN_FILENO, open_input(caller), false);
  for (const int each : {STDOUT_FILENO, STDERR_FILENO})
    files.replace(each, open_output(caller.process, settings, each), false);
}

}  // namespace piccolo::posix
