#include "results/campaign_log.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "piccolo/sim/usage.hpp"
#include "results/report_json.hpp"
#include "trace/json_text.hpp"

namespace piccolo::sim {
namespace {

using Json = nlohmann::ordered_json;

std::string line_of(const char* record, const Json& content) {
  Json json = {{"record", record}};
  json.update(content);
  return json_text(json);
}

}  // namespace

CampaignLog::CampaignLog(std::string path, const CampaignHead& head)
    : path_(std::move(path)), head_(head), file_(path_, std::ios::binary | std::ios::trunc) {
  Json content = {{"format", 2}};
  content.update(json_of_head(head));
  content["subject"] = head.subject;
  write(line_of("campaign", content));
}

// Flushes each line, so that the failures of a running campaign are visible.
void CampaignLog::write(std::string_view line) {
  file_ << line << '\n' << std::flush;
  if (file_) return;
  throw UsageError(
      fmt::format("--jsonl: cannot write `{}`; use a file in an existing directory", path_));
}

void CampaignLog::failed(const RunResult& run) {
  write(line_of("failure", json_of_failure(head_, run)));
}

void CampaignLog::finished(const CampaignResult& result, const InputDigests& inputs) {
  Json content = json_of_totals(result.totals);
  content["seeds_planned"] = result.planned;
  content["failed"] = result.failed;
  content["unfinished"] = json_of_unfinished(result.unfinished);
  content["inputs"] = inputs;
  content["end"] = name_of(result.end);
  content["wall_ns"] = result.wall_time.count();
  write(line_of("summary", content));
}

}  // namespace piccolo::sim
