#include "piccolo/posix/function_node.hpp"

#include <fmt/format.h>
#include <link.h>
#include <sys/prctl.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <span>
#include <stdexcept>
#include <utility>

#include "function_start.hpp"
#include "piccolo/posix/detail/function_executable.hpp"
#include "process/failed_assertion.hpp"

// Defined by the library `sim`. After it, a failed assertion of a test framework calls `end_run`.
extern "C" [[gnu::weak]] void piccolo_watch_assertions(void (*end_run)(const char* text,
                                                                       const char* cause));

namespace piccolo::posix {

using Initializer = void (*)(int argc, char** argv, char** environment);

// NOLINTBEGIN(modernize-avoid-c-arrays): the linker defines them
[[gnu::visibility("hidden")]] extern const Initializer initializers_begin[] asm(
    "__init_array_start");
[[gnu::visibility("hidden")]] extern const Initializer initializers_end[] asm("__init_array_end");
// NOLINTEND(modernize-avoid-c-arrays)

namespace {

void end_run(const char* text, const char* cause) {
  prctl(failed_assertion_option, text, cause, 0L, 0L);
}

// NOLINTBEGIN(concurrency-mt-unsafe): this does what the C library does around `main`
void start_function(int argc, char** argv, char** environment) {
  const char* const chosen = secure_getenv(function_variable);
  if (chosen == nullptr || *chosen == '\0') return exit_under_memory_sanitizer();
  const auto address =
      std::bit_cast<std::intptr_t>(&start_function) + std::strtol(chosen + 1, nullptr, 10);
  unsetenv(function_variable);
  const Initializer* each = std::find(initializers_begin, initializers_end, &start_function);
  while (++each < initializers_end) (*each)(argc, argv, environment);
  if (&piccolo_watch_assertions != nullptr) piccolo_watch_assertions(&end_run);
  std::exit(*chosen == '0' ? std::bit_cast<int (*)()>(address)()
                           : std::bit_cast<int (*)(int, char**)>(address)(argc, argv));
}
// NOLINTEND(concurrency-mt-unsafe)

// Link-time optimisation would merge a `constructor` with others.
[[gnu::used, gnu::section(".init_array")]] const Initializer function_starter = &start_function;

bool is_in_executable(std::uintptr_t address) {
  const auto in_first_object = [](dl_phdr_info* object, std::size_t /*size*/, void* wanted) {
    const std::uintptr_t offset = *static_cast<std::uintptr_t*>(wanted) - object->dlpi_addr;
    for (const auto& each : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
      if (each.p_type == PT_LOAD && offset - each.p_vaddr < each.p_memsz) return 1;
    }
    return -1;
  };
  return dl_iterate_phdr(in_first_object, &address) == 1;
}

Executable executable_at(std::uintptr_t address, int parameters, Executable how) {
  const auto start = std::bit_cast<std::uintptr_t>(&start_function);
  if (!is_in_executable(address) || !is_in_executable(start))
    throw std::invalid_argument(
        "`function_node` needs its function and piccolo::posix in the executable, and not in a "
        "shared library; pass a lambda that calls the function");
  how.path = std::filesystem::read_symlink("/proc/self/exe");
  how.environment.push_back(fmt::format("{}={}{:+012}", function_variable, parameters,
                                        static_cast<std::intptr_t>(address - start)));
  return how;
}

}  // namespace

Executable detail::function_executable(int (*function)(), Executable how) {
  return executable_at(std::bit_cast<std::uintptr_t>(function), 0, std::move(how));
}

Executable detail::function_executable(int (*function)(int argc, char** argv), Executable how) {
  return executable_at(std::bit_cast<std::uintptr_t>(function), 2, std::move(how));
}

Program function_node(int (*function)(), Executable how) {
  return executable(detail::function_executable(function, std::move(how)));
}

Program function_node(int (*function)(int argc, char** argv), Executable how) {
  return executable(detail::function_executable(function, std::move(how)));
}

}  // namespace piccolo::posix
