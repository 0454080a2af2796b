#include "results/merge.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/report_json.hpp"
#include "results/shell_word.hpp"
#include "trace/json_lines.hpp"

namespace piccolo::sim {
namespace {

using Json = nlohmann::ordered_json;

[[noreturn]] void refuse(const std::string& path, std::size_t line, std::string_view why) {
  throw UsageError(one_line(fmt::format("{}:{}: {}", path, line, why)));
}

// Records of format 1, as format 2 has them. It had no faults of disks, so its `all` has none.
Json upgraded_head(Json head) {
  if (auto kinds = FaultSet::parse(head.at("kinds_of_faults").get<std::string>())) {
    for (auto kind = std::size_t{std::to_underlying(FaultKind::slow_disk)}; kind < fault_kinds;
         ++kind)
      kinds->remove(static_cast<FaultKind>(kind));
    head["kinds_of_faults"] = kinds->to_string();
  }
  head["demanded_faults"] = "none";
  std::istringstream flags(head.at("flags").get<std::string>());  // with double quotes
  std::vector<std::string> words;
  for (std::string word; flags >> std::quoted(word, '"', '\0');) words.push_back(shell_word(word));
  head["flags"] = fmt::format("{}", fmt::join(words, " "));
  return head;
}

Json upgraded_summary(Json summary) {
  summary["warnings"] = Json::array();
  return summary;
}

// Reads the log of one shard, line by line.
class ShardLog {
  template <class Read>
  auto read(Read call) {
    try {
      return call();
    } catch (const std::exception& error) {
      refuse(path_, lines_.line(), fmt::format("not written by `sim --jsonl`: {}", error.what()));
    }
  }

 public:
  explicit ShardLog(const std::string& path)
      : path_(path),
        file_(std::make_unique<std::ifstream>(path, std::ios::binary)),
        lines_(*file_, "use a file written by `sim --jsonl`") {
    if (!*file_) {
      throw UsageError(
          one_line(fmt::format("cannot read `{}`; use files written by `sim --jsonl`", path)));
    }
    const Json json = next_record();
    if (kind_of(json) != "campaign") {
      refuse(
          path_, lines_.line(),
          "the file does not begin with a `campaign` record; use a file written by `sim --jsonl`");
    }
    format_ = read([&json] { return json.at("format").get<int>(); });
    if (format_ != 1 && format_ != 2) {
      refuse(path_, lines_.line(),
             "unsupported format version; merge with the program that wrote the file");
    }
    head_ = read([&] { return head_in(format_ == 1 ? upgraded_head(json) : json); });
    if (!are_shell_words(head_.flags)) {
      refuse(path_, lines_.line(), "`flags` are not valid options; run the shard again");
    }
    advance();
  }

  const std::string& path() const noexcept { return path_; }
  const CampaignHead& head() const noexcept { return head_; }
  // The next failure, in the order of seeds; none after the last one.
  const std::optional<RunResult>& next_failure() const noexcept { return failure_; }
  const CampaignResult& summary() const noexcept { return summary_; }
  const InputDigests& inputs() const noexcept { return inputs_; }  // part of the summary

  void advance() {
    failure_.reset();
    const Json json = next_record();
    const std::string record = kind_of(json);
    if (record == "failure") {
      failure_ = read([&json] { return failure_in(json); });
      check_failure();
    } else if (record == "summary") {
      read_summary(json);
    } else {
      refuse(path_, lines_.line(), fmt::format("unknown record `{}`", record));
    }
  }

 private:
  std::string kind_of(const Json& json) {
    return read([&json] { return json.at("record").get<std::string>(); });
  }

  void check_failure() {
    const std::uint64_t seed = failure_->seed;
    const auto& [first, last] = head_.seeds;
    if (seed < first || seed > last || seed % head_.shard.count != head_.shard.index) {
      refuse(path_, lines_.line(),
             fmt::format("seed {} does not belong to this shard; run the shard again", seed));
    }
    std::string& invariant = failure_->violation->invariant;
    invariant = one_line(invariant);
  }

