// `assertions_path` and `checks_path`. Libraries take them for regular files: they create them,
// truncate them, append to them, change their mode and sync them.

#include <sys/ioctl.h>
#include <sys/sysmacros.h>

#include <array>
#include <memory>
#include <string>

#include "files/ioctl.hpp"
#include "files/line_buffer.hpp"
#include "piccolo/net_sim/program_events.hpp"
#include "piccolo/posix/check_files.hpp"
#include "piccolo/posix/executable.hpp"
#include "proc/directories.hpp"
#include "process/line_buffering.hpp"
#include "process/process.hpp"
#include "process/process_table.hpp"
#include "process/standard_streams.hpp"

namespace piccolo::posix {
namespace {

// stdio takes the number of a pseudo-terminal as proof of one, and then writes each line at once.
dev_t line_buffered_device() noexcept { return makedev(143, 254); }

enum class SinkKind : std::uint8_t { assertions, checks };

// It cannot be passed to another program, so the environment of its opener outlives it.
class SinkFile final : public File {
 public:
  SinkFile(const Caller& opener, SinkKind kind, int status_flags)
      : File(status_flags),
        table_(opener.process.table),
        lines_([&env = opener.env, kind](std::string_view line, ProgramLine::End end) {
          const bool is_check = kind == SinkKind::checks;
          if (is_check && !line.empty()) env.log.info("{}", line);
          program_events::wrote(env, {line, end, !is_check, is_check});
        }) {}

  std::int64_t read(std::span<std::byte> /*into*/) override { return 0; }
  std::int64_t write(std::span<const std::byte> data) override {
    lines_.write(writer_of_call(table_), {reinterpret_cast<const char*>(data.data()), data.size()});
    return static_cast<std::int64_t>(data.size());
  }
  std::int64_t write_at(std::uint64_t /*offset*/, std::span<const std::byte> data) override {
    return write(data);
  }
  std::int64_t seek(std::int64_t /*offset*/, int /*from*/) override { return 0; }
  std::int64_t status(struct stat& into) const override {
    into = {};
    into.st_mode = S_IFCHR | 0666;
    into.st_rdev = line_buffered_device();
    return 0;
  }
  // Python, Perl, Ruby and musl write each line at once to what answers like a terminal.
  std::int64_t ioctl(const Ioctl& request) override {
    using KernelTermios = std::array<std::byte, 36>;
    // Tcl would take it for a serial port, to which it cannot append.
    if (request.process.name().starts_with("tclsh")) return -ENOTTY;
    if (request.request == TCGETS) return request.output(KernelTermios{});
    return request.request == TIOCGWINSZ ? request.output(winsize{}) : -ENOTTY;
  }
  bool is_sink() const noexcept override { return true; }
  bool can_poll() const noexcept override { return false; }

 private:
  const ProcessTable& table_;
  LineBuffer lines_;
};

Node sink_node(std::string_view name, SinkKind kind) {
  return {.name = std::string(name),
          .mode = S_IFCHR | 0666,
          .varies = true,
          .owner = any_owner,
          .special = line_buffered_device(),
          .open = [kind](const Caller& opener, int flags) -> OrErrno<FilePtr> {
            return std::make_shared<SinkFile>(opener, kind, flags);
          },
          .change_mode = [](mode_t /*mode*/) {}};
}

Nodes list_assertions(const Caller& /*caller*/) {
  return {sink_node("sdk.jsonl", SinkKind::assertions)};
}

}  // namespace

bool is_sink_device(const Inode& inode) {
  struct stat status{};
  inode.status(status);
  return S_ISCHR(status.st_mode) && status.st_rdev == line_buffered_device();
}

std::optional<Node> find_in_dev(const Caller& caller, std::string_view name) {
  const auto is = [name](std::string_view path) {
    return name == path.substr(path.rfind('/') + 1);
  };
  if (is(assertions_path)) return sink_node(name, SinkKind::assertions);
  if (is(checks_path)) return sink_node(name, SinkKind::checks);
  if (is(assertions_directory)) return directory_node(std::string(name), &list_assertions);
  if (is(ruby_prelude_path)) return constant_node(std::string(name), std::string(ruby_prelude));
  return find_node(list_dev(caller), name);
}

}  // namespace piccolo::posix
