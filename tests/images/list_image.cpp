// list_image IMAGE: prints all that the base tree says about an image, as the text of a TreeIndex.

#include <sys/stat.h>

#include <cstdio>
#include <memory>
#include <string>

#include "piccolo/image/error.hpp"
#include "piccolo/image/image_tree.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/os/tree_index.hpp"

namespace {

using namespace piccolo;

void add(const os::BaseTree& tree, const std::string& path, const std::string& name,
         os::TreeIndex& index) {
  const os::TreeEntry entry = tree.find(path).value();
  index.entries[name] = entry;
  if (S_ISREG(entry.mode)) index.contents[name] = tree.content(path);
  for (const os::TreeName& each : tree.list(path))
    add(tree, os::path_in(path, each.name), os::path_in(name, each.name), index);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  try {
    const image::ImageTree tree;
    tree.load(argv[1]);
    os::TreeIndex index;
    add(tree, os::image_root(argv[1]), "/", index);
    add(tree, os::image_config(argv[1]), "config", index);
    return std::fputs(index.to_text().c_str(), stdout) < 0 ? 1 : 0;
  } catch (const std::exception& error) {
    static_cast<void>(std::fputs(error.what(), stderr));
    return 2;
  }
}
