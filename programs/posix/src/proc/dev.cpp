// /dev: see null(4), full(4), random(4), pts(4) and tty(4).

#include <linux/random.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "files/ioctl.hpp"
#include "proc/directories.hpp"
#include "process/process.hpp"
#include "process/process_tree.hpp"
#include "terminal/pseudo_terminals.hpp"
#include "terminal/terminal.hpp"

namespace piccolo::posix {
namespace {

// The minor numbers of the major number 1.
enum class MemoryDevice : std::uint8_t { null = 3, zero = 5, full = 7, random = 8, urandom = 9 };

class MemoryDeviceFile final : public File {
 public:
  MemoryDeviceFile(MemoryDevice kind, int status_flags, Draws random) noexcept
      : File(status_flags), kind_(kind), random_(random) {}

  std::int64_t read(std::span<std::byte> into) override {
    if (kind_ == MemoryDevice::null) return 0;
    if (is_random()) {
      random_.fill(into);
    } else {
      std::ranges::fill(into, std::byte{0});
    }
    return static_cast<std::int64_t>(into.size());
  }
  std::int64_t write(std::span<const std::byte> data) override {
    return kind_ == MemoryDevice::full ? -ENOSPC : static_cast<std::int64_t>(data.size());
  }
  std::int64_t read_at(std::uint64_t /*offset*/, std::span<std::byte> into) override {
    return read(into);
  }
  std::int64_t write_at(std::uint64_t /*offset*/, std::span<const std::byte> data) override {
    return write(data);
  }
  std::int64_t seek(std::int64_t /*offset*/, int /*from*/) override { return 0; }
  std::int64_t status(struct stat& into) const override {
    into = {};
    into.st_mode = S_IFCHR | 0666;
    into.st_rdev = makedev(1, std::to_underlying(kind_));
    return 0;
  }
  std::int64_t ioctl(const Ioctl& request) override {
    if (!is_random()) return -ENOTTY;
    constexpr int bits_of_pool = 256;
    if (request.request == RNDGETENTCNT) return request.output(bits_of_pool);
    const bool changes_pool = _IOC_TYPE(request.request) == _IOC_TYPE(RNDGETENTCNT);
    return changes_pool ? -EPERM : -EINVAL;
  }
  int ready() override { return kind_ == MemoryDevice::random ? POLLIN : POLLIN | POLLOUT; }
  bool can_poll() const noexcept override { return kind_ == MemoryDevice::random; }
  bool can_change_owner() const noexcept override { return true; }

 private:
  bool is_random() const noexcept { return kind_ >= MemoryDevice::random; }

  const MemoryDevice kind_;
  Draws random_;
};

Node character_device(std::string name, dev_t number, Node::Open open) {
  return {
      .name = std::move(name), .mode = S_IFCHR | 0666, .special = number, .open = std::move(open)};
}

Node memory_device(std::string name, MemoryDevice kind) {
  return character_device(std::move(name), makedev(1, std::to_underlying(kind)),
                          [kind](const Caller& caller, int flags) -> OrErrno<FilePtr> {
                            if (kind < MemoryDevice::random)
                              return std::make_shared<MemoryDeviceFile>(kind, flags, Draws(0));
                            caller.process.can_be_prepared = false;
                            const std::uint64_t key = caller.process.random.next();
                            const Draws random = caller.process.tree.random_seed
                                                     ? Draws(key)
                                                     : caller.env.random.stream("/dev/random", key);
                            return std::make_shared<MemoryDeviceFile>(kind, flags, random);
                          });
}

Node terminal_multiplexer() {
  return character_device("ptmx", makedev(5, 2), [](const Caller& caller, int flags) {
    return open_terminal_master(caller.process, flags);
  });
}

Node controlling_terminal() {
  return character_device("tty", makedev(5, 0), [](const Caller& caller, int flags) {
    return open_controlling_terminal(caller.process, flags);
  });
}

Node terminal_slave(const std::shared_ptr<Terminal>& terminal) {
  const struct stat status = terminal->status();
  Node node = character_device(std::to_string(terminal->number), status.st_rdev,
                               [number = terminal->number](const Caller& caller, int flags) {
                                 return open_terminal_slave(caller.process, number, flags);
                               });
  node.mode = status.st_mode;
  node.owner = status.st_uid;
  node.group = status.st_gid;
  node.number = status.st_ino;
  node.change_mode = [weak = std::weak_ptr(terminal)](mode_t mode) {
    if (const auto open = weak.lock()) open->mode = mode;
  };
  return node;
}

Nodes list_pts(const Caller& caller) {
  caller.process.can_be_prepared = false;
  Nodes nodes;
  for (const auto& each : list_terminals(caller.env)) nodes.push_back(terminal_slave(each));
  return nodes;
}

Node terminal_directory() {
  Node node = directory_node("pts", &list_pts);
  node.device = pts_device;
  return node;
}

}  // namespace

Nodes list_dev(const Caller& /*caller*/) {
  static const Nodes nodes{
      link_node("fd", "/proc/self/fd"),
      memory_device("full", MemoryDevice::full),
      memory_device("null", MemoryDevice::null),
      terminal_multiplexer(),
      terminal_directory(),
      memory_device("random", MemoryDevice::random),
      link_node("stderr", "/proc/self/fd/2"),
      link_node("stdin", "/proc/self/fd/0"),
      link_node("stdout", "/proc/self/fd/1"),
      controlling_terminal(),
      memory_device("urandom", MemoryDevice::urandom),
      memory_device("zero", MemoryDevice::zero),
  };
  return nodes;
}

}  // namespace piccolo::posix
