#include "proc/system_mounts.hpp"

#include <utility>

#include "proc/directories.hpp"

namespace piccolo::posix {

std::vector<Mount> system_mounts(Env& env) {
  const auto root = [](Node::List list, dev_t device, mode_t permissions, Node::Find find = {}) {
    Node node = directory_node("", std::move(list), std::move(find));
    node.mode = S_IFDIR | permissions;
    node.number = 1;
    return make_inode(std::move(node), device, 0);
  };
  std::vector<Mount> mounts{{"/dev", root(&list_dev, dev_device, 0755, &find_in_dev)},
                            {"/proc", root(&list_proc, proc_device, 0555, &find_in_proc)},
                            {"/sys", root(&list_sys, sys_device, 0555)}};
  if (Mounts::of(env).container() != nullptr) {
    for (Mount& each : etc_of_container(env)) mounts.push_back(std::move(each));
    return mounts;
  }
  for (Node& each : list_etc(env)) {
    std::string path = "/etc/" + each.name;
    mounts.push_back({std::move(path), make_inode(std::move(each), disk_device, 0)});
  }
  return mounts;
}

}  // namespace piccolo::posix
