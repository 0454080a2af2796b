#pragma once

// For emulations of an operating system: what the processes of a simulated host have in common.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <typeindex>
#include <vector>

#include "piccolo/core/env.hpp"

namespace piccolo {

using HostStates = std::map<std::type_index, std::shared_ptr<void>>;
HostStates& host_states(Env& env) noexcept;

// The only object of this type on the host of the process. It is created when it is first used. The
// host forgets it when it loses its power or its disk.
template <class T>
std::shared_ptr<T> host_state(Env& env) {
  std::shared_ptr<void>& state = host_states(env)[typeid(T)];
  if (state == nullptr) state = std::make_shared<T>();
  return std::static_pointer_cast<T>(state);
}

// From now on, `Env::storage` is a folder that all processes of the host share if they have called
// this. Messages show the paths in it relative to `working_folder`.
void use_files_of_host(Env& env, std::string_view working_folder = ".");
// For the emulation; survives a power loss, and ends with the disk.
std::shared_ptr<void>& disk_state(Env& env);

// What the kernel of the host knows of a file or folder of `Env::storage` without asking the disk.
struct KnownFile {
  std::uint64_t number = 0;  // the same under all names; never 0
  std::uint64_t size = 0;
  bool is_folder = false;
  std::shared_ptr<void>* state = nullptr;  // for the emulation; also survives a power loss
};
// Empty if there is none.
std::optional<KnownFile> find_file(Env& env, std::string_view path) noexcept;
// Empty if there is no such folder.
std::vector<FolderEntry> list_files(Env& env, std::string_view path);

// Reads a file under any name, as `File::read_at` does, but at once.
using FileReader = std::function<std::size_t(std::uint64_t offset, std::span<std::byte> into)>;
// These add what was on the disk before the run. It is durable, and adding it is no operation: it
// takes no time, no fault affects it, and the trace does not have it. The folder above must exist,
// and the name must be free.
FileReader add_old_file(Env& env, std::string_view path, std::span<const std::byte> content);
void add_old_folder(Env& env, std::string_view path);

// `File::sync` is fdatasync(2). After it, this does the rest of fsync(2): on ext4 and XFS, the last
// change of the file's name becomes durable. `number` is that of `KnownFile`.
void sync_name(Env& env, std::uint64_t number);
// After `Storage::sync_folder`, this extends it to all folders and files, as sync(2) does.
void sync_everything(Env& env);

}  // namespace piccolo