  Json next_record() {
    const std::size_t next_line = lines_.line() + 1;
    Json json;
    const auto has_line = lines_.next(json);
    if (has_line && *has_line) return json;
    if (!has_line && !has_line.error().is_truncated)
      refuse(path_, lines_.line(), has_line.error().what);
    refuse(path_, next_line,
           "the log ends without a `summary`: the shard did not finish; run it again");
  }

  void read_summary(const Json& json) {
    read([&] {
      summary_.totals = totals_in(format_ == 1 ? upgraded_summary(json) : json);
      for (RunWarning& each : summary_.totals.warnings)
        each.text = each.is_refusal ? printable_lines(each.text) : one_line(each.text);
      // `all` of an earlier release did not include the kinds that it did not count.
      for (std::size_t index = 0; index < fault_kinds; ++index) {
        const auto kind = static_cast<FaultKind>(index);
        if (!json.at("faults").contains(std::string(fault_kind_name(kind))))
          head_.faults.remove(kind);
      }
      json.at("seeds_planned").get_to(summary_.planned);
      json.at("failed").get_to(summary_.failed);
      if (json.contains("unfinished")) summary_.unfinished = unfinished_in(json.at("unfinished"));
      if (json.contains("inputs")) json.at("inputs").get_to(inputs_);
      summary_.end = end_in(json.at("end"));
      summary_.wall_time = Duration(json.at("wall_ns").get<std::int64_t>());
      return 0;
    });
    const std::uint64_t runs = summary_.totals.runs;
    if (summary_.planned > head_.shard.size(head_.seeds) || runs > summary_.planned ||
        summary_.failed > runs || summary_.unfinished.seeds > summary_.planned - runs) {
      refuse(path_, lines_.line(),
             "the `summary` reports more seeds than the shard has; run the shard again");
    }
    for (NamedCount& each : summary_.totals.counters) each.name = one_line(each.name);
    for (NamedCount& each : summary_.totals.sometimes) each.name = one_line(each.name);
    for (SiteCount& each : summary_.totals.sites) each.site = one_line(each.site);
    Json more;
    if (lines_.next(more).value_or(true)) {
      refuse(path_, lines_.line(), "there is data after the `summary`; use one file per shard");
    }
  }

