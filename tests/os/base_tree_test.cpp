#include "piccolo/os/base_tree.hpp"

#include <sys/stat.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <memory>
#include <ranges>
#include <string>
#include <system_error>
#include <vector>

#include "piccolo/os/child_process.hpp"
#include "piccolo/os/frozen_tree.hpp"
#include "piccolo/os/image_paths.hpp"
#include "piccolo/os/machine_tree.hpp"
#include "piccolo/os/rooted_tree.hpp"
#include "piccolo/os/tree_index.hpp"
#include "property.hpp"
#include "temporary_folder.hpp"

namespace piccolo::os {
namespace {

namespace fs = std::filesystem;

struct RealTree {
  std::string path(const std::string& name) const { return fs::canonical(root.path()) / name; }
  void write(const std::string& name, const std::string& text) const {
    std::ofstream(path(name)) << text;
  }
  static FrozenTree frozen(FrozenTree::Contents contents, const std::string& address = {}) {
    return {std::make_shared<MachineTree>(), contents, address};
  }

  TemporaryFolder root;
};

TEST_CASE("base tree: paths resolve as on Linux") {
  const RealTree real;
  fs::create_directories(real.path("a/b"));
  real.write("a/f", "");
  fs::create_symlink("a/b", real.path("l"));
  fs::create_symlink(real.path("a/f"), real.path("a/b/l"));
  fs::create_symlink("../..", real.path("a/b/b"));
  fs::create_symlink("f", real.path("f"));
  const MachineTree tree;
  rc::prop("any names", [&] {
    const std::vector<std::string> names{"a", "a", "b", "f", "l", ".", "..", ""};
    std::string path = real.path("");
    for (const std::string& each : *rc::gen::resize(
             5, rc::gen::container<std::vector<std::string>>(rc::gen::elementOf(names))))
      path += "/" + each;
    std::error_code error;
    const std::string expected = fs::canonical(path, error);
    RC_ASSERT(tree.resolve(path).value_or("") == expected);
  });
}

TEST_CASE("rooted tree: no path leads out of the root, and mounts follow its links") {
  using Kind = RootedTree::Mount::Kind;
  const RealTree real;
  for (const char* const each : {"root/run", "root/var", "root/app/modules", "project/modules"})
    fs::create_directories(real.path(each));
  real.write("outside", "outside");
  real.write("root/app/modules/a", "of the image");
  real.write("root/app/hidden", "");
  real.write("project/modules/b", "");
  real.write("project/main", "bound");
  fs::create_symlink("/run", real.path("root/var/run"));
  fs::create_symlink(real.path("outside"), real.path("root/absolute"));
  fs::create_symlink("../outside", real.path("root/relative"));
  fs::create_symlink("../outside", real.path("project/up"));
  const BaseTreePtr machine = std::make_shared<MachineTree>();
  const RootedTree tree(machine, real.path("root"),
                        {{Kind::of_root, "", "/app/modules/"},
                         {Kind::bind, real.path("project"), "/app"},
                         {Kind::file, "secret", "/var/run/secrets/key", 0400},
                         {Kind::empty, "", "/../new/tmp"}});
  for (const char* const each : {"/absolute", "/relative", "/../outside", "/app/up", "/app/hidden"})
    CHECK_FALSE(tree.status(each));
  CHECK(tree.read("/app/main", 99) == "bound");
  CHECK(tree.find("/app/main").value().user == RootedTree::any_owner);
  CHECK(tree.read("/app/modules/a", 99) == "of the image");
  CHECK(tree.list("/app/modules") == std::vector<TreeName>{{"a", S_IFREG}});
  CHECK(tree.read("/run/secrets/key", 99) == "secret");
  CHECK(tree.list("/run") == std::vector<TreeName>{{"secrets", S_IFDIR}});
  CHECK(tree.list("/new") == std::vector<TreeName>{{"tmp", S_IFDIR}});
  for (const char* const each : {"/", "relative", "/app", "/app/hidden/below"})
    CHECK_THROWS(RootedTree(machine, real.path("root"), {{Kind::file, "", each}}));
}

TEST_CASE("base tree: no path leads out of an image") {
  struct Links final : BaseTree {
    std::optional<TreeEntry> find(const std::string& path) const override {
      if (path.ends_with("/link")) return TreeEntry{S_IFLNK | 0777, 0, 0, "/etc"};
      return TreeEntry{S_IFDIR | 0755};
    }
    std::vector<TreeName> list(const std::string& /*directory*/) const override { return {}; }
    TreeContent content(const std::string& /*path*/) const override { return {}; }
  };
  const std::string root = image_root("/my/app.tar");
  CHECK(Links().resolve(root + "/a/link") == root + "/etc");
  CHECK(Links().resolve(root + "/a/../../../b") == root + "/b");
  CHECK(Links().resolve("/a/link") == "/etc");
}

TEST_CASE("frozen tree: what a fork has read stays, also after its end") {
  const RealTree real;
  real.write("file", "old");
  std::string copy;
  {
    const FrozenTree tree = RealTree::frozen(FrozenTree::Contents::copied);
    const std::string directory = fs::path(real.path("file")).parent_path();
    REQUIRE(ChildProcess([&] {
              tree.read(real.path("file"), 10);
              tree.find(real.path("new"));
              tree.list(directory);
            }).wait() == 0);
    real.write("file", "changed");
    real.write("new", "");
    CHECK(tree.read(real.path("file"), 10) == "old");
    CHECK_FALSE(tree.find(real.path("new")));
    CHECK(tree.list(directory) == std::vector<TreeName>{{"file", S_IFREG}});
    CHECK(RealTree::frozen(FrozenTree::Contents::in_place, tree.address()).index() == tree.index());
    copy = tree.content(real.path("file")).file;
    CHECK(fs::exists(copy));
  }
  CHECK_FALSE(fs::exists(fs::path(copy).parent_path()));
}

TEST_CASE("frozen tree: another one removes only abandoned copies") {
  const RealTree real;
  real.write("file", "old");
  const FrozenTree tree = RealTree::frozen(FrozenTree::Contents::copied);
  REQUIRE(ChildProcess([&] { tree.read(real.path("file"), 10); }).wait() == 0);
  const fs::path copy = tree.content(real.path("file")).file;
  const fs::path abandoned = copy.parent_path().native() + "-abandoned";
  fs::create_directory(abandoned);
  for (const fs::path& each : {copy.parent_path(), abandoned})
    fs::last_write_time(each, fs::last_write_time(copy) - std::chrono::hours(1));
  RealTree::frozen(FrozenTree::Contents::copied).content(real.path("file"));
  CHECK_FALSE(fs::exists(abandoned));
  CHECK_NOTHROW(tree.check_copies());
  REQUIRE(fs::remove(copy));
  CHECK_THROWS_AS(tree.check_copies(), std::system_error);
  CHECK_THROWS_AS(tree.content(real.path("file")), std::system_error);
}

TEST_CASE("frozen tree: a file without a copy is never read in two versions") {
  const RealTree real;
  real.write("file", "old");
  const FrozenTree tree = RealTree::frozen(FrozenTree::Contents::in_place);
  CHECK(tree.content(real.path("file")).file == real.path("file"));
  real.write("file", "changed");
  CHECK_THROWS_AS(tree.content(real.path("file")), std::system_error);
}

TEST_CASE("tree index: its text keeps any names") {
  rc::prop("any names", [] {
    const std::string name = *rc::gen::suchThat<std::string>([](const std::string& text) {
      return !text.empty() && !text.contains('\0') && !text.contains('/') &&
             is_tree_path("/" + text);
    });
    TreeIndex index;
    index.entries["/" + name] = TreeEntry{S_IFLNK | 0777, 0, *rc::gen::arbitrary<int>(), name};
    index.entries["/a/" + name];
    index.entries["/b/" + name] = TreeEntry{.mode = S_IFREG,
                                            .user = *rc::gen::arbitrary<std::uint32_t>(),
                                            .group = *rc::gen::element(0U, 5U)};
    index.listings["/"] = {{name, S_IFLNK}};
    index.subdirectories["/" + name] = *rc::gen::arbitrary<std::uint32_t>();
    index.contents["/" + name] = {0, name, *rc::gen::arbitrary<std::uint64_t>(), 7};
    const std::string text = index.to_text();
    TreeIndex read;
    for (const auto line :
         std::views::split(std::string_view(text).substr(0, text.size() - 1), '\n'))
      RC_ASSERT(read.add_line(std::string_view(line)));
    RC_ASSERT(read == index);
  });
}

TEST_CASE("tree index: no line can name a path outside the tree") {
  rc::prop("any fields", [] {
    const std::vector<std::string> parts{"\t",  "/",   "/",   "..", ".", "a",
                                         "%2F", "%2e", "%00", "%",  "1"};
    std::string line = *rc::gen::element<std::string>("absent\t/", "listing\t/\t0\t");
    for (const std::string& each : *rc::gen::resize(
             4, rc::gen::container<std::vector<std::string>>(rc::gen::elementOf(parts))))
      line += each;
    TreeIndex index;
    if (!index.add_line(line)) return;
    for (const auto& [path, entry] : index.entries)
      RC_ASSERT(fs::path(path).lexically_normal() == path);
    for (const TreeName& each : index.listings["/"])
      RC_ASSERT((fs::path("/") / each.name).lexically_normal().filename() == each.name);
  });
  for (const char* const line :
       {"absent\t/a/../b", "absent\ta", "listing\t/\t0\t..", "absent\t/%00"})
    CHECK_FALSE(TreeIndex().add_line(line));
}

}  // namespace
}  // namespace piccolo::os
