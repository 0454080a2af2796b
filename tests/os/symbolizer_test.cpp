#include "piccolo/os/symbolizer.hpp"

#include <dlfcn.h>

#include <cstdint>
#include <filesystem>

#include "catch.hpp"
#include "sample.hpp"

namespace piccolo::os {
namespace {

TEST_CASE("an address has its inlined functions, each with its line") {
  int line_of_call = 0;
  const sample::Place place = sample::outer(line_of_call);
  const Location location = Symbolizer().locate(place.address);
  CHECK(location.file == std::filesystem::read_symlink("/proc/self/exe").string());
  CHECK(location.symbol == "piccolo::sample::outer");
  REQUIRE(location.frames.size() == 2);
  CHECK(location.frames[0].function.ends_with("inner"));
  CHECK(location.frames[0].path.ends_with("/sample.cpp"));
  CHECK(location.frames[0].line == place.line);
  CHECK(location.frames[1].function == "piccolo::sample::outer");
  CHECK(location.frames[1].line == line_of_call);
}

TEST_CASE("a lambda is named after the function around it") {
  const sample::Place place = sample::in_lambda();
  const Location location = Symbolizer().locate(place.address);
  REQUIRE(location.frames.size() == 1);
  CHECK(location.frames[0].function.starts_with("piccolo::sample::in_lambda"));
  CHECK(location.frames[0].line == place.line);
}

TEST_CASE("a function of a library has its symbol, without the version") {
  const auto address = reinterpret_cast<std::uintptr_t>(::dlsym(RTLD_DEFAULT, "dwfl_begin"));
  const Location location = Symbolizer().locate(address);
  CHECK(location.symbol == "dwfl_begin");
  CHECK(location.file.contains("/libdw"));
}

TEST_CASE("an address outside of all files has no location") {
  const Location location = Symbolizer().locate(8);
  CHECK(location.file.empty());
  CHECK(location.symbol.empty());
  CHECK(location.frames.empty());
}

}  // namespace
}  // namespace piccolo::os
