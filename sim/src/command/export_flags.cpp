#include "command/export_flags.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <memory>
#include <vector>

#include "command/command_line.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/sim/detail/export.hpp"
#include "piccolo/sim/usage.hpp"
#include "results/out/saved_secrets.hpp"
#include "results/whole_file.hpp"
#include "workers/perform.hpp"

namespace piccolo::sim {
namespace {

struct ExportChoices {
  DiagramWindow window;
  HistoryOptions history;
};

struct Format {
  const char* option;
  const char* about;
  std::optional<std::string> ExportFlags::* file;
  void (*write)(const Recording& recording, const ExportChoices& choices, const ByteSink& sink);
};

template <void (*write)(const Recording&, const ByteSink&)>
void write_all(const Recording& recording, const ExportChoices& /*choices*/, const ByteSink& sink) {
  write(recording, sink);
}

void write_diagram(const Recording& recording, const ExportChoices& choices, const ByteSink& sink) {
  write_mermaid(recording, choices.window, sink);
}

template <void (*write)(const Recording&, const HistoryOptions&, const ByteSink&)>
void write_history(const Recording& recording, const ExportChoices& choices, const ByteSink& sink) {
  write(recording, choices.history, sink);
}

constexpr std::array<Format, 6> formats{
    {{"--pcapng", "Write all packets as pcapng, for Wireshark; - for standard output",
      &ExportFlags::pcapng, &write_all<write_pcapng>},
     {"--perfetto", "Write a timeline for ui.perfetto.dev", &ExportFlags::perfetto,
      &write_all<write_perfetto>},
     {"--trace", "Write the whole run as JSON Lines, for `diff` and scripts", &ExportFlags::jsonl,
      &write_all<write_jsonl>},
     {"--mermaid", "Write a Mermaid sequence diagram", &ExportFlags::mermaid, &write_diagram},
     {"--knossos", "Write the `@call` history for Knossos: JSON, or EDN for FILE.edn",
      &ExportFlags::knossos, &write_history<write_knossos>},
     {"--elle", "Write the `@call` history as transactions for Elle", &ExportFlags::elle,
      &write_history<write_elle>}}};

// All files are opened before the run, so that a wrong name is reported at once.
struct Destination {
  const Format* format;
  std::string name;
  std::unique_ptr<WholeFile> file;
};

std::vector<Destination> open_all(const ExportFlags& flags) {
  std::vector<Destination> all;
  all.reserve(formats.size());
  std::string on_output;
  for (const Format& format : formats) {
    const std::optional<std::string>& file = flags.*format.file;
    if (!file) continue;
    if (*file == "-" && !on_output.empty()) {
      throw UsageError(fmt::format("{}: {} already writes to standard output; use a file",
                                   format.option, on_output));
    }
    if (*file == "-") on_output = format.option;
    all.push_back({&format, *file, std::make_unique<WholeFile>(format.option, *file)});
  }
  return all;
}

// The diagram shows the time span of the log options, and the first of their hosts.
DiagramWindow window_of(const Recording& recording, const LogOptions& options) {
  DiagramWindow window;
  if (options.from > TimePoint()) window.from = options.from;
  if (options.until < TimePoint::max()) window.until = options.until;
  if (options.hosts.empty()) return window;
  for (HostId host = 0; host < recording.hosts.size(); ++host) {
    if (recording.hosts[host].name == options.hosts.front()) window.host = host;
  }
  return window;
}

// Checkers accept an empty history, so none is written.
void check_history(const ExportFlags& flags, const Recording& recording) {
  if (!flags.knossos && !flags.elle) return;
  const std::vector<ClientOperation>& all = recording.operations;
  if (all.empty()) {
    throw UsageError(fmt::format("{}: the run has no history; have the clients print `@call` lines",
                                 flags.knossos ? "--knossos" : "--elle"));
  }
  if (flags.key && std::ranges::count(all, *flags.key, &ClientOperation::key) == 0) {
    throw UsageError(fmt::format("--key: no call has the key `{}`; the first call has `{}`",
                                 printable(*flags.key), printable(all.front().key)));
  }
  const auto is_mismatch = [&flags](const ClientOperation& each) {
    return each.outcome == ClientOperation::Outcome::mismatch &&
           (!flags.key || each.key == *flags.key);
  };
  if (std::ranges::any_of(all, is_mismatch)) {
    print_aside(
        "warning: Knossos and Elle ignore a cas that found another value, so they miss a lost "
        "write that only such a cas has seen\n");
  }
  if (!flags.knossos || flags.key || !has_several_keys(recording)) return;
  static_cast<void>(
      std::fputs("--knossos: the history has several keys, so each value is [key value]; for the "
                 "model cas-register, choose one with --key\n",
                 stderr));
}

}  // namespace

void add_export_flags(args::Command& command, ExportFlags& flags,
                      std::span<const WorldDescription> worlds) {
  for (const Format& format : formats) {
    const bool is_trace = format.file == &ExportFlags::jsonl;
    const std::string name =
        is_trace ? unless_parameter(format.option, "--jsonl", worlds) : format.option;
    command.add_option(name, flags.*format.file, format.about)
        ->type_name("FILE")
        ->default_str("none");
    if (is_trace) command.add_old_option("--jsonl", name);
  }
  command.add_option("--key", flags.key, "Limit those histories to this key")
      ->type_name("KEY")
      ->default_str("all");
}

bool wants_export(const ExportFlags& flags) noexcept {
  return flags.key || std::ranges::any_of(formats, [&](const Format& format) {
           return (flags.*format.file).has_value();
         });
}

bool writes_to_output(const ExportFlags& flags) noexcept {
  return std::ranges::any_of(formats,
                             [&](const Format& format) { return flags.*format.file == "-"; });
}

void export_run(const SingleRunFlags& flags, const ExportFlags& exports,
                std::span<const WorldDescription> worlds, std::uint64_t seed) {
  if (flags.json && writes_to_output(exports)) {
    throw UsageError(
        "--json: another option already writes to standard output; give it a file name");
  }
  if (exports.key && !exports.knossos && !exports.elle)
    throw UsageError("--key: only selects the calls of a history; add --knossos or --elle");
  const ChosenWorld chosen = choose_world_to_run(flags, worlds);
  const LogOptions options = log_options(flags.log, chosen, seed);
  const std::vector<Destination> all = open_all(exports);
  Recording recording = record_run({*chosen.world, chosen.scenario}, seed, options.level);
  blank_secrets_in_payloads(recording);
  check_history(exports, recording);
  for (const Destination& each : all) {
    const HistoryOptions history{each.name.ends_with(".edn"), exports.key};
    each.format->write(recording, {window_of(recording, options), history},
                       [&each](std::string_view bytes) { each.file->write(bytes); });
  }
  for (const Destination& each : all) each.file->commit();
  if (!recording.truncated) return;
  static_cast<void>(std::fputs(
      "the run is too long to record completely: only its beginning was written\n", stderr));
}

}  // namespace piccolo::sim
