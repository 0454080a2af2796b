#pragma once

// Writes recordings in formats for other programs. docs/reference/exports.md describes all fields.
//
// All writers call the sink with one piece after another. Exceptions of the sink are passed on. In
// text from programs, bytes that are not UTF-8 become U+FFFD.

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>

#include "piccolo/sim/detail/recording.hpp"

namespace piccolo::sim {

using ByteSink = std::function<void(std::string_view bytes)>;

// For Wireshark: pcapng with one interface per host. Each packet appears once, at the time and host
// of sending. Its headers are reconstructed from the simulator's data and have valid checksums.
// Comments mark lost packets and faults. Times are wall-clock times of the world.
void write_pcapng(const Recording& recording, const ByteSink& sink);

// For ui.perfetto.dev and chrome://tracing: JSON of the Trace Event Format. Hosts are processes,
// programs are threads, packets are arrows. Times are virtual.
void write_perfetto(const Recording& recording, const ByteSink& sink);

// JSON Lines: the whole recording, one object per line.
void write_jsonl(const Recording& recording, const ByteSink& sink);

// Reads a file written by `write_jsonl`, but does not keep the packets. An error is one line that
// begins with "NAME:LINE: ".
std::expected<Recording, std::string> read_jsonl(std::istream& from, std::string_view name);

// The part of a run that a diagram shows. Times are virtual; both ends are included.
struct DiagramWindow {
  std::optional<TimePoint> from;
  std::optional<TimePoint> until;  // if not set, the violation, if there is one
  std::optional<HostId> host;      // only its packets and faults
  std::size_t arrows_max = 60;     // the last ones before a violation, otherwise the first ones
};

// A Mermaid sequence diagram, for issues and Markdown.
void write_mermaid(const Recording& recording, const DiagramWindow& window, const ByteSink& sink);

struct HistoryOptions {
  bool is_edn = false;                  // otherwise JSON
  std::optional<std::string> key = {};  // only the operations on this one
};

bool has_several_keys(const Recording& recording);
// `Recording::operations` as a history of Jepsen, for the model `cas-register` of Knossos. If they
// have several keys, each value is a pair `[key value]`, as for `jepsen.independent`.
void write_knossos(const Recording& recording, const HistoryOptions& options, const ByteSink& sink);
// The same as transactions, for the model `rw-register` of Elle.
void write_elle(const Recording& recording, const HistoryOptions& options, const ByteSink& sink);

}  // namespace piccolo::sim
