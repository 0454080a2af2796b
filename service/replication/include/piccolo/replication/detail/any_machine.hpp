#pragma once

// A state machine without its C++ type, so that the library is compiled only once. machine_of.hpp
// implements these interfaces for the user's struct.

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "piccolo/core/env.hpp"
#include "piccolo/core/task.hpp"
#include "piccolo/replication/state_machine.hpp"
#include "piccolo/rpc/detail/message_shapes.hpp"

namespace piccolo::replication::detail {

// The version of what the library itself stores in entries and snapshots.
inline constexpr std::uint32_t newest_format = 2;

// Returns the next slice of a snapshot, or an empty string at the end.
using Slices = std::function<std::string()>;

// All functions pass on the exceptions of the user's code. `request` is an index into
// `MachineType::requests`.
class AnyMachine {
 public:
  virtual ~AnyMachine() = default;

  // These two return the encoded reply, or nothing if the body cannot be decoded.
  virtual std::optional<std::string> apply(std::size_t request, std::string_view body,
                                           const Context& context) = 0;
  virtual std::optional<std::string> query(std::size_t request, std::string_view body,
                                           const Context& context) const = 0;
  virtual void upgrade(std::uint32_t version) = 0;

  // Only for a watch whose body fits. The result calls `can_answer`, so the machine must outlive
  // it.
  virtual std::function<bool()> condition_of(std::size_t request, std::string_view body) const = 0;
  // Without timers, these return nothing and do nothing.
  virtual std::optional<Duration> next_timer() const = 0;
  virtual void on_timer(const Context& context) = 0;
  // The machine that has the user's struct. The simulation test wraps it in another one.
  virtual const AnyMachine& unwrapped() const noexcept { return *this; }

  // A snapshot that is not sliced has one slice, with all of `fields()`. The machine must outlive
  // the result.
  virtual Slices snapshot(bool is_sliced) const = 0;
  // Call it on a new machine, for each slice. Returns false if the slice cannot be read.
  virtual bool restore(std::string_view slice, bool is_sliced) = 0;
};

// How well some bytes match the type of a request. `lacks_fields` also stands for bytes that cannot
// show this, because a field would be inside an empty container.
enum class Fit : std::uint8_t { complete, lacks_fields, has_unknown_fields, invalid };

constexpr bool is_understood(Fit fit) { return fit == Fit::complete || fit == Fit::lacks_fields; }

struct RequestType {
  std::string_view name;
  bool is_query = false;
  std::uint32_t since = 1;
  std::function<Fit(std::string_view body)> fit;
  rpc::detail::Shape shape = nullptr;
  rpc::detail::Shape reply_shape = nullptr;
  // Encodes a request from one word for each field, or says what is wrong with the words.
  std::expected<std::string, std::string> (*from_words)(std::span<const std::string>) = nullptr;
  bool takes_context = false;  // whether its `apply` has a `Context` parameter
  bool is_watch = false;
  bool may_miss = false;
};

class Leadership;

struct MachineType {
  std::string_view name;
  std::uint32_t version = 1;
  std::uint32_t sliced_since = 0;  // the first version with sliced snapshots, or 0
  bool applies_during_snapshot = false;
  std::vector<RequestType> requests;  // the commands, and then the queries
  std::function<std::shared_ptr<AnyMachine>()> create;
  std::uint32_t format = newest_format;  // tests lower it, to act as an earlier release
  std::uint32_t timers_since = 0;        // the first version with timers, or 0
  std::function<Task<void>(Env&, Leadership&)> leader_task = nullptr;

  bool is_sliced(std::uint32_t in_version) const noexcept {
    return sliced_since != 0 && in_version >= sliced_since;
  }
  bool has_timers(std::uint32_t in_version) const noexcept {
    return timers_since != 0 && in_version >= timers_since;
  }
  // Returns the index of the command or query with this name.
  std::optional<std::size_t> find(std::string_view request, bool is_query) const noexcept;
};

// An encoded value for people, such as `{from: 0, to: 1}`.
std::string text_of(std::string_view bytes, rpc::detail::Shape shape);
// The same, but quotes and backslashes in strings are escaped, so different values never look
// alike.
std::string exact_text_of(std::string_view bytes, rpc::detail::Shape shape);

// For the encoding of a state whose nesting has no limit.
void call_on_large_stack(const std::function<void()>& function);

}  // namespace piccolo::replication::detail
