#pragma once

// The keys that Piccolo does not honour. Each is ignored and listed, or refused by name.

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/sim/programs.hpp"
#include "value.hpp"

namespace piccolo::compose {

class Findings {
 public:
  // `accepted`: refused keys that are only listed, as KEY or SERVICE.KEY.
  explicit Findings(const std::vector<sim::ShellCommand>& accepted) {
    for (const sim::ShellCommand& each : accepted) accepted_.push_back(each.text);
  }

  // The following calls are about this service.
  void enter(std::string service) { service_ = std::move(service); }
  // Goes through the keys of a mapping. `group` says what it is: empty for a service, or a name
  // such as "healthcheck" from the table.
  void check_keys(const Value& mapping, std::string_view group);
  void ignore(std::string_view key);
  // `why` is a few words.
  void refuse(const std::string& key, const Place& place, std::string_view why);

  // Throws one error for all refused keys. Otherwise returns a line that lists the ignored ones.
  std::string conclude() const;

 private:
  struct Refusal {
    std::string key;
    std::string place;
    std::string why;
  };

  std::vector<std::string> accepted_;
  std::string service_;
  std::set<std::string> ignored_;
  std::vector<Refusal> refused_;  // the first use of each key
};

}  // namespace piccolo::compose
