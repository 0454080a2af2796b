#pragma once

// Describes the files of /proc, /sys and /dev. No content is stored: each lookup asks the directory
// for its entries, and a file makes its text anew whenever it is read from its beginning.

#include <sys/stat.h>

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "fs/inode.hpp"

namespace piccolo::posix {

struct Node;
using Nodes = std::vector<Node>;

// Its functions must not keep an `Env` or a `Process`: see `Inode`.
struct Node {
  using List = std::function<Nodes(const Caller&)>;
  using Find = std::function<std::optional<Node>(const Caller&, std::string_view name)>;
  using Text = std::function<OrErrno<std::string>(Env&)>;
  using Write = std::function<std::int64_t(Env&, std::string_view)>;  // 0 or a negative errno
  using Jump = std::function<OrErrno<DentryPtr>(const Caller&)>;
  using Open = std::function<OrErrno<FilePtr>(const Caller&, int flags)>;

  std::string name;
  mode_t mode = 0;
  // Whether its content can differ between starts of a program, so that one that reads it while it
  // is linked cannot be prepared.
  bool varies = false;
  uid_t owner = 0;
  std::optional<gid_t> group = {};  // by default that of the owner
  off_t size = 0;
  dev_t special = 0;  // st_rdev
  dev_t device = 0;   // 0: that of its directory
  ino_t number = 0;   // 0: a hash of its path
  List list = {};
  Find find = {};  // optional: faster than `list`, and can know more names
  Text text = {};  // of a file or a link
  Write write = {};
  Jump jump = {};
  Open open = {};
  std::function<void(mode_t)> change_mode = {};  // without it, chmod(2) fails
};

std::optional<Node> find_node(const Nodes& nodes, std::string_view name);

Node directory_node(std::string name, Node::List list, Node::Find find = {});
Node constant_node(std::string name, std::string text);
Node variable_node(std::string name, Node::Text text);
// Its text depends only on the size of the host's memory, which `LinkInputs` cover.
Node memory_node(std::string name, Node::Text text);
Node link_node(std::string name, std::string target);

// A file with one line, which is the same on all hosts.
struct Constant {
  std::string_view path;
  std::string_view line;
  std::string (*by_memory)(Env&) = nullptr;  // replaces `line`; see `memory_node`
};
// The entries of the directory `prefix`, which is empty or ends with a slash. `table` must be
// static, and have the files of each directory side by side.
Nodes constant_nodes(std::span<const Constant> table, std::string_view prefix = {});

// The inode of an entry of the directory with this device and number.
InodePtr make_inode(Node node, dev_t device, ino_t directory);

}  // namespace piccolo::posix
