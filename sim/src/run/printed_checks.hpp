#pragma once

// The checks that executables print as lines. Only the library `programs` can read them. The
// defaults are for a program that does not link it.

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace piccolo::sim {

class Simulation;

class PrintedChecks {
 public:
  enum class Line : std::uint8_t {
    ordinary,
    check,
    listing,  // a check that lists all values of the final state
  };

  virtual ~PrintedChecks() = default;

  // Called after `build`. The first processes are the nodes.
  virtual void attach(Simulation&, std::size_t /*nodes*/) const {}
  virtual Line classify(std::string_view /*line*/) const { return Line::ordinary; }
  // Whether this line of a client is a check that nothing judges.
  virtual bool is_unread(std::string_view line) const;
  // Whether this entry of `RunTotals::checks` is the printed check with that NAME.
  virtual bool has_name(std::string_view /*check*/, std::string_view /*name*/) const {
    return false;
  }
};

const PrintedChecks& printed_checks();

}  // namespace piccolo::sim
