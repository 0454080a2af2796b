#include "proc/node.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "piccolo/core/random.hpp"
#include "process/process.hpp"

namespace piccolo::posix {
namespace {

// 31 bits, so that programs with a short ino_t accept it.
ino_t number_of(const Node& node, ino_t directory) noexcept {
  return node.number != 0 ? node.number : (mix(directory, site_hash(node.name)) >> 34U) | 1U << 30U;
}

Node placed(Node node, dev_t device, ino_t directory) {
  node.number = number_of(node, directory);
  if (node.device == 0) node.device = device;
  if (node.device == sys_device && S_ISREG(node.mode)) node.size = 4096;
  return node;
}

// The inodes of a mount share this, because each lookup makes a new one.
using ChangedNodes = std::map<std::pair<dev_t, ino_t>, ChangedStatus>;

class NodeInode final : public Inode {
 public:
  NodeInode(Node node, std::shared_ptr<ChangedNodes> changed) noexcept
      : Inode(node.mode), node_(std::move(node)), changed_(std::move(changed)) {}

  const Node& node() const noexcept { return node_; }

  void status(struct stat& into) const override {
    into = {};
    into.st_dev = node_.device;
    into.st_ino = node_.number;
    into.st_mode = node_.mode;
    into.st_nlink = is_directory() ? 2 : 1;
    into.st_uid = node_.owner;
    into.st_gid = node_.group.value_or(node_.owner);
    into.st_rdev = node_.special;
    into.st_size = node_.size;
    into.st_blksize = node_.device == proc_device ? 1024 : 4096;
    into.st_atim = into.st_mtim = into.st_ctim = time_of_old_files;
    const auto found = changed_->find({node_.device, node_.number});
    if (found != changed_->end()) found->second.apply_to(into);
  }

  OrErrno<InodePtr> lookup(const Caller& caller, std::string_view name) override {
    note_use(caller);
    auto found = node_.find ? node_.find(caller, name) : find_node(node_.list(caller), name);
    if (!found) return std::unexpected(-ENOENT);
    return std::make_shared<NodeInode>(placed(std::move(*found), node_.device, node_.number),
                                       changed_);
  }

  std::vector<DirectoryEntry> list(const Caller& caller) override {
    caller.process.can_be_prepared = false;
    std::vector<DirectoryEntry> entries;
    for (const Node& each : node_.list(caller))
      entries.push_back({each.name, number_of(each, node_.number), each.mode & S_IFMT});
    return entries;
  }

  OrErrno<std::string> read_link(const Caller& caller) override {
    if (type() != S_IFLNK) return std::unexpected(-EINVAL);
    note_use(caller);
    if (node_.text) return node_.text(caller.env);
    const auto target = node_.jump(caller);
    if (!target) return std::unexpected(target.error());
    return (*target)->link_text();
  }

  OrErrno<DentryPtr> jump(const Caller& caller) override {
    return node_.jump ? node_.jump(caller) : DentryPtr();
  }

  OrErrno<FilePtr> open(const Caller& caller, int flags) override;

  std::int64_t set_mode(mode_t mode) override {
    if (!node_.change_mode) return -EPERM;
    node_.mode = type() | (mode & 07777);
    node_.change_mode(node_.mode);
    return 0;
  }

  std::int64_t set_times(const StatusTimes& times) override {
    (*changed_)[{node_.device, node_.number}].times = times;
    return 0;
  }

 private:
  void note_use(const Caller& caller) const noexcept {
    if (node_.varies) caller.process.can_be_prepared = false;
  }

  Node node_;
  std::shared_ptr<ChangedNodes> changed_;
};

// It cannot be passed to another program, so the environment of its opener outlives it.
class NodeFile final : public File {
 public:
  NodeFile(Env& env, std::shared_ptr<const NodeInode> inode, int status_flags) noexcept
      : File(status_flags), env_(env), inode_(std::move(inode)) {}

