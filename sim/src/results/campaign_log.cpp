#include "results/campaign_log.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <nlohmann/json.hpp>

#include "piccolo/sim/usage.hpp"
#include "results/lost_output.hpp"
#include "results/report_json.hpp"
#include "secrets/masking.hpp"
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
  if (!file_) fail();
  Json content = {{"format", 2}};
  content.update(json_of_head(head));
  content["subject"] = head.subject;
  write(line_of("campaign", content));
}

// Flushes each line, so that the failures of a running campaign are visible.
void CampaignLog::write(std::string_view line) {
  if (is_lost_) return;
  file_ << without_secrets(line) << '\n' << std::flush;
  if (!file_) fail();
}

// Call it while `errno` has the cause.
void CampaignLog::fail() {
  const std::error_code why(errno, std::generic_category());
  is_lost_ = is_disk_failure(why);
  if (is_lost_) return report_lost_output({"--jsonl", path_, why});
  throw UsageError(fmt::format(
      "--jsonl: cannot write `{}`: {}; use a file in an existing directory", path_, why.message()));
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
