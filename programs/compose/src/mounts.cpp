#include "mounts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <ranges>

#include "piccolo/config/printable.hpp"
#include "piccolo/os/base_tree.hpp"
#include "variables.hpp"

namespace piccolo::compose {
namespace {

using Mount = sim::ProgramSection::Mount;

// An item of `volumes`, in either syntax.
struct Volume {
  std::string type = "volume";
  Value source = {};  // null if it has none
  std::string target = {};
  bool read_only = false;
  bool may_be_missing = true;  // Docker then creates a directory
  bool copies = true;
};

std::vector<std::string> split_at(std::string_view text, char separator) {
  std::vector<std::string> parts;
  for (const auto each : std::views::split(text, separator))
    parts.emplace_back(each.begin(), each.end());
  return parts;
}

Volume short_volume(const Value& item) {
  const std::vector<std::string> parts = split_at(item.text(), ':');
  if (item.text().contains(":\\"))
    item.place.fail("this is a path of Windows; write it relative to the file, as in `./data`");
  if (parts.empty() || parts.size() > 3 || std::ranges::count(parts, "") > 0)
    item.fail_as_not("`TARGET`, `SOURCE:TARGET` or `SOURCE:TARGET:ro`");
  if (parts.size() == 1) return {.target = parts[0]};
  Volume volume{.source = item, .target = parts[1]};
  volume.source.scalar.text = parts[0];
  if (parts[0].find_first_of("./~") == 0) volume.type = "bind";
  for (const std::string& option : split_at(parts.size() > 2 ? parts[2] : "", ',')) {
    if (option == "ro" || option == "rw") volume.read_only = option == "ro";
    if (option == "nocopy") volume.copies = false;
  }
  return volume;
}

Volume volume_in(const Value& item) {
  if (item.kind != Value::Kind::mapping) return short_volume(item);
  Volume volume{.type = item.required("type").text(),
                .target = item.required("target").text(),
                .read_only = item.flag_of("read_only")};
  if (volume.type == "bind" || !item.text_of("source").empty())
    volume.source = item.required("source");
  const Value* const creates = item.find_path("bind.create_host_path");
  volume.may_be_missing = creates != nullptr && creates->flag();
  return volume;
}

// The machine's kernel and daemons are behind these.
bool is_special_path(const std::string& path) {
  const auto is_below = [&path](const char* each) { return os::is_within(path, each); };
  const bool is_plain = path == "/dev/null" || is_below("/dev/shm");
  return !is_plain &&
         (path == "/" || path.ends_with(".sock") ||
          std::ranges::any_of(std::array{"/proc", "/sys", "/dev", "/var/lib/docker"}, is_below) ||
          path == "/run" || path == "/var/run");
}

bool looks_like_file(const std::string& path) {
  const std::filesystem::path extension = std::filesystem::path(path).extension();
  return !extension.empty() && extension != ".d";
}

std::string name_for_volume(std::string text) {
  std::ranges::replace_if(text, [](char each) { return each == '/' || each == ':'; }, '_');
  return text;
}

class MountReader {
 public:
  MountReader(Project& project, Findings& findings) : project_(project), findings_(findings) {}

  std::vector<Mount> read(const Value& service) {
    add_volumes(service, false, 0);
    for (const Value& each : service.list_of("tmpfs")) {
      const std::size_t colon = each.text().find(':');
      if (colon != std::string::npos) findings_.ignore("options of tmpfs");
      add({.kind = Mount::Kind::tmpfs, .target = each.text().substr(0, colon)}, each);
    }
    for (const Value& each : service.list_of("secrets")) add_file(each, "secrets", "/run/secrets");
    for (const Value& each : service.list_of("configs")) add_file(each, "configs", "/");
    return std::move(mounts_);
  }

 private:
  void add(Mount mount, const Value& item) {
    if (!mount.target.starts_with('/')) {
      item.place.fail(fmt::format("the target `{}` is not absolute; begin it with `/`",
                                  printable(mount.target)));
    }
    mount.target = path_from("/", mount.target);
    if (mount.target == "/") item.place.fail("the target cannot be `/`; name a directory below it");
    project_.budget().charge(item.place, 1, mount.source.size() + mount.target.size());
    std::erase_if(mounts_, [&mount](const Mount& each) { return each.target == mount.target; });
    mounts_.push_back(std::move(mount));
  }

  void add_volumes(const Value& service, bool read_only, std::size_t depth) {
    for (const Value& each : service.list_of("volumes_from")) {
      check_depth(each.place, depth);
      project_.budget().charge(each.place, 1, 0);
      if (each.text().starts_with("container:")) {
        findings_.refuse("volumes_from", each.place, "name a service, not a container");
      } else if (const Value* other = project_.service(service_named_in(each))) {
        add_volumes(*other, read_only || each.text().ends_with(":ro"), depth + 1);
      }
    }
    const std::span<const Value> items = service.list_of("volumes");
    std::map<std::string, const Value*> last;  // a later file replaces the mount of a target
    for (const Value& each : items) last[path_from("/", volume_in(each).target)] = &each;
    for (const Value& each : items) {
      Volume volume = volume_in(each);
      volume.read_only = volume.read_only || read_only;
      if (last[path_from("/", volume.target)] == &each) add_volume(volume, each, service);
    }
  }

