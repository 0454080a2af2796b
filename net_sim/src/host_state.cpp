#include "piccolo/net_sim/host_state.hpp"

#include "process_instance.hpp"

namespace piccolo {
namespace {

ProcessInstance& instance_of(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder();
}

}  // namespace

HostStates& host_states(Env& env) noexcept { return instance_of(env).host.states; }

void use_files_of_host(Env& env, std::string_view working_folder) {
  ProcessInstance& instance = instance_of(env);
  std::shared_ptr<Volume>& files = instance.host.files;
  if (files == nullptr) files = std::make_shared<Volume>(working_folder);
  instance.process.files = files;
}

std::shared_ptr<void>& disk_state(Env& env) { return instance_of(env).process.volume().state; }

std::optional<KnownFile> find_file(Env& env, std::string_view path) noexcept {
  return instance_of(env).process.volume().look_at(path);
}

std::vector<FolderEntry> list_files(Env& env, std::string_view path) {
  return instance_of(env).process.volume().list(path).value_or(std::vector<FolderEntry>());
}

FileReader add_old_file(Env& env, std::string_view path, std::span<const std::byte> content) {
  const auto file = std::make_shared<DiskFile>(content);
  instance_of(env).process.volume().add_old(path, file);
  return
      [file](std::uint64_t offset, std::span<std::byte> into) { return file->read(offset, into); };
}

void add_old_folder(Env& env, std::string_view path) {
  instance_of(env).process.volume().add_old(path, nullptr);
}

void sync_name(Env& env, std::uint64_t number) {
  ProcessInstance& instance = instance_of(env);
  if (instance.host.disk_faults.ignoring_syncs == 0) instance.process.volume().commit_name(number);
}

void sync_everything(Env& env) {
  ProcessInstance& instance = instance_of(env);
  instance.process.volume().sync_names();
  if (instance.host.disk_faults.ignoring_syncs == 0) return instance.process.volume().sync_files();
  ++instance.world.faults[FaultKind::ignored_sync].observed;
}

}  // namespace piccolo
