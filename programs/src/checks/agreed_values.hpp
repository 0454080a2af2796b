#pragma once

// `@agree`: each key of a name has only one value.

#include <map>
#include <string>
#include <vector>

#include "check.hpp"

namespace piccolo::programs {

class AgreedValues final : public Check {
 public:
  explicit AgreedValues(Judge& judge) noexcept : judge_(judge) {}

  void agree(const LineOrigin& origin, CheckFields fields);

  void begin_attempt() override { attempt_.clear(); }
  void attempt_succeeded(ProcessId final) override;

 private:
  struct Report {
    LineOrigin origin;
    std::string value;
  };
  struct Name {
    std::map<std::string, Report> first;  // by key
    bool is_compared = false;
  };
  struct Line {
    std::string name;
    std::string key;
    Report report;
  };

  void compare(const Line& line);

  Judge& judge_;
  std::map<std::string, Name> names_;
  std::vector<Line> attempt_;  // of `final`
};

}  // namespace piccolo::programs