  void add_volume(const Volume& volume, const Value& item, const Value& service) {
    if (item.kind == Value::Kind::mapping) findings_.check_keys(item, "volumes");
    if (!volume.copies) {
      findings_.refuse("volumes.volume.nocopy", item.place,
                       "a volume begins with the image's files");
    }
    Mount mount{.target = volume.target, .read_only = volume.read_only};
    if (volume.type == "bind") return add_bind(volume, item);
    if (volume.type == "tmpfs") {
      mount = {.kind = Mount::Kind::tmpfs, .target = volume.target};
    } else if (volume.type != "volume") {
      return findings_.refuse("volumes.type", item.place, "use `volume`, `bind` or `tmpfs`");
    } else if (volume.source.kind != Value::Kind::null) {
      mount.source = name_of_volume(volume.source);
    } else if (lends_volumes(service)) {
      mount.source = name_for_volume(service.key + volume.target);
    }
    add(std::move(mount), item);
  }

  void add_bind(const Volume& volume, const Value& item) {
    const std::string path = volume.source.path();
    if (path == "/dev/shm") return findings_.ignore(path);  // the old way to enlarge it
    if (path == "/dev/null") return add({Mount::Kind::file, "", volume.target, true}, item);
    if (is_special_path(path))
      return findings_.refuse(path, item.place, "the machine's kernel and daemons are not there");
    if (os::current_tree()->status(path))
      return add({Mount::Kind::bind, path, volume.target, volume.read_only}, item);
    if (!volume.may_be_missing || (looks_like_file(path) && looks_like_file(volume.target)))
      fail_as_missing(path, item);
    const std::string name = std::filesystem::path(path).lexically_relative(project_.directory());
    findings_.ignore(fmt::format("that {} is missing (it becomes a volume)", shown_path(path)));
    add({Mount::Kind::volume, name_for_volume("./" + name), volume.target, volume.read_only}, item);
  }

  void add_file(const Value& item, const char* group, const char* directory) {
    const bool is_long = item.kind == Value::Kind::mapping;
    if (is_long) findings_.check_keys(item, group);
    const Value& name = is_long ? item.required("source") : item;
    const Value& declared = declaration(group, name);
    findings_.check_keys(declared, group);
    const std::string target = is_long ? item.text_of("target") : "";
    Mount mount{Mount::Kind::file, "", path_from(directory, target.empty() ? name.text() : target),
                true};
    if (const Value* const file = declared.find("file")) {
      mount.kind = Mount::Kind::bind;
      mount.source = file->path();
      if (!os::current_tree()->status(mount.source)) fail_as_missing(mount.source, *file);
    } else if (const Value* const variable = declared.find("environment")) {
      Value value = *variable;
      value.scalar.text = "${" + variable->text() + "?}";
      interpolate_values(value, project_.budget());
      mount.source = value.text();
    } else if (const Value* const content = declared.find("content")) {
      mount.source = content->text();
    } else if (declared.find("external") != nullptr || declared.find("driver") != nullptr) {
      return;  // it has been refused
    } else {
      declared.key_place.fail(fmt::format("`{}` has no `file`; add it", printable(declared.key)));
    }
    add(std::move(mount), item);
  }

  const Value& declaration(const char* group, const Value& name) const {
    const std::span<const Value> all = project_.root().entries_of(group);
    const auto found = std::ranges::find(all, name.text(), &Value::key);
    if (found != all.end()) return *found;
    name.place.fail(fmt::format(
        "`{0}` is not declared; add `{0}:` below the top-level `{1}:`{2}", printable(name.text()),
        group, std::string_view(group) == "volumes" ? ", or begin a path with `./`" : ""));
  }

  std::string name_of_volume(const Value& name) {
    const Value& declared = declaration("volumes", name);
    findings_.check_keys(declared, "volumes");
    if (const Value* driver = declared.find("driver");
        driver != nullptr && driver->text() != "local")
      findings_.refuse("volumes.driver", driver->place, "volumes are on the simulated disk");
    const std::string own = declared.text_of("name");
    return name_for_volume(own.empty() ? declared.key : own);
  }

  bool lends_volumes(const Value& service) const {
    return std::ranges::any_of(project_.root().entries_of("services"), [&](const Value& other) {
      return std::ranges::count(other.list_of("volumes_from"), service.key, service_named_in) > 0;
    });
  }

  [[noreturn]] static void fail_as_missing(const std::string& path, const Value& item) {
    item.place.fail(fmt::format("there is no `{}` to mount; create it, or correct the path",
                                printable(shown_path(path), 200)));
  }

  Project& project_;
  Findings& findings_;
  std::vector<Mount> mounts_;
};

}  // namespace

std::vector<Mount> mounts_of(const Value& service, Project& project, Findings& findings) {
  return MountReader(project, findings).read(service);
}

std::string service_named_in(const Value& item) {
  return item.text().substr(0, item.text().find(':'));
}

}  // namespace piccolo::compose
