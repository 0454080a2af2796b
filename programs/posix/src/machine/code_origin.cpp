#include "machine/code_origin.hpp"

#include <algorithm>
#include <initializer_list>

namespace piccolo::posix {
namespace {

using Names = std::initializer_list<std::string_view>;

bool starts_with_any(std::string_view name, Names prefixes) noexcept {
  return std::ranges::any_of(prefixes, [name](auto each) { return name.starts_with(each); });
}

bool is_among(std::string_view name, Names all) noexcept {
  return std::ranges::find(all, name) != all.end();
}

// Not `lockSlow` and the like, which are seldom called, and follow an atomic instruction.
bool is_go_primitive(std::string_view name) noexcept {
  return !name.ends_with("ockSlow") &&
         starts_with_any(name, {"sync.(", "internal/sync.(", "sync/atomic.", "runtime.chan",
                                "runtime.closechan", "runtime.select", "runtime.newproc",
                                "runtime.Gosched", "time.Sleep", "time.(*Timer)", "time.(*Ticker)",
                                "time.After", "time.NewTi", "context.With"});
}

}  // namespace

// Lists the standard library's directories, because a user's module path can also lack a domain.
CodeOrigin origin_of_go_function(std::string_view name) noexcept {
  if (is_go_primitive(name)) return CodeOrigin::primitive;
  if (starts_with_any(name, {"runtime.map", "internal/runtime/maps."})) return CodeOrigin::library;
  const std::size_t end = name.find_first_of("/.:");
  if (end == std::string_view::npos) return CodeOrigin::runtime;  // assembler code
  const bool is_domain = name[end] == '.' && name.find('/') < name.find_first_of("([");
  const std::string_view directory = is_domain ? std::string_view() : name.substr(0, end);
  if (is_among(directory, {"internal", "runtime", "sync", "syscall", "type"}))
    return CodeOrigin::runtime;
  const bool is_standard = is_among(
      directory,
      {"archive",  "bufio",  "bytes",  "cmp",      "compress", "container", "context", "crypto",
       "database", "debug",  "embed",  "encoding", "errors",   "expvar",    "flag",    "fmt",
       "go",       "hash",   "html",   "image",    "index",    "io",        "iter",    "log",
       "maps",     "math",   "mime",   "net",      "os",       "path",      "plugin",  "reflect",
       "regexp",   "slices", "sort",   "strconv",  "strings",  "testing",   "text",    "time",
       "unicode",  "unique", "vendor", "weak"});
  return is_standard ? CodeOrigin::library : CodeOrigin::own;
}

CodeOrigin origin_in_jvm(std::string_view symbol) noexcept {
  const bool is_called =
      starts_with_any(symbol, {"JVM_", "_ZN18InterpreterRuntime", "_ZN13SharedRuntime",
                               "_ZN11OptoRuntime", "_ZN8Runtime1"});
  return is_called ? CodeOrigin::own : CodeOrigin::runtime;
}

CodeOrigin origin_of_symbol(std::string_view name) noexcept {
  const bool is_of_runtime =
      starts_with_any(name, {"__tsan", "_ZN6__tsan", "_ZNK6__tsan", "_ZN6__asan",
                             "_ZN11__sanitizer", "_ZNK11__sanitizer", "_cgo_", "x_cgo_"});
  // The user's C functions are inlined into the wrappers that cgo writes.
  const bool wraps_c = is_of_runtime && (name.contains("_Cfunc_") || name.contains("_C2func_"));
  return is_of_runtime && !wraps_c ? CodeOrigin::runtime : CodeOrigin::own;
}

CodeOrigin origin_of_file(std::string_view path) noexcept {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  if (starts_with_any(name,
                      {"libjemalloc.", "libtcmalloc", "libmimalloc.", "libtsan.", "libasan."}))
    return CodeOrigin::runtime;
  if (name == "libjvm.so") return CodeOrigin::own;  // see `origin_in_jvm`
  const bool is_of_system = starts_with_any(path, {"/lib", "/usr/lib"}) && name.contains(".so");
  return is_of_system ? CodeOrigin::library : CodeOrigin::own;
}

}  // namespace piccolo::posix
