#include "piccolo/os/symbolizer.hpp"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <elfutils/libdwfl.h>
#include <fcntl.h>

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "piccolo/core/function_name.hpp"
#include "piccolo/os/descriptor_io.hpp"

namespace piccolo::os {
namespace {

// ---- files ----

std::string own_maps() {
  const FileDescriptor file(::open("/proc/self/maps", O_RDONLY | O_CLOEXEC));
  return file.valid() ? read_to_end(file.get()) : std::string();
}

// A build may have replaced the program since it started.
int open_own_file(const char* name, std::uint64_t /*begin*/) {
  constexpr const char* program = "/proc/self/exe";
  std::error_code ignored;
  const bool is_program = std::filesystem::read_symlink(program, ignored) == name;
  return ::open(is_program ? program : name, O_RDONLY | O_CLOEXEC);
}

int open_module(Dwfl_Module*, void** open, const char* name, Dwarf_Addr begin, char** opened,
                Elf**) {
  const int file = (*static_cast<const Symbolizer::OpenFile*>(*open))(name, begin);
  if (file >= 0) *opened = ::strdup(name);
  return file;
}

int set_opener(Dwfl_Module*, void** of_module, const char*, Dwarf_Addr, void* open) {
  *of_module = open;
  return DWARF_CB_OK;
}

// Not `dwfl_standard_find_debuginfo`, which may ask servers on the network.
constexpr Dwfl_Callbacks file_callbacks{&open_module, &dwfl_build_id_find_debuginfo, nullptr,
                                        nullptr};

// ---- debug information ----

// The compiled file with the code at this address, or null. clang++ writes no list of addresses, so
// its files must be searched.
Dwarf_Die* unit_at(Dwfl_Module* module, Dwarf_Addr address, Dwarf_Addr& bias) {
  Dwarf_Die* unit = dwfl_module_addrdie(module, address, &bias);
  if (unit != nullptr && dwarf_haspc(unit, address - bias) == 1) return unit;
  unit = nullptr;
  while ((unit = dwfl_module_nextcu(module, unit, &bias)) != nullptr) {
    if (dwarf_haspc(unit, address - bias) == 1) return unit;
  }
  return nullptr;
}

struct FunctionSearch {
  Dwarf_Addr address = 0;
  std::vector<Dwarf_Die> found;  // outermost first
};

int take_if_around(Dwarf_Die* function, void* state) {
  FunctionSearch& search = *static_cast<FunctionSearch*>(state);
  if (dwarf_haspc(function, search.address) != 1) return DWARF_CB_OK;
  search.found.push_back(*function);
  return DWARF_CB_ABORT;
}

// The functions around an address, innermost first. `dwarf_getscopes` would miss lambdas, and with
// clang++ all functions in namespaces.
std::vector<Dwarf_Die> functions_at(Dwarf_Die* unit, Dwarf_Addr address) {
  FunctionSearch search{address, {}};
  dwarf_getfuncs(unit, &take_if_around, &search, 0);
  if (search.found.empty()) return {};
  Dwarf_Die scope{};
  for (int result = dwarf_child(search.found.data(), &scope); result == 0;) {
    if (dwarf_haspc(&scope, address) != 1) {
      result = dwarf_siblingof(&scope, &scope);
      continue;
    }
    if (dwarf_tag(&scope) == DW_TAG_inlined_subroutine) search.found.push_back(scope);
    result = dwarf_child(&scope, &scope);
  }
  std::ranges::reverse(search.found);
  return std::move(search.found);
}

// g++ gives no linkage name to local functions and lambdas. Their `local_symbol`, unless it is
// empty, says more than the bare name.
std::string name_of(Dwarf_Die& function, const std::string& local_symbol) {
  Dwarf_Attribute attribute{};
  const char* const linkage_name =
      dwarf_formstring(dwarf_attr_integrate(&function, DW_AT_linkage_name, &attribute));
  if (linkage_name != nullptr) return short_function_name(linkage_name);
  if (!local_symbol.empty()) return local_symbol;
  const char* const name = dwarf_diename(&function);
  return name != nullptr ? name : "?";
}

SourceFrame frame_at(const char* path, int line) {
  if (path == nullptr) return {};
  return {{}, std::filesystem::path(path).lexically_normal(), line};
}

SourceFrame line_of(Dwarf_Die* unit, Dwarf_Addr address) {
  Dwarf_Line* const line = dwarf_getsrc_die(unit, address);
  int number = 0;
  dwarf_lineno(line, &number);
  return frame_at(dwarf_linesrc(line, nullptr, nullptr), number);
}

// Where an inlined function was called.
SourceFrame line_of_call(Dwarf_Die* unit, Dwarf_Die& inlined) {
  Dwarf_Attribute attribute{};
  Dwarf_Word file = 0;
  Dwarf_Word line = 0;
  Dwarf_Files* files = nullptr;
  dwarf_formudata(dwarf_attr(&inlined, DW_AT_call_file, &attribute), &file);
  dwarf_formudata(dwarf_attr(&inlined, DW_AT_call_line, &attribute), &line);
  dwarf_getsrcfiles(unit, &files, nullptr);
  return frame_at(dwarf_filesrc(files, file, nullptr, nullptr), static_cast<int>(line));
}

std::vector<SourceFrame> frames_at(Dwfl_Module* module, Dwarf_Addr address,
                                   const std::string& symbol, bool is_cxx) {
  Dwarf_Addr bias = 0;
  Dwarf_Die* const unit = unit_at(module, address, bias);
  if (unit == nullptr) return {};
  std::vector<SourceFrame> frames;
  SourceFrame frame = line_of(unit, address - bias);
  for (Dwarf_Die& function : functions_at(unit, address - bias)) {
    const bool is_inlined = dwarf_tag(&function) == DW_TAG_inlined_subroutine;
    frame.function = name_of(function, is_cxx && !is_inlined ? symbol : std::string());
    frames.push_back(frame);
    if (is_inlined) frame = line_of_call(unit, function);
  }
  // Assembly, and code that was compiled with only a table of lines.
  if (frames.empty() && !frame.path.empty() && !symbol.empty())
    frames.push_back({symbol, frame.path, frame.line});
  return frames;
}

}  // namespace

Symbolizer::Symbolizer() : Symbolizer(own_maps(), &open_own_file) {}

Symbolizer::Symbolizer(std::string maps, OpenFile open)
    : open_(std::move(open)), session_(dwfl_begin(&file_callbacks), &dwfl_end) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(
      ::fmemopen(maps.data(), maps.size(), "r"), &std::fclose);
  dwfl_report_begin(session());
  if (file) dwfl_linux_proc_maps_report(session(), file.get());
  dwfl_report_end(session(), nullptr, nullptr);
  dwfl_getmodules(session(), &set_opener, &open_, 0);
}

Location Symbolizer::locate(std::uint64_t address) const {
  return locate(address, [](std::string_view /*file*/) { return true; });
}

Location Symbolizer::locate(std::uint64_t address, bool (*needs_frames)(std::string_view)) const {
  Dwfl_Module* const module = dwfl_addrmodule(session(), address);
  if (module == nullptr) return {};
  Location location;
  Dwarf_Addr begin = 0;
  location.file =
      dwfl_module_info(module, nullptr, &begin, nullptr, nullptr, nullptr, nullptr, nullptr);
  location.offset = address - begin;
  const char* const symbol = dwfl_module_addrname(module, address);
  const std::string_view with_version = symbol != nullptr ? symbol : "";  // "qsort@@GLIBC_2.2.5"
  const std::string name(with_version.substr(0, with_version.find('@')));
  // A name of C may look like a mangled type: `m` is `unsigned long`.
  const bool is_cxx = name.starts_with("_Z");
  location.symbol = is_cxx ? short_function_name(name) : name;
  if (needs_frames(location.file))
    location.frames = frames_at(module, address, location.symbol, is_cxx);
  return location;
}

}  // namespace piccolo::os
