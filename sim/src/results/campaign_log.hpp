#pragma once

// Writes a campaign as JSON Lines: a `campaign` record, a `failure` record for each failing seed,
// in the order of seeds, and a `summary`. Without a `summary`, the campaign did not finish.
// docs/reference/campaign-log.md describes all keys.

#include <fstream>
#include <string>
#include <string_view>

#include "results/report.hpp"

namespace piccolo::sim {

class CampaignLog {
 public:
  // Overwrites the file. All functions throw UsageError if it cannot be written, but only report
  // lost output if the disk is full.
  CampaignLog(std::string path, const CampaignHead& head);

  void failed(const RunResult& run);
  void finished(const CampaignResult& result, const InputDigests& inputs = {});

 private:
  void write(std::string_view line);
  void fail();

  std::string path_;
  CampaignHead head_;
  std::ofstream file_;
  bool is_lost_ = false;
};

}  // namespace piccolo::sim
