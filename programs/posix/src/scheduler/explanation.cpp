#include "scheduler/explanation.hpp"

#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>

#include "image/call_stack.hpp"
#include "image/goroutines.hpp"
#include "machine/debug_hooks.hpp"
#include "process/process_table.hpp"
#include "process/program_name.hpp"

namespace piccolo::posix {
namespace {

constexpr std::uint64_t steps_of_others = 100'000;
constexpr std::uint64_t own_steps = 10'000;
constexpr std::size_t most_others = 4;
constexpr std::size_t most_conflicts = 24;
constexpr std::uint64_t word_bytes = 4;

struct CodePlace {
  std::string text;
  bool is_source_line = false;
};

// The innermost function with a source line; static programs have those of the C library without.
CodePlace place_at(Process& process, const CpuState& cpu) {
  process.memory->move_in();
  const CallStack stack = call_stack(*process.memory, cpu);
  if (!stack.source_line.empty()) return {" in " + stack.source_line, true};
  if (!stack.place.empty()) return {" in " + stack.place};
  return {stack.functions.empty() ? "" : " in " + stack.functions.front()};
}

std::string name_of(const Process& process, const Thread& thread) {
  return fmt::format("thread {} of `{}`", thread.id, program_name(process.started_with));
}

// Where this process has that instruction; 0 if it does not.
std::uint64_t address_of(const Process& process, const MappedObject* file, std::uint64_t offset) {
  if (file == nullptr) return offset;
  for (const auto& [begin, area] : process.memory->areas().map()) {
    if (area.object != nullptr && (area.protection & PROT_EXEC) != 0 &&
        area.object->name.path == file->name.path && offset - area.offset < area.end - begin) {
      return begin + offset - area.offset;
    }
  }
  return 0;
}

}  // namespace

// In gdb, a step takes a hundred times as long.
Explanation::Explanation(Process& process, const Thread& thread, bool is_in_go,
                         std::function<void(std::vector<std::string>)> publish)
    : process_(process.id),
      thread_(thread.id),
      offset_of_goroutine_id_(is_in_go ? offset_of_goroutine_id(*process.memory, thread.cpu.rip)
                                       : std::nullopt),
      publish_(std::move(publish)),
      steps_left_(debug_hooks == nullptr ? steps_of_others : 0) {
  const std::string place = place_at(process, thread.cpu).text;
  const auto goroutine = goroutine_of(process, thread);
  stopped_ =
      fmt::format("{}{} was stopped{}", name_of(process, thread),
                  goroutine ? fmt::format(", running goroutine {},", *goroutine) : "", place);
  this->publish();
}

std::optional<std::uint64_t> Explanation::goroutine_of(const Process& process,
                                                       const Thread& thread) const {
  if (!offset_of_goroutine_id_ || process.id != process_) return std::nullopt;
  return posix::goroutine_of(thread.cpu, *offset_of_goroutine_id_);
}

void Explanation::publish() const {
  std::vector<std::string> lines{stopped_};
  for (const auto& [thread, text] : others_) lines.push_back("meanwhile " + text);
  if (has_resumed_ && others_.empty())
    lines.emplace_back("no other thread of its host ran meanwhile");
  lines.insert(lines.end(), conflict_.begin(), conflict_.end());
  publish_(std::move(lines));
}

void Explanation::thread_runs(const Process& process, const Thread& thread) {
  if (has_resumed_ || others_.size() == most_others || others_.contains(thread.id)) return;
  others_[thread.id] = name_of(process, thread) + " ran";
  publish();
}

void Explanation::resume(Process& process) {
  has_resumed_ = true;
  steps_left_ = accesses_.empty() ? 0 : own_steps;
  for (auto& [id, text] : others_) {
    const ThreadOfHost other = process.table.find_thread(id);
    const bool has_ended = other.thread == nullptr || other.process->has_ended();
    if (has_ended) {
      text += " to its end";
    } else if (const CodePlace place = place_at(*other.process, other.thread->cpu);
               place.is_source_line || !offset_of_goroutine_id_) {
      text += ", and stopped" + place.text;  // a thread of Go mostly waits in the runtime
    }
  }
  publish();
}

bool Explanation::watches(const Thread& thread) const noexcept {
  return steps_left_ > 0 && has_resumed_ == (thread.id == thread_);
}

void Explanation::note_instruction(Process& process, const Thread& thread,
                                   const std::vector<MemoryAccess>& accesses) {
  --steps_left_;
  for (const MemoryAccess& each : accesses) {
    const AddressSpace::Place place = process.memory->shared_place(each.address);
    for (std::uint64_t at = place.offset / word_bytes; at * word_bytes < place.offset + each.size;
         ++at) {
      const auto known = accesses_.find({place.object, at});
      if (has_resumed_) {
        if (known == accesses_.end() || !(known->second.writes || each.writes)) continue;
        return note_conflict(process, thread, each, known->second);
      }
      if (known != accesses_.end() && (known->second.writes || !each.writes)) continue;
      const auto& [begin, code] = *process.memory->areas().find(thread.cpu.rip);
      const std::uint64_t offset =
          thread.cpu.rip + (code.object != nullptr ? code.offset - begin : 0);
      accesses_[{place.object, at}] = {thread.id, goroutine_of(process, thread), each.writes,
                                       code.object, offset};
    }
  }
}

// The first one counts, unless a later one has source lines: those of locks come first.
void Explanation::note_conflict(Process& process, const Thread& thread, const MemoryAccess& own,
                                const Access& other) {
  if (!conflicts_seen_.insert(thread.cpu.rip).second) return;
  const auto place_of_instruction = [&process](std::uint64_t address) {
    CpuState cpu;
    cpu.rip = address;
    return address == 0 ? CodePlace() : place_at(process, cpu);
  };
  const CodePlace here = place_of_instruction(thread.cpu.rip);
  const CodePlace there = place_of_instruction(address_of(process, other.file.get(), other.offset));
  const bool has_lines = here.is_source_line && there.is_source_line;
  if (has_lines || conflicts_seen_.size() == most_conflicts) steps_left_ = 0;
  if (!has_lines && !conflict_.empty()) return;
  const auto verb = [](bool writes) { return writes ? "wrote" : "read"; };
  const auto name = [](int id, std::optional<std::uint64_t> goroutine) {
    return goroutine ? fmt::format("goroutine {}", *goroutine) : fmt::format("thread {}", id);
  };
  conflict_ = {fmt::format("{} {} `{}`{}", name(other.thread, other.goroutine), verb(other.writes),
                           name_of_data(*process.memory, own.address), there.text),
               fmt::format("then {} {} it{}", name(thread.id, goroutine_of(process, thread)),
                           verb(own.writes), here.text)};
  publish();
}

}  // namespace piccolo::posix