  std::int64_t read(std::span<std::byte> into) override {
    const std::int64_t got = read_at(static_cast<std::uint64_t>(position_), into);
    position_ += std::max<std::int64_t>(got, 0);
    return got;
  }
  std::int64_t read_at(std::uint64_t offset, std::span<std::byte> into) override {
    if (offset == 0 || !text_) {
      auto made = inode_->node().text(env_);
      if (!made) return made.error();
      text_ = std::move(*made);
    }
    const auto rest = std::as_bytes(std::span(*text_)).subspan(std::min(offset, text_->size()));
    const auto part = rest.first(std::min(into.size(), rest.size()));
    std::ranges::copy(part, into.begin());
    return static_cast<std::int64_t>(part.size());
  }
  std::int64_t write(std::span<const std::byte> data) override {
    if (!inode_->node().write) return -EINVAL;
    const std::string_view text(reinterpret_cast<const char*>(data.data()), data.size());
    const std::int64_t result = inode_->node().write(env_, text);
    return result < 0 ? result : static_cast<std::int64_t>(data.size());
  }
  std::int64_t write_at(std::uint64_t /*offset*/, std::span<const std::byte> data) override {
    return write(data);
  }
  std::int64_t seek(std::int64_t offset, int from) override {
    if (from != SEEK_SET && from != SEEK_CUR && from != SEEK_END) return -EINVAL;
    const std::int64_t base = from == SEEK_SET   ? 0
                              : from == SEEK_CUR ? position_
                                                 : inode_->node().size;
    if (offset < -base || offset > INT64_MAX - base) return -EINVAL;
    return position_ = base + offset;
  }
  std::int64_t unread_bytes() override {
    return std::max<std::int64_t>(inode_->node().size - position_, 0);
  }
  std::int64_t status(struct stat& into) const override {
    inode_->status(into);
    return 0;
  }
  bool can_poll() const noexcept override { return inode_->node().device != disk_device; }

 private:
  Env& env_;
  const std::shared_ptr<const NodeInode> inode_;
  std::optional<std::string> text_;
  std::int64_t position_ = 0;
};

OrErrno<FilePtr> NodeInode::open(const Caller& caller, int flags) {
  note_use(caller);
  if (node_.open) return node_.open(caller, flags);
  return std::make_shared<NodeFile>(
      caller.env, std::static_pointer_cast<const NodeInode>(shared_from_this()), flags);
}

}  // namespace

std::optional<Node> find_node(const Nodes& nodes, std::string_view name) {
  const auto found = std::ranges::find(nodes, name, &Node::name);
  return found == nodes.end() ? std::nullopt : std::optional(*found);
}

Node directory_node(std::string name, Node::List list, Node::Find find) {
  return {.name = std::move(name),
          .mode = S_IFDIR | 0555,
          .list = std::move(list),
          .find = std::move(find)};
}

Node constant_node(std::string name, std::string text) {
  return {.name = std::move(name),
          .mode = S_IFREG | 0444,
          .text = [content = std::move(text)](Env&) { return content; }};
}

Node variable_node(std::string name, Node::Text text) {
  return {.name = std::move(name), .mode = S_IFREG | 0444, .varies = true, .text = std::move(text)};
}

Node memory_node(std::string name, Node::Text text) {
  return {.name = std::move(name), .mode = S_IFREG | 0444, .text = std::move(text)};
}

Node link_node(std::string name, std::string target) {
  const auto size = static_cast<off_t>(target.size());
  Node link = constant_node(std::move(name), std::move(target));
  link.mode = S_IFLNK | 0777;
  link.size = size;
  return link;
}

Nodes constant_nodes(std::span<const Constant> table, std::string_view prefix) {
  Nodes nodes;
  for (const Constant& each : table) {
    if (!each.path.starts_with(prefix)) continue;
    const std::size_t slash = each.path.find('/', prefix.size());
    std::string name(each.path.substr(0, slash).substr(prefix.size()));
    if (slash == std::string_view::npos && each.by_memory != nullptr) {
      nodes.push_back(memory_node(std::move(name), each.by_memory));
    } else if (slash == std::string_view::npos) {
      nodes.push_back(constant_node(std::move(name), std::string(each.line) + '\n'));
    } else if (nodes.empty() || nodes.back().name != name) {
      const std::string_view below = each.path.substr(0, slash + 1);
      nodes.push_back(directory_node(std::move(name),
                                     [=](const Caller&) { return constant_nodes(table, below); }));
    }
  }
  return nodes;
}

InodePtr make_inode(Node node, dev_t device, ino_t directory) {
  return std::make_shared<NodeInode>(placed(std::move(node), device, directory),
                                     std::make_shared<ChangedNodes>());
}

}  // namespace piccolo::posix
