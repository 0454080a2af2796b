#include "reference.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <chrono>
#include <cstdlib>
#include <span>
#include <utility>

#include "piccolo/config/printable.hpp"
#include "piccolo/core/checksum.hpp"
#include "shifted_clock.hpp"

namespace piccolo::replication::detail {
namespace {

constexpr std::size_t shown_characters = 300;
// After a check of a state, one step is not checked for each so many of its bytes.
constexpr std::size_t checked_bytes_per_step = 8192;

constexpr std::string_view determinism_advice =
    "It must not use a clock, random numbers, addresses, global variables or uninitialised memory. "
    "Take the time and a unique number from its `Context`";
constexpr std::string_view upgrade_advice =
    "While `context.version` is the old one, the new version must behave as the old one did. Add "
    "new "
    "fields at the end of `fields()`, and fill them in `upgrade(version)`";

std::uint64_t hash_of_slices(const std::vector<std::string>& slices) {
  std::uint64_t hash = 0;
  for (const std::string& slice : slices) hash = checksum(std::as_bytes(std::span(slice)), hash);
  return hash;
}

std::vector<std::string> slices_of(const AnyMachine& machine, bool is_sliced) {
  std::vector<std::string> all;
  const Slices next = machine.snapshot(is_sliced);
  for (std::string slice = next(); !slice.empty(); slice = next()) all.push_back(std::move(slice));
  return all;
}

// Whether the new reply is the old one, apart from fields that were added at the ends of structs.
bool extends(rpc::detail::CborReader& reply, rpc::detail::CborReader& old) {
  const auto head = reply.head();
  const auto old_head = old.head();
  if (!head || !old_head || head->major != old_head->major) return false;
  if (head->major != rpc::detail::Major::array && head->argument != old_head->argument)
    return false;
  if (head->is_string()) return reply.take(head->argument) == old.take(head->argument);
  if (head->major != rpc::detail::Major::array && head->major != rpc::detail::Major::map)
    return true;
  if (head->items() < old_head->items()) return false;
  for (std::uint64_t item = 0; item < old_head->items(); ++item) {
    if (!extends(reply, old)) return false;
  }
  return reply.skip(head->items() - old_head->items());
}

bool continues(std::string_view reply, std::string_view old_reply) {
  rpc::detail::CborReader reader(reply);
  rpc::detail::CborReader old_reader(old_reply);
  return reply == old_reply || old_reply.empty() || extends(reader, old_reader);
}

// Names the first of the state's fields in which two encodings differ: ", in the field `leases`".
std::string differing_field(std::string_view one, std::string_view other,
                            rpc::detail::Shape shape) {
  rpc::detail::CborReader reader(one);
  rpc::detail::CborReader other_reader(other);
  const auto head = reader.head();
  if (!head || !other_reader.head()) return {};
  for (std::size_t field = 0; field < head->items(); ++field) {
    rpc::detail::CborReader copy = reader;
    rpc::detail::CborReader other_copy = other_reader;
    if (extends(reader, other_reader) && extends(other_copy, copy)) continue;
    const std::string_view name = shape == nullptr ? "" : shape(field, 0).name;
    return name.empty() ? fmt::format(", in field {} of `fields()`", field + 1)
                        : fmt::format(", in the field `{}`", name);
  }
  return {};
}

std::string_view rest_of(rpc::detail::CborReader reader) {
  return reader.take(std::string_view::npos);
}

// Shortens each field by itself, so that a large one does not hide those after it.
std::string text_of_fields(std::string_view state, rpc::detail::Shape shape) {
  rpc::detail::CborReader reader(state);
  const auto head = reader.head();
  std::vector<std::string> fields;
  for (std::size_t field = 0; head && field < head->items(); ++field) {
    const std::string_view from = rest_of(reader);
    if (!reader.skip(1)) break;
    const rpc::detail::Part part = shape == nullptr ? rpc::detail::Part() : shape(field, 0);
    const std::string text =
        text_of(from.substr(0, from.size() - rest_of(reader).size()), part.shape);
    fields.push_back(fmt::format("{}{}{}", part.name, part.name.empty() ? "" : ": ",
                                 printable(text, shown_characters)));
  }
  if (shape == nullptr || shape(0, 0).name.empty())
    return fmt::format("[{}]", fmt::join(fields, ", "));
  return fmt::format("{{{}}}", fmt::join(fields, ", "));
}

}  // namespace

std::uint64_t hash_of(const AnyMachine& machine, const MachineType& type, std::uint32_t version) {
  return hash_of_slices(slices_of(machine, type.is_sliced(version)));
}

std::string seconds_text(Duration time) {
  const auto millis = time / std::chrono::milliseconds(1);
  return fmt::format("{}{}.{:03} s", millis < 0 ? "-" : "", std::abs(millis / 1000),
                     std::abs(millis % 1000));
}

std::string Reference::describe(const Step& step) const {
  if (step.is_timer) return "on_timer";
  if (step.name.empty()) return fmt::format("upgrade({})", step.context.version);
  const std::optional<std::size_t> known = subject_.type.find(step.name, false);
  const auto shape = known ? subject_.type.requests[*known].shape : nullptr;
  return fmt::format("{} {}", step.name, printable(text_of(step.body, shape), shown_characters));
}

std::string Reference::describe_context(const Step& step) const {
  const std::optional<std::size_t> known = subject_.type.find(step.name, false);
  if (!step.is_timer && (!known || !subject_.type.requests[*known].takes_context)) return {};
  // Reports about a state machine without timers keep the text that `known` may match.
  if (subject_.type.timers_since != 0)
    return fmt::format(" (index {}, elapsed {})", step.context.index,
                       seconds_text(step.context.elapsed));
  return fmt::format(" (index {}, time {})", step.context.index,
                     seconds_text(step.context.time.time_since_epoch()));
}

std::string Reference::describe_reply(std::string_view name, bool is_query,
                                      std::string_view reply) const {
  const std::optional<std::size_t> known = subject_.type.find(name, is_query);
  return printable(text_of(reply, known ? subject_.type.requests[*known].reply_shape : nullptr),
                   shown_characters);
}

std::string Reference::describe_state(const AnyMachine& machine, bool is_old) const {
  const Subject& version = is_old ? *old_ : subject_;
  const std::vector<std::string> slices = snapshot(machine, version);
  if (!version.type.is_sliced(version_)) return text_of_fields(slices.at(0), version.shape);
  std::string text = fmt::format("{} slices", slices.size());
  if (!slices.empty())
    text += ", the first being " + printable(text_of(slices.front(), nullptr), shown_characters);
  return text;
}

std::vector<std::string> Reference::snapshot(const AnyMachine& machine,
                                             const Subject& version) const {
  return guarded([] { return "encoding the state"; },
                 [&] { return slices_of(machine, version.type.is_sliced(version_)); });
}

std::shared_ptr<AnyMachine> Reference::restore(const std::vector<std::string>& slices,
                                               const Subject& writer, const Subject& reader) const {
  const auto name = [&] {
    return fmt::format("`restore` of version {}, with a snapshot of version {},",
                       reader.type.version, writer.type.version);
  };
  return guarded(name, [&] {
    std::shared_ptr<AnyMachine> machine = reader.type.create();
    for (const std::string& slice : slices) {
      if (machine && !machine->restore(slice, writer.type.is_sliced(version_))) machine.reset();
    }
    return machine;
  });
}

void Reference::begin() {
  const auto name = [] { return "the constructor"; };
  version_ = 1;
  context_ = {};
  unchecked_left_ = 0;
  first_ = guarded(name, subject_.type.create);
  {
    const ShiftedClock later;
    second_ = guarded(name, subject_.type.create);
  }
  const std::string when = "before the first command";
  check_state(when);
  if (old_ != nullptr) {
    check_timers_of_old();
    old_copy_ = guarded(name, old_->type.create);
    if (old_->type.version == version_) check_old_state(when);
  }
  if (subject_.type.version == version_) check_invariant(when);
}

std::string Reference::run(AnyMachine& machine, const Subject& version, const Step& step) const {
  const MachineType& type = version.type;
  const auto name = [&] {
    return fmt::format("`{}`, which would stop every member,", describe(step));
  };
  if (step.is_timer) {
    guarded(name, [&] { machine.on_timer(step.context); });
    return {};
  }
  if (step.name.empty()) {
    guarded(name, [&] { machine.upgrade(step.context.version); });
    return {};
  }
  const std::optional<std::size_t> request = type.find(step.name, false);
  const Fit fit = request ? type.requests[*request].fit(step.body) : Fit::invalid;
  if (is_understood(fit))
    return guarded(name, [&] { return machine.apply(*request, step.body, step.context); }).value();
  if (&version == old_) {
    throw Mistake(upgrade_check,
                  fmt::format("version {} of {} cannot execute `{}`, but that command is accepted "
                              "before all members are upgraded\n"
                              "Give it `static constexpr int since = {};`",
                              type.version, type.name, describe(step), subject_.type.version));
  }
  throw Mistake(
      upgrade_check,
      fmt::format(
          "version {} of {} cannot read the command `{}`, which the old version writes to the log\n"
          "Keep every command that was ever logged, with its name and the types of its fields",
          type.version, type.name, describe(step)));
}

std::array<Effect, 2> Reference::execute(const Step& step) {
  check_turn_of_timer(step);
  const bool is_timer_checked = step.is_timer && unchecked_left_ == 0;
  const auto before = is_timer_checked ? snapshot(*first_, subject_) : std::vector<std::string>();
  version_ = step.context.version;
  if (!step.name.empty()) context_ = step.context;
  was_timer_ = step.is_timer;
  context_.version = version_;
  const bool has_old = old_ != nullptr && version_ <= old_->type.version;
  std::array<Effect, 2> effects;
  effects[0].reply = run(*first_, subject_, step);
  std::string second_reply;
  {
    const ShiftedClock later;
    second_reply = run(*second_, subject_, step);
  }
  // The values are left out of such reports, which must be the same in each run of the seed.
  if (second_reply != effects[0].reply) {
    throw Mistake(deterministic_check,
                  fmt::format("`{}` has different replies on two equal copies of {}\n{}",
                              describe(step), subject_.type.name, determinism_advice));
  }
  if (has_old) {
    effects[1].reply = run(*old_copy_, *old_, step);
    check_old_reply(step, effects[0].reply, effects[1].reply);
  }
  const bool is_checked = unchecked_left_ == 0;
  const std::string when = fmt::format("after `{}`{}", describe(step), describe_context(step));
  if (is_checked) {
    effects[0].state = check_state(when);
    if (has_old) effects[1].state = check_old_state(when);
  } else {
    --unchecked_left_;
  }
  if (is_timer_checked) check_progress_of_timer(step, before);
  // The invariant may rely on what `upgrade` sets up.
  if (version_ == subject_.type.version) check_invariant(when);
  return effects;
}

std::uint64_t Reference::check_state(const std::string& when) {
  const std::string_view name = subject_.type.name;
  const std::vector<std::string> slices = snapshot(*first_, subject_);
  const bool are_equal = subject_.are_equal(*first_, *second_);
  if (!are_equal || snapshot(*second_, subject_) != slices) {
    const std::string field =
        subject_.type.is_sliced(version_)
            ? ""
            : differing_field(slices.at(0), snapshot(*second_, subject_).at(0), subject_.shape);
    throw Mistake(deterministic_check,
                  fmt::format("{}, two copies of {} that were equal have different {}{}\n{}", when,
                              name, are_equal ? "snapshots" : "states", field, determinism_advice));
  }
  const std::shared_ptr<AnyMachine> restored = restore(slices, subject_, subject_);
  if (!restored || !subject_.are_equal(*first_, *restored) ||
      snapshot(*restored, subject_) != slices) {
    const bool is_sliced = subject_.type.is_sliced(version_);
    throw Mistake(
        snapshot_check,
        fmt::format(
            "{}, a snapshot of {} does not restore an equal state\nthe snapshot has: {}\n{}", when,
            name, describe_state(*first_, false),
            is_sliced ? "`snapshot` must write every member of the struct, and `restore` must "
                        "replace what the constructor has set"
                      : "A member that this has changed is probably missing from `fields()`, of "
                        "the state machine or of a struct in it"));
  }
  if (subject_.type.has_timers(version_)) check_next_timer(*restored, slices, when);
  std::size_t bytes = 0;
  for (const std::string& slice : slices) bytes += slice.size();
  unchecked_left_ = bytes / checked_bytes_per_step;
  return hash_of_slices(slices);
}

// During an upgrade, members of both versions send each other their snapshots.
std::uint64_t Reference::check_old_state(const std::string& when) const {
  for (const bool is_writer_old : {true, false}) {
    const Subject& writer = is_writer_old ? *old_ : subject_;
    const Subject& reader = is_writer_old ? subject_ : *old_;
    const std::shared_ptr<AnyMachine> restored =
        restore(snapshot(latest(is_writer_old), writer), writer, reader);
    if (restored && reader.are_equal(*restored, latest(!is_writer_old))) continue;
    throw Mistake(
        upgrade_check,
        fmt::format(
            "{}, version {} of {} {} version {}\nversion {} has: {}\nversion {} has: {}\n{}", when,
            reader.type.version, reader.type.name,
            restored ? "has another state than it restores from a snapshot of"
                     : "cannot read a snapshot of",
            writer.type.version, old_->type.version, describe_state(*old_copy_, true),
            subject_.type.version, describe_state(*first_, false), upgrade_advice));
  }
  return hash_of_slices(snapshot(*old_copy_, *old_));
}

void Reference::check_old_reply(const Step& step, const std::string& reply,
                                const std::string& old_reply) const {
  if (continues(reply, old_reply)) return;
  throw Mistake(
      upgrade_check,
      fmt::format("`{}` replies {} in version {} of {}, but {} in version {}\n{}", describe(step),
                  describe_reply(step.name, false, old_reply), old_->type.version,
                  subject_.type.name, describe_reply(step.name, false, reply),
                  subject_.type.version, upgrade_advice));
}

void Reference::check_invariant(const std::string& when) const {
  const std::optional<std::string> complaint =
      guarded([&] { return when + ", the invariant"; },
              [&] { return subject_.complaint(*first_, context_); });
  if (!complaint) return;
  throw Mistake(invariant_check,
                fmt::format("{}, {}\nthe state is: {}", when,
                            complaint->empty() ? "the invariant is false"
                                               : printable(*complaint, shown_characters),
                            describe_state(*first_, false)));
}

std::string Reference::describe_query(bool is_old, std::size_t request,
                                      std::string_view body) const {
  const RequestType& type = (is_old ? *old_ : subject_).type.requests[request];
  return fmt::format("{} {}", type.name, printable(text_of(body, type.shape), shown_characters));
}

std::optional<std::string> Reference::ask(bool is_old, std::size_t request, std::string_view body,
                                          const Context& context) const {
  const auto name = [&] {
    return fmt::format("the query `{}`", describe_query(is_old, request, body));
  };
  const auto call = [&] { return latest(is_old).query(request, body, context); };
  const std::optional<std::string> reply = guarded(name, call);
  const ShiftedClock later;
  return guarded(name, call) == reply ? reply : std::nullopt;
}

std::optional<std::string> Reference::query(bool is_old, std::size_t request, std::string_view body,
                                            const Context& context) const {
  std::optional<std::string> reply = ask(is_old, request, body, context);
  if (reply && old_ != nullptr && version_ <= old_->type.version)
    check_other_version(is_old, request, body, context, *reply);
  return reply;
}

bool Reference::can_answer(std::size_t request, std::string_view body) const {
  const auto name = [&] {
    return fmt::format("`can_answer` of `{}`", describe_query(false, request, body));
  };
  return guarded(name, [&] { return first_->condition_of(request, body)(); });
}

// A query whose `since` was raised may have new replies.
void Reference::check_other_version(bool is_old, std::size_t request, std::string_view body,
                                    const Context& context, const std::string& reply) const {
  const RequestType& type = (is_old ? *old_ : subject_).type.requests[request];
  const MachineType& other_type = (is_old ? subject_ : *old_).type;
  const std::optional<std::size_t> same = other_type.find(type.name, true);
  if (!same || other_type.requests[*same].since != type.since ||
      !is_understood(other_type.requests[*same].fit(body)))
    return;
  if (other_type.requests[*same].is_watch && !latest(!is_old).condition_of(*same, body)()) return;
  const std::optional<std::string> other = ask(!is_old, *same, body, context);
  if (!other) return;
  const std::string& old_reply = is_old ? reply : *other;
  const std::string& new_reply = is_old ? *other : reply;
  if (continues(new_reply, old_reply)) return;
  throw Mistake(
      upgrade_check,
      fmt::format("the query `{}` replies {} in version {} of {}, but {} in version {}\n"
                  "Both versions must give a stored state the same meaning. If this reply is meant "
                  "to change, give the query `static constexpr int since = {};`",
                  describe_query(is_old, request, body), describe_reply(type.name, true, old_reply),
                  old_->type.version, subject_.type.name,
                  describe_reply(type.name, true, new_reply), subject_.type.version,
                  subject_.type.version));
}

std::string Reference::difference_from(const std::vector<Step>& steps, const AnyMachine& machine,
                                       bool is_old) const {
  const Subject& version = is_old ? *old_ : subject_;
  if (version.type.is_sliced(steps.back().context.version)) return {};
  const std::shared_ptr<AnyMachine> expected = version.type.create();
  for (const Step& step : steps) run(*expected, version, step);
  return differing_field(slices_of(machine, false).at(0), slices_of(*expected, false).at(0),
                         version.shape);
}

}  // namespace piccolo::replication::detail
