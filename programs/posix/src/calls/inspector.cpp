#include "calls/inspector.hpp"

#include <sys/ipc.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "fs/mounts.hpp"

namespace piccolo::posix {
namespace {

bool contains_text(std::string_view bytes, const detail::Inspection& inspection) {
  const std::string& text = inspection.text;
  const auto follows = [&bytes](const std::string& ending) { return bytes.starts_with(ending); };
  while (const void* const found = ::memmem(bytes.data(), bytes.size(), text.data(), text.size())) {
    bytes = {static_cast<const char*>(found) + text.size(), bytes.data() + bytes.size()};
    if (std::ranges::any_of(inspection.endings, follows)) return true;
  }
  return false;
}

}  // namespace

std::unique_ptr<Inspector> Inspector::create(Process& process, const Thread& thread) {
  auto inspection = detail::Inspection::find(process.env);
  if (inspection == nullptr || !inspection->watches_calls) return nullptr;
  return std::make_unique<Inspector>(process, thread, std::move(inspection));
}

Inspector::Inspector(Process& process, const Thread& thread,
                     std::shared_ptr<detail::Inspection> inspection)
    : process_(process), thread_(thread), inspection_(std::move(inspection)) {}

bool Inspector::misses_input() {
  const CpuState& cpu = thread_.cpu;
  if (cpu.rax == SYS_open || cpu.rax == SYS_openat)
    return process_.read_value<char>(cpu.rax == SYS_open ? cpu.rdi : cpu.rsi) == '\0';
  if (cpu.rax != SYS_read || static_cast<int>(cpu.rdi) != STDIN_FILENO) return false;
  const File* const input = process_.files.find(STDIN_FILENO);
  return input != nullptr && input->dentry != nullptr && input->dentry->path() == "/dev/null";
}

void Inspector::before_call() {
  if (!process_.is_linking() && misses_input()) inspection_->has_missed_input = true;
  const CpuState& cpu = thread_.cpu;
  if (cpu.rax == SYS_execve || cpu.rax == SYS_execveat) search_memory({0, layout::highest});
  if (cpu.rax == SYS_munmap && cpu.rdi % page_bytes == 0 && cpu.rdi < cpu.rdi + cpu.rsi)
    search_memory({cpu.rdi, cpu.rdi + cpu.rsi});
}

// The linker's calls do not count, because a prepared program does not make them.
void Inspector::after_call(SysResult result) {
  if (result < 0 || process_.is_linking()) return;
  const CpuState& cpu = thread_.cpu;
  auto& objects = inspection_->ipc_objects;
  const auto control = [&](std::uint64_t made_by, std::uint64_t command) {
    if (static_cast<int>(command) == IPC_RMID) objects.erase({made_by, static_cast<int>(cpu.rdi)});
  };
  switch (cpu.rax) {
    case SYS_read:
    case SYS_pread64:
      return search({cpu.rsi, cpu.rsi + static_cast<std::uint64_t>(result)}, tail_of_reads_);
    case SYS_shmget:
    case SYS_semget:
    case SYS_msgget:
    case SYS_mq_open:
      objects.emplace(cpu.rax, result);
      return;
    case SYS_shmctl:
      return control(SYS_shmget, cpu.rsi);
    case SYS_semctl:
      return control(SYS_semget, cpu.rdx);
    case SYS_msgctl:
      return control(SYS_msgget, cpu.rsi);
    default:
      return;
  }
}

void Inspector::thread_ends() {
  if (process_.threads().size() > 1) return;
  search_memory({0, layout::highest});
  inspection_->has_files_in_shm = process_.file_system.mounts().has_files_off_disk();
}

void Inspector::search_memory(Extent addresses) {
  if (inspection_->has_seen_text || process_.memory == nullptr || process_.is_linking()) return;
  process_.memory->move_in();
  std::vector<Extent> parts;  // reading them can change the areas
  for (const auto& [begin, area] : process_.memory->areas().in(addresses)) {
    if (area.is_shared || (area.protection & PROT_READ) == 0 || area.pages == Area::Pages::none)
      continue;
    const Extent part{std::max(begin, addresses.begin), std::min(area.end, addresses.end)};
    if (area.object != nullptr) {
      const bool is_constant = (area.protection & PROT_WRITE) == 0 && !area.object->can_change();
      if (!is_constant ||
          inspection_->searched.emplace(area.object->name.path, area.offset + part.begin - begin)
              .second)
        parts.push_back(part);
      continue;
    }
    const std::uint64_t shift = area.parked == 0 ? 0 : area.parked - begin;
    for (const Extent used : used_pages(part.begin + shift, part.size()))
      parts.push_back({used.begin - shift, used.end - shift});
  }
  std::string tail;
  for (const Extent part : parts) search(part, tail);
}

// Page by page, because a mapping can reach past the end of its file.
void Inspector::search(Extent addresses, std::string& tail) {
  const std::string& text = inspection_->text;
  if (text.empty()) return;
  for (std::uint64_t at = addresses.begin; at < addresses.end && !inspection_->has_seen_text;
       at += page_bytes) {
    const std::size_t kept = tail.size();
    tail.resize(kept + std::min(page_bytes, addresses.end - at));
    if (!process_.read(std::as_writable_bytes(std::span(tail).subspan(kept)), at))
      return tail.clear();
    inspection_->has_seen_text = contains_text(tail, *inspection_);
    tail.erase(0, tail.size() - std::min(tail.size(), 2 * text.size()));
  }
}

}  // namespace piccolo::posix
