#include "piccolo/net_sim/host_state.hpp"

#include "piccolo/net_sim/detail/world_state.hpp"
#include "process_instance.hpp"

namespace piccolo {
namespace {

ProcessInstance& instance_of(Env& env) noexcept {
  return static_cast<SimNetwork&>(env.network).holder();
}

}  // namespace

HostStates& host_states(Env& env) noexcept { return instance_of(env).host.states; }

HostStates& detail::world_states(Env& env) noexcept { return instance_of(env).world.states; }

void use_files_of_host(Env& env, std::string_view working_folder) {
  ProcessInstance& instance = instance_of(env);
  std::shared_ptr<Volume>& files = instance.host.files;
  if (files == nullptr) files = std::make_shared<Volume>(working_folder);
  instance.process.files = files;
}

std::optional<KnownFile> find_file(Env& env, std::string_view path) noexcept {
  return instance_of(env).process.volume().look_at(path);
}

std::vector<FolderEntry> list_files(Env& env, std::string_view path) {
  return instance_of(env).process.volume().list(path).value_or(std::vector<FolderEntry>());
}

}  // namespace piccolo
