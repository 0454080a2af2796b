#include "launch/find_executable.hpp"

#include <elf.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <span>
#include <sstream>
#include <string_view>

#include "piccolo/os/base_tree.hpp"
#include "piccolo/posix/container.hpp"
#include "piccolo/sim/programs.hpp"
#include "piccolo/sim/shell.hpp"
#include "simple_command.hpp"

namespace piccolo::programs {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view children_may_crash = "PICCOLO_CHILDREN_MAY_CRASH=1";

// 0 if there is no such file.
std::uint32_t mode_of(const os::BaseTree& tree, const fs::path& path) {
  return tree.status(path).value_or(os::TreeEntry()).mode;
}

bool can_execute(const os::BaseTree& tree, const fs::path& path) {
  const std::uint32_t mode = mode_of(tree, path);
  return S_ISREG(mode) && (mode & (S_IXUSR | S_IXGRP | S_IXOTH)) != 0;
}

// The result is relative to `directory`.
std::expected<std::string, std::string> look_up(const os::BaseTree& tree, const std::string& name,
                                                const std::string& path,
                                                const fs::path& directory) {
  if (name.contains('/')) {
    if (can_execute(tree, directory / name)) return name;
    if (mode_of(tree, directory / name) == 0)
      return std::unexpected(fmt::format("there is no program `{}`", (directory / name).native()));
    if (S_ISDIR(mode_of(tree, directory / name)))
      return std::unexpected(fmt::format("`{}` is a directory; name a program", name));
    return std::unexpected(fmt::format("`{0}` is not executable; run `chmod +x {0}`", name));
  }
  std::istringstream entries(path);
  for (std::string entry; std::getline(entries, entry, ':');) {
    if (can_execute(tree, directory / entry / name)) return fs::path(entry) / name;
  }
  const bool is_here = S_ISREG(mode_of(tree, directory / name));
  std::string fix = is_here ? fmt::format("write `./{}`", name) : "install it, or give its path";
  if (!is_here && path.contains("$PATH"))
    fix = "`$PATH` is not expanded there, so list all directories";
  return std::unexpected(fmt::format("there is no program `{}` in PATH; {}", name, fix));
}

// Each returns what is wrong with the file, after its name; or nothing.
std::string complaint_about_elf(std::string_view bytes) {
  Elf64_Ehdr header{};
  std::memcpy(&header, bytes.data(), std::min(bytes.size(), sizeof header));
  if (header.e_ident[EI_CLASS] == ELFCLASS64 && header.e_machine == EM_X86_64) return {};
  return "is not an x86-64 program; rebuild it for x86-64";
}

std::string complaint_about_script(const os::BaseTree& tree, std::string_view bytes,
                                   const fs::path& directory) {
  std::string_view line = bytes.substr(2, bytes.find('\n') - 2);
  if (line.contains('\r'))
    return "has Windows line endings, so Linux cannot start it; use `dos2unix`";
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(" \t")));
  const std::string_view interpreter = line.substr(0, line.find_first_of(" \t"));
  if (can_execute(tree, directory / interpreter)) return {};
  return fmt::format("needs the interpreter `{}`; install it, or fix the `#!` line", interpreter);
}

// `found` has the directory and the environment.
std::expected<posix::Executable, std::string> find_program_of(const os::BaseTree& tree,
                                                              std::span<const std::string> words,
                                                              posix::Executable found) {
  const fs::path directory = found.directory;
  for (; !words.empty() && sim::is_assignment(words.front()); words = words.subspan(1))
    found.environment.push_back(words.front());
  if (words.empty()) return std::unexpected("the command only sets variables; add a program");
  std::string path;
  for (const std::string& variable : found.environment) {
    if (variable.starts_with("PATH=")) path = variable.substr(std::strlen("PATH="));
  }
  const auto file = look_up(tree, words.front(), path, directory);
  if (!file) return std::unexpected(file.error());
  found.path = *file;
  found.called_as = words.front();
  found.arguments.assign(words.begin() + 1, words.end());
  const std::string bytes = tree.read(directory / *file, 256).value_or("");  // as Linux does
  std::string complaint;
  if (bytes.starts_with(ELFMAG)) {
    complaint = complaint_about_elf(bytes);
  } else if (bytes.starts_with("#!")) {
    complaint = complaint_about_script(tree, bytes, directory);
  } else if (bytes.contains('\0')) {
    complaint = "is neither an ELF file nor a script; name a Linux program";
  } else {  // a shell runs other text as a script of its own
    found.arguments.insert(found.arguments.begin(), *file);
    found.path = found.called_as = "/bin/sh";
  }
  if (!complaint.empty()) return std::unexpected(fmt::format("`{}` {}", *file, complaint));
  return found;
}

}  // namespace

std::expected<posix::Executable, std::string> find_executable(const std::string& text,
                                                              const CommandContext& context) {
  const os::BaseTreePtr tree =
      context.container ? posix::tree_of(*context.container) : os::current_tree();
  if (!context.container && !S_ISDIR(mode_of(*tree, context.directory))) {
    return std::unexpected(
        fmt::format("there is no directory `{}`; fix the key `directory`", context.directory));
  }
  posix::Executable shell;
  shell.directory = context.directory;
  shell.environment = context.variables;
  shell.container = context.container;
  shell.children_may_crash = text.starts_with(children_may_crash) ||
                             std::ranges::count(context.variables, children_may_crash) > 0;
  if (const auto words = split_simple_command(text, context.variables)) {
    shell.children_may_crash |= std::ranges::count(*words, children_may_crash) > 0;
    auto found = find_program_of(*tree, *words, shell);
    if (found || !context.may_appear || !can_execute(*tree, "/bin/sh")) return found;
  }
  if (context.container && !can_execute(*tree, "/bin/sh"))
    return std::unexpected("the command needs /bin/sh; name only a program and its arguments");
  shell.path = "/bin/sh";
  shell.called_as = "sh";
  shell.arguments = {"-c", text};
  return shell;
}

std::expected<posix::Executable, std::string> find_executable_of_words(
    const std::vector<std::string>& words, const CommandContext& context) {
  posix::Executable env;
  env.directory = context.directory;
  env.environment = context.variables;
  auto found = find_program_of(*os::current_tree(), words, env);
  if (found || !context.may_appear) return found;
  env.path = "/usr/bin/env";
  env.arguments = words;
  return env;
}

// `shell_word` writes a newline in a way that only bash reads.
std::string command_of_words(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) {
    if (!text.empty()) text += ' ';
    if (sim::shell_word(word) == word) {
      text += word;
      continue;
    }
    text += '\'';
    for (const char each : word) text += each == '\'' ? R"('\'')" : std::string(1, each);
    text += '\'';
  }
  return text;
}

}  // namespace piccolo::programs
