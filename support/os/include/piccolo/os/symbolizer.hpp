#pragma once

// Finds the function, file and line of an address, with elfutils' libdwfl.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

struct Dwfl;

namespace piccolo::os {

struct SourceFrame {
  std::string function;  // as of `short_function_name`
  std::string path;      // empty if unknown
  int line = 0;
};

struct Location {
  std::string file;          // the program or library; empty if no file is mapped there
  std::uint64_t offset = 0;  // from the start of its mappings
  std::string symbol;        // empty if the address belongs to none
  // The functions at the address, inlined ones first. Empty without debug information.
  std::vector<SourceFrame> frames;
};

// It allocates and reads files, so a signal handler can only collect the addresses for it.
class Symbolizer {
 public:
  // Returns a new descriptor of the file with this name, whose mappings begin at `begin`, or -1.
  using OpenFile = std::function<int(const char* name, std::uint64_t begin)>;

  // For this process and its forks.
  Symbolizer();
  // `maps` has the format of /proc/PID/maps.
  Symbolizer(std::string maps, OpenFile open);
  Symbolizer(const Symbolizer&) = delete;
  Symbolizer& operator=(const Symbolizer&) = delete;
  ~Symbolizer() = default;

  // For a return address, pass the one before it: the next instruction may be in another function.
  Location locate(std::uint64_t address) const;
  // Leaves `frames` empty unless `needs_frames` accepts the file. Reading the compressed debug
  // information of the C library takes most of a second.
  Location locate(std::uint64_t address, bool (*needs_frames)(std::string_view file)) const;

  // For unwinding a stack.
  Dwfl* session() const noexcept { return session_.get(); }

 private:
  OpenFile open_;  // the modules of the session point to it
  std::unique_ptr<Dwfl, void (*)(Dwfl*)> session_;
};

}  // namespace piccolo::os
