// /proc/PID and /proc/PID/task/TID. Their nodes keep ids, and look the process up at each use.

#include <fmt/format.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "fs/context.hpp"
#include "fs/dentry.hpp"
#include "fs/mounts.hpp"
#include "fs/resolve.hpp"
#include "piccolo/net_sim/host_state.hpp"
#include "proc/directories.hpp"
#include "proc/task_summary.hpp"
#include "process/process.hpp"
#include "process/process_table.hpp"

namespace piccolo::posix {
namespace {

struct TaskId {
  int process = 0;
  int thread = 0;  // 0: the whole process
};

struct MountLine {
  std::string_view source;
  std::string_view path;
  std::string_view type;
  std::string_view device;
};
constexpr auto mount_lines = std::to_array<MountLine>({
    {"/dev/sda1", "/", "ext4", "8:1"},
    {"proc", "/proc", "proc", "0:21"},
    {"sysfs", "/sys", "sysfs", "0:20"},
    {"udev", "/dev", "devtmpfs", "0:5"},
    {"devpts", "/dev/pts", "devpts", "0:22"},
    {"tmpfs", "/dev/shm", "tmpfs", "0:23"},
    {"cgroup2", "/sys/fs/cgroup", "cgroup2", "0:20"},
});

std::string escaped_for_mounts(std::string_view path) {
  std::string text;
  for (const char letter : path) {
    const bool is_special = std::string_view(" \t\n\\").contains(letter);
    text += is_special ? fmt::format("\\{:03o}", int{letter}) : std::string(1, letter);
  }
  return text;
}

std::string format_mounts(const Mounts& mounts, bool as_mountinfo) {
  std::string text;
  int id = 0;
  const auto add = [&](const MountLine& line, bool is_read_only) {
    const std::string_view access = is_read_only ? "ro" : "rw";
    text += as_mountinfo ? fmt::format("{} 1 {} / {} {},relatime - {} {} rw\n", ++id, line.device,
                                       line.path, access, line.type, line.source)
                         : fmt::format("{} {} {} {},relatime 0 0\n", line.source, line.path,
                                       line.type, access);
  };
  for (const MountLine& each : mount_lines)
    add(each, each.path == "/" && mounts.root()->is_read_only);
  for (const Mount& each : mounts.of_container()) {
    const DentryPtr top = mounts.find(each.path);
    const dev_t number = top == nullptr ? disk_device : device_of(top->inode());
    const std::string device = fmt::format("{}:{}", major(number), minor(number));
    const bool is_tmpfs = each.root == nullptr;
    add({is_tmpfs ? "tmpfs" : "/dev/sda1", escaped_for_mounts(each.path),
         is_tmpfs ? "tmpfs" : "ext4", device},
        each.is_read_only);
  }
  return text;
}

Node mounts_file(bool as_mountinfo) {
  return variable_node({}, [=](Env& env) { return format_mounts(Mounts::of(env), as_mountinfo); });
}

std::string format_limits(const Process& process) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, RLIM_NLIMITS> names{
      {{"cpu time", "seconds"},
       {"file size", "bytes"},
       {"data size", "bytes"},
       {"stack size", "bytes"},
       {"core file size", "bytes"},
       {"resident set", "bytes"},
       {"processes", "processes"},
       {"open files", "files"},
       {"locked memory", "bytes"},
       {"address space", "bytes"},
       {"file locks", "locks"},
       {"pending signals", "signals"},
       {"msgqueue size", "bytes"},
       {"nice priority", ""},
       {"realtime priority", ""},
       {"realtime timeout", "us"}}};
  const auto amount = [](rlim_t limit) {
    return limit == RLIM_INFINITY ? "unlimited" : std::to_string(limit);
  };
  std::string text =
      fmt::format("{:25} {:20} {:20} {:10}\n", "Limit", "Soft Limit", "Hard Limit", "Units");
  for (std::size_t i = 0; i < names.size(); ++i) {
    const rlimit& limit = process.identity.limits[i];
    text += fmt::format("Max {:21} {:20} {:20} ", names[i].first, amount(limit.rlim_cur),
                        amount(limit.rlim_max));
    text += names[i].second.empty() ? "\n" : fmt::format("{:10}\n", names[i].second);
  }
  return text;
}

// Without a sign or leading zeros.
std::optional<int> number_in(std::string_view name) {
  int number = 0;
  std::from_chars(name.data(), name.data() + name.size(), number);
  return number >= 0 && std::to_string(number) == name ? std::optional(number) : std::nullopt;
}

// Each one ends with a null.
std::string join_strings(const std::vector<std::string>& texts) {
  std::string all;
  for (const std::string& text : texts) all.append(text) += '\0';
  return all;
}

// From the memory of the process, where servers write their titles. A title that has replaced the
// last null goes on in the environment.
std::string command_line(Process& process) {
  const auto [begin, end] = process.memory->arguments;
  std::string text(end - begin, '\0');
  if (!process.read(std::as_writable_bytes(std::span(text)), begin)) return {};
  if (text.empty() || text.back() == '\0') return text;
  while (text.back() != '\0' && text.size() < page_bytes)
    text += process.read_value<char>(begin + text.size()).value_or('\0');
  return text.substr(0, std::min(text.find('\0'), text.size() - 1) + 1);
}

// ---- nodes that get their names from their directories ----

// A file whose text `make` gets from the process.
template <class Make>
Node process_file(int pid, Make make, mode_t permissions = 0444) {
  Node node = variable_node({}, [=](Env& env) -> OrErrno<std::string> {
    Process* const process = host_state<ProcessTable>(env)->find(pid);
    if (process == nullptr || process->memory == nullptr) return std::string();  // a zombie
    return make(*process);
  });
  node.mode = S_IFREG | permissions;
  return node;
}

Node summary_file(TaskId id, std::string (*format)(const TaskSummary&)) {
  return variable_node({}, [=](Env& env) -> OrErrno<std::string> {
    const auto task = summarize_task(*host_state<ProcessTable>(env), id.process, id.thread);
    if (!task) return std::unexpected(-ESRCH);
    return format(*task);
  });
}

// `find` gives the target in the process, or null.
template <class Find>
Node magic_link(int pid, Find find) {
  return {
      .name = {}, .mode = S_IFLNK | 0777, .jump = [=](const Caller& caller) -> OrErrno<DentryPtr> {
        const Process* const process = caller.process.table.find(pid);
        DentryPtr target = process == nullptr ? nullptr : find(*process);
        if (target == nullptr) return std::unexpected(-ENOENT);
        return target;
      }};
}

// A file with a number that `store` checks and stores.
Node setting_file(int pid, std::string (*load)(const Process&),
                  std::int64_t (*store)(Identity&, long)) {
  Node file = process_file(pid, load, 0644);
  file.write = [=](Env& env, std::string_view written) -> std::int64_t {
    const std::string text(
        written.substr(0, written.find_last_not_of(std::string_view(" \n\0", 3)) + 1));
    char* end = nullptr;
    const long number = std::strtol(text.c_str(), &end, 0);
    if (text.empty() || *end != '\0') return -EINVAL;
    Process* const process = host_state<ProcessTable>(env)->find(pid);
    return process == nullptr ? -ESRCH : store(process->identity, number);
  };
  return file;
}

std::int64_t store_oom_score_adjustment(Identity& identity, long number) {
  if (number < -1000 || number > 1000) return -EINVAL;
  if (number < 0) return -EACCES;
  identity.oom_score_adjustment = static_cast<int>(number);
  return 0;
}

std::int64_t store_coredump_filter(Identity& identity, long number) {
  identity.coredump_filter = static_cast<std::uint32_t>(number) & 0x1ffU;
  return number < 0 ? -EINVAL : 0;
}

Node name_file(TaskId id) {
  Node file = summary_file(id, [](const TaskSummary& task) { return task.name + '\n'; });
  file.mode |= S_IWUSR;
  file.write = [id](Env& env, std::string_view name) -> std::int64_t {
    const auto table = host_state<ProcessTable>(env);
    const ThreadOfHost found = table->find_thread(id.thread != 0 ? id.thread : id.process);
    if (found.thread == nullptr) return -ESRCH;
    if (found.process != table->caller.process) return -EINVAL;
    constexpr std::size_t longest = 15;
    found.thread->name = name.substr(0, std::min(longest, name.find('\0')));
    return 0;
  };
  return file;
}

// Null if it is not open.
FilePtr file_of_process(const ProcessTable& table, int pid, int descriptor) {
  if (const Process* const process = table.find(pid))
    return process->files.find(descriptor) == nullptr ? nullptr : process->files.share(descriptor);
  const auto index = static_cast<std::size_t>(descriptor);
  return pid == init_id && index < table.files_of_init.size() ? table.files_of_init[index]
                                                              : nullptr;
}

Node descriptor_link(int pid, int descriptor, const File& file) {
  const int access = file.flags & O_ACCMODE;
  const mode_t permissions = (access != O_WRONLY ? 0500U : 0U) | (access != O_RDONLY ? 0300U : 0U);
  return {.name = {},
          .mode = S_IFLNK | permissions,
          .size = 64,
          .jump = [=](const Caller& caller) -> OrErrno<DentryPtr> {
            const FilePtr open = file_of_process(caller.process.table, pid, descriptor);
            if (open == nullptr) return std::unexpected(-ENOENT);
            return dentry_of(open);
          }};
}

Node descriptor_info(int pid, int descriptor, const File& /*file*/) {
  return process_file(pid, [descriptor](const Process& process) -> OrErrno<std::string> {
    File* const file = process.files.find(descriptor);
    if (file == nullptr) return std::unexpected(-ENOENT);
    struct stat about{};
    static_cast<void>(status_of(*file, about));
    return fmt::format("pos:\t{}\nflags:\t0{:o}\nmnt_id:\t1\nino:\t{}\n",
                       std::max<std::int64_t>(file->seek(0, SEEK_CUR), 0),
                       file->flags | (process.files.close_on_exec(descriptor) ? O_CLOEXEC : 0),
                       about.st_ino);
  });
}

Node descriptor_directory(int pid, Node (*make)(int, int, const File&)) {
  const auto find = [=](const Caller& caller, std::string_view name) -> std::optional<Node> {
    const int descriptor = number_in(name).value_or(-1);
    const FilePtr file = file_of_process(caller.process.table, pid, descriptor);
    if (file == nullptr) return std::nullopt;
    Node node = make(pid, descriptor, *file);
    node.name = name;
    node.owner = any_owner;
    return node;
  };
  const auto list = [=](const Caller& caller) {
    Nodes nodes;
    const Process* const process = caller.process.table.find(pid);
    if (process == nullptr) return nodes;
    for (const int each : process->files.all_open())
      nodes.push_back(*find(caller, std::to_string(each)));
    return nodes;
  };
  Node directory = directory_node({}, list, find);
  directory.mode = S_IFDIR | 0500;
  directory.varies = true;
  return directory;
}

std::string auxiliary_vector_of(const Process& process) {
  const auto& bytes = process.memory->auxiliary_vector;
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}
std::string environment_of(const Process& process) {
  return join_strings(process.started_with.environment);
}
std::string maps_of(const Process& process) { return process.memory->describe(); }
std::string coredump_filter_of(const Process& process) {
  return fmt::format("{:08x}\n", process.identity.coredump_filter);
}
std::string oom_score_adjustment_of(const Process& process) {
  return fmt::format("{}\n", process.identity.oom_score_adjustment);
}
std::string personality_of(const Process& process) {
  return fmt::format("{:08x}\n", process.identity.personality);
}
DentryPtr working_directory_of(const Process& process) {
  return process.file_system.working_directory;
}
DentryPtr executable_of(const Process& process) { return process.executable.dentry; }
DentryPtr root_of(const Process& process) { return process.file_system.root(); }

Node command_line_file(int pid) {
  return variable_node({}, [pid](Env& env) {
    Process* const process = host_state<ProcessTable>(env)->find(pid);
    if (process != nullptr && process->memory != nullptr) return command_line(*process);
    return pid == init_id ? join_strings({"/sbin/init"}) : "";
  });
}

// The children of a thread.
Node children_file(TaskId id) {
  return variable_node({}, [id](Env& env) {
    const auto table = host_state<ProcessTable>(env);
    std::string text;
    for (const auto& [pid, child] : table->processes()) {
      if (child->parent_thread == id.thread) text += fmt::format("{} ", pid);
    }
    for (const auto& [pid, child] : table->zombies()) {
      if (child.parent_thread == id.thread) text += fmt::format("{} ", pid);
    }
    return text;
  });
}

Node task_directory(const ProcessTable& table, TaskId id);

Node thread_list(int pid) {
  Node directory = directory_node({}, [pid](const Caller& caller) {
    const Process* const process = caller.process.table.find(pid);
    if (process == nullptr) return Nodes{task_directory(caller.process.table, {pid, pid})};
    Nodes nodes;
    for (const Thread& each : process->threads())
      nodes.push_back(task_directory(caller.process.table, {pid, each.id}));
    return nodes;
  });
  directory.varies = true;
  return directory;
}

constexpr const char* no_transfers =
    "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\n"
    "cancelled_write_bytes: 0\n";

// Servers read their statistics many times a second, so a lookup makes only the entry that it
// finds.
struct TaskEntry {
  enum class In : std::uint8_t { all, process, thread };
  std::string_view name;
  Node (*make)(TaskId);
  In in = In::all;
};

// clang-format off
constexpr auto task_entries = std::to_array<TaskEntry>({
    {"auxv", [](TaskId id) { return process_file(id.process, &auxiliary_vector_of, 0400); }},
    {"cgroup", [](TaskId) { return constant_node({}, "0::/\n"); }},
    {"children", &children_file, TaskEntry::In::thread},
    {"cmdline", [](TaskId id) { return command_line_file(id.process); }},
    {"comm", &name_file},
    {"coredump_filter", [](TaskId id) {
       return setting_file(id.process, &coredump_filter_of, &store_coredump_filter); }},
    {"cwd", [](TaskId id) { return magic_link(id.process, &working_directory_of); }},
    {"environ", [](TaskId id) { return process_file(id.process, &environment_of, 0400); }},
    {"exe", [](TaskId id) { return magic_link(id.process, &executable_of); }},
    {"fd", [](TaskId id) { return descriptor_directory(id.process, &descriptor_link); }},
    {"fdinfo", [](TaskId id) { return descriptor_directory(id.process, &descriptor_info); }},
    {"io", [](TaskId) { return constant_node({}, no_transfers); }},
    {"limits", [](TaskId id) { return process_file(id.process, &format_limits); }},
    {"maps", [](TaskId id) { return process_file(id.process, &maps_of); }},
    {"mountinfo", [](TaskId) { return mounts_file(true); }},
    {"mounts", [](TaskId) { return mounts_file(false); }},
    {"net", [](TaskId) { return directory_node({}, &list_proc_net); }},
    {"oom_score", [](TaskId) { return constant_node({}, "0\n"); }},
    {"oom_score_adj", [](TaskId id) {
       return setting_file(id.process, &oom_score_adjustment_of, &store_oom_score_adjustment); }},
    {"personality", [](TaskId id) { return process_file(id.process, &personality_of, 0400); }},
    {"root", [](TaskId id) { return magic_link(id.process, &root_of); }},
    {"stat", [](TaskId id) { return summary_file(id, &format_stat); }},
    {"statm", [](TaskId id) { return summary_file(id, &format_statm); }},
    {"status", [](TaskId id) { return summary_file(id, &format_status); }},
    {"task", [](TaskId id) { return thread_list(id.process); }, TaskEntry::In::process},
    {"wchan", [](TaskId) { return constant_node({}, "0"); }},
});
// clang-format on

bool process_exists(const ProcessTable& table, int pid) noexcept {
  return pid == init_id || table.find(pid) != nullptr || table.find_zombie(pid) != nullptr;
}

void give_to_process(Node& node, const ProcessTable& table, int pid) noexcept {
  const Process* const process = table.find(pid);
  const Zombie* const zombie = process == nullptr ? table.find_zombie(pid) : nullptr;
  if (process == nullptr && zombie == nullptr) return;
  const Credentials& its = process != nullptr ? process->credentials() : zombie->credentials;
  node.owner = its.user.effective;
  node.group = its.group.effective;
}

std::optional<Node> find_in_task(const Caller& caller, TaskId id, std::string_view name) {
  const auto* const entry = std::ranges::find(task_entries, name, &TaskEntry::name);
  const auto elsewhere = id.thread == 0 ? TaskEntry::In::thread : TaskEntry::In::process;
  if (entry == task_entries.end() || entry->in == elsewhere ||
      !process_exists(caller.process.table, id.process)) {
    return std::nullopt;
  }
  Node node = entry->make(id);
  node.name = name;
  give_to_process(node, caller.process.table, id.process);
  // Programs write their logs there, also after they have become another user.
  if (id.process == init_id && name == "fd" && caller.context.credentials.is_in_container)
    node.owner = any_owner;
  return node;
}

Node task_directory(const ProcessTable& table, TaskId id) {
  const auto list = [id](const Caller& caller) {
    Nodes nodes;
    for (const TaskEntry& each : task_entries) {
      if (auto node = find_in_task(caller, id, each.name)) nodes.push_back(std::move(*node));
    }
    return nodes;
  };
  const auto find = [id](const Caller& caller, std::string_view name) {
    return find_in_task(caller, id, name);
  };
  Node directory =
      directory_node(std::to_string(id.thread != 0 ? id.thread : id.process), list, find);
  give_to_process(directory, table, id.process);
  return directory;
}

// The linker reads /proc/self/exe. Following the link does not tell it the id of the process, so
// its program can still be prepared; reading the link does.
Node self_link(int pid) {
  Node link = link_node("self", std::to_string(pid));
  link.varies = true;
  link.jump = [pid](const Caller& caller) -> OrErrno<DentryPtr> {
    return Dentry::of(caller.context.mounts().find_directory("/proc"), std::to_string(pid),
                      make_inode(task_directory(caller.process.table, {pid, 0}), proc_device, 1));
  };
  return link;
}

Node thread_self_link(const Caller& caller) {
  Node link = link_node("thread-self", fmt::format("{}/task/{}", caller.process.id, caller.thread));
  link.varies = true;
  return link;
}

}  // namespace

Nodes list_processes(const Caller& caller) {
  std::vector<int> ids{init_id};
  for (const auto& [id, process] : caller.process.table.processes()) ids.push_back(id);
  for (const auto& [id, zombie] : caller.process.table.zombies()) ids.push_back(id);
  std::ranges::sort(ids);
  if (!caller.process.table.is_implicit_init(init_id)) ids.erase(ids.begin());
  Nodes nodes{self_link(caller.process.id), thread_self_link(caller)};
  for (const int id : ids) nodes.push_back(task_directory(caller.process.table, {id, 0}));
  return nodes;
}

std::optional<Node> find_process(const Caller& caller, std::string_view name) {
  if (name == "self") return self_link(caller.process.id);
  if (name == "thread-self") return thread_self_link(caller);
  const std::optional<int> id = number_in(name);
  if (!id) return std::nullopt;
  caller.process.can_be_prepared = false;
  if (process_exists(caller.process.table, *id))
    return task_directory(caller.process.table, {*id, 0});
  const Process* const process = caller.process.table.find_thread(*id).process;
  if (process == nullptr) return std::nullopt;
  return task_directory(caller.process.table, {process->id, *id});
}

}  // namespace piccolo::posix
