#include "find_executable.hpp"

#include <elf.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <span>
#include <sstream>
#include <string_view>

namespace piccolo::posix {
namespace {

namespace fs = std::filesystem;

bool is_assignment(std::string_view word) {
  constexpr std::string_view letters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";
  const std::size_t end = word.find_first_not_of(letters);
  return end != 0 && end != std::string_view::npos && word[end] == '=' &&
         (word.front() < '0' || word.front() > '9');
}

bool can_execute(const fs::path& path) {
  std::error_code ignored;
  return fs::is_regular_file(path, ignored) && ::access(path.c_str(), X_OK) == 0;
}

// The result is relative to `directory`.
std::expected<std::string, std::string> look_up(const std::string& name, const std::string& path,
                                                const fs::path& directory) {
  std::error_code ignored;
  if (name.contains('/')) {
    if (can_execute(directory / name)) return name;
    if (!fs::exists(directory / name, ignored))
      return std::unexpected(fmt::format("there is no program `{}`", (directory / name).native()));
    if (fs::is_directory(directory / name, ignored))
      return std::unexpected(fmt::format("`{}` is a directory; name a program", name));
    return std::unexpected(fmt::format("`{0}` is not executable; run `chmod +x {0}`", name));
  }
  std::istringstream entries(path);
  for (std::string entry; std::getline(entries, entry, ':');) {
    if (can_execute(directory / entry / name)) return fs::path(entry) / name;
  }
  const bool is_here = fs::is_regular_file(directory / name, ignored);
  return std::unexpected(fmt::format(
      "there is no program `{}` in PATH; {}", name,
      is_here ? fmt::format("write `./{}`", name)
              : "install it, or give its path; for a command of the shell, write sh -c '...'"));
}

// As much as Linux looks at.
std::string first_bytes(const fs::path& file) {
  std::string bytes(256, '\0');
  std::ifstream stream(file, std::ios::binary);
  stream.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(stream.gcount()));
  return bytes;
}

// Each returns what is wrong with the file, after its name; or nothing.
std::string complaint_about_elf(std::string_view bytes) {
  Elf64_Ehdr header{};
  std::memcpy(&header, bytes.data(), std::min(bytes.size(), sizeof header));
  if (header.e_ident[EI_CLASS] == ELFCLASS64 && header.e_machine == EM_X86_64) return {};
  return "is not a program for x86-64; build it for that";
}

std::string complaint_about_script(std::string_view bytes, const fs::path& directory) {
  std::string_view line = bytes.substr(2, bytes.find('\n') - 2);
  if (line.contains('\r')) return "has Windows line ends, so Linux cannot start it; use `dos2unix`";
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(" \t")));
  const std::string_view interpreter = line.substr(0, line.find_first_of(" \t"));
  if (can_execute(directory / interpreter)) return {};
  return fmt::format("needs the interpreter `{}`; install it, or correct the `#!` line",
                     interpreter);
}

}  // namespace

std::expected<Executable, std::string> find_executable(const sim::ProgramCommand& command) {
  std::span words(command.words);
  const fs::path directory = command.directory;
  if (std::error_code ignored; !fs::is_directory(directory / ".", ignored)) {
    return std::unexpected(
        fmt::format("there is no directory `{}`; correct the key `directory`", command.directory));
  }
  Executable found;
  found.directory = command.directory;
  std::string path = command.path;
  found.environment = {"PATH=" + path};
  for (; !words.empty() && is_assignment(words.front()); words = words.subspan(1)) {
    found.environment.push_back(words.front());
    if (words.front().starts_with("PATH=")) path = words.front().substr(std::strlen("PATH="));
  }
  if (words.empty()) return std::unexpected("the command only sets variables; add a program");
  const auto file = look_up(words.front(), path, directory);
  if (!file) return std::unexpected(file.error());
  found.path = *file;
  found.called_as = words.front();
  found.arguments.assign(words.begin() + 1, words.end());
  const std::string bytes = first_bytes(directory / *file);
  std::string complaint;
  if (bytes.starts_with(ELFMAG)) {
    complaint = complaint_about_elf(bytes);
  } else if (bytes.starts_with("#!")) {
    complaint = complaint_about_script(bytes, directory);
  } else if (bytes.contains('\0')) {
    complaint = "is neither an ELF file nor a script; name a program for Linux";
  } else {  // a shell runs other text as a script of its own
    found.arguments.insert(found.arguments.begin(), *file);
    found.path = found.called_as = "/bin/sh";
  }
  if (!complaint.empty()) return std::unexpected(fmt::format("`{}` {}", *file, complaint));
  return found;
}

}  // namespace piccolo::posix
