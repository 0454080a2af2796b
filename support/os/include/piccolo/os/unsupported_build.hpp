#pragma once

#include <stdexcept>

namespace piccolo::os {

// The way in which this program was compiled or linked rules out what it asks for. The text is one
// line that names the cure. If it is thrown while a world is built, that world is refused.
class UnsupportedBuild : public std::invalid_argument {
 public:
  using std::invalid_argument::invalid_argument;
};

}  // namespace piccolo::os