  std::string path_;
  std::unique_ptr<std::ifstream> file_;  // `lines_` refers to it, and logs are moved
  JsonLines lines_;
  int format_ = 0;
  CampaignHead head_;
  std::optional<RunResult> failure_;
  CampaignResult summary_;
  InputDigests inputs_;
};

// The text that is equal for all shards of a campaign.
std::string identity(const CampaignHead& head) {
  return fmt::format("world {}, {}, seeds {}..{}, {} shards", head.world, head.flags,
                     head.seeds.first, head.seeds.last, head.shard.count);
}

// `--world` is only among the flags of a program with several worlds, which can change with its
// version.
bool is_same_campaign(CampaignHead one, CampaignHead other) {
  for (CampaignHead* const head : {&one, &other}) {
    const std::string flag = fmt::format("--world {} ", shell_word(head->world));
    if (head->flags.starts_with(flag)) head->flags.erase(0, flag.size());
  }
  return identity(one) == identity(other);
}

void check_completeness(const std::vector<ShardLog>& logs) {
  const CampaignHead& first = logs.front().head();
  std::map<std::uint32_t, const std::string*> seen;
  for (const ShardLog& log : logs) {
    if (!is_same_campaign(log.head(), first)) {
      throw UsageError(
          one_line(fmt::format("{} and {} are from different campaigns ({}; {})", log.path(),
                               logs.front().path(), identity(log.head()), identity(first))));
    }
    const std::uint32_t shard = log.head().shard.index + 1;
    const auto [at, is_new] = seen.emplace(shard, &log.path());
    if (!is_new) {
      throw UsageError(one_line(fmt::format("duplicate shard {} of {}: {} and {}; omit one of them",
                                            shard, first.shard.count, *at->second, log.path())));
    }
  }
  if (seen.size() == first.shard.count) return;
  constexpr std::size_t listed_max = 10;
  std::vector<std::uint32_t> missing;
  for (std::uint32_t shard = 1; shard <= first.shard.count && missing.size() < listed_max;
       ++shard) {
    if (!seen.contains(shard)) missing.push_back(shard);
  }
  const std::size_t lacking = first.shard.count - seen.size();
  throw UsageError(fmt::format("{} of {} shards are missing: {}{}; run them, or add their logs",
                               lacking, first.shard.count, fmt::join(missing, ", "),
                               lacking > missing.size() ? ", …" : ""));
}

// Returns a warning if only some logs record their inputs.
std::string compare_inputs(const std::vector<ShardLog>& logs) {
  std::map<std::string, const ShardLog*> first_with;
  const ShardLog* without = nullptr;
  for (const ShardLog& log : logs) {
    if (log.inputs().empty()) without = &log;
    for (const auto& [name, digest] : log.inputs()) {
      const ShardLog& other = *first_with.try_emplace(name, &log).first->second;
      if (other.inputs().at(name) == digest) continue;
      throw UsageError(
          one_line(fmt::format("{} and {} are from different campaigns: the {} differs; run all "
                               "shards with the same build, files and programs",
                               other.path(), log.path(), name)));
    }
  }
  if (without == nullptr || first_with.empty()) return {};
  return fmt::format("warning: {} is from an older version, so it may have tested other inputs\n",
                     one_line(without->path()));
}

// Adds the failures in the order of seeds, as in a campaign without shards.
void merge_failures(std::vector<ShardLog>& logs, CampaignResult& result) {
  for (;;) {
    ShardLog* lowest = nullptr;
    for (ShardLog& log : logs) {
      if (!log.next_failure()) continue;
      if (lowest == nullptr || log.next_failure()->seed < lowest->next_failure()->seed) {
        lowest = &log;
      }
    }
    if (lowest == nullptr) return;
    result.add(*lowest->next_failure());
    lowest->advance();
  }
}

}  // namespace

Report merge_logs(std::span<const std::string> paths) {
  std::vector<ShardLog> logs;
  logs.reserve(paths.size());
  for (const std::string& path : paths) logs.emplace_back(path);
  check_completeness(logs);
  Report report;
  report.head = logs.front().head();
  report.head.shard = Shard();
  merge_failures(logs, report.result);
  report.head.warnings = compare_inputs(logs);
  report.head.faults = logs.front().head().faults;  // known since its summary was read
  std::ranges::sort(logs, {}, [](const ShardLog& log) { return log.head().shard.index; });
  CampaignResult& result = report.result;
  const std::uint64_t failures = result.failed;
  result.totals = RunTotals();
  result.failed = 0;
  for (const ShardLog& log : logs) {
    const CampaignResult& part = log.summary();
    result.totals.add(part.totals);
    result.unfinished.add(part.unfinished);
    result.planned += part.planned;
    result.failed += part.failed;
    result.wall_time = std::max(result.wall_time, part.wall_time);
    if (result.end == CampaignEnd::all_seeds || part.end == CampaignEnd::wrong_setup)
      result.end = part.end;
    report.head.strict = report.head.strict || log.head().strict;
    report.head.finishes_sweep |= log.head().finishes_sweep;
    report.head.has_optional_faults &= log.head().has_optional_faults;
    report.head.has_default_faults &= log.head().has_default_faults;
  }
  if (failures != result.failed) {
    throw UsageError(fmt::format(
        "the logs contain {} failures, but their summaries report {}; run the shards again",
        failures, result.failed));
  }
  return report;
}

}  // namespace piccolo::sim
