#pragma once

// The rules of each kind of fault: its lines of text, its random choice, and the fault of the world
// that it injects. Each kind has its own file.

#include <array>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "piccolo/core/random.hpp"
#include "piccolo/net_sim/link_model.hpp"
#include "piccolo/net_sim/world.hpp"
#include "piccolo/sim/fault.hpp"

namespace piccolo {

// The handles of an injected fault: none if it is over at once, two if it affects both directions
// of a link.
struct Injected {
  InjectedFault one;
  InjectedFault other = InjectedFault();
};

// The subject of a kind's faults in the trace.
enum class Traced : std::uint8_t { host, process, link, connection };

// The lines of a kind, with placeholders for their values. {host}, {end}, {process} and {hosts} are
// the subjects, in their order: a {host} runs nodes; an {end}, as of a link, and {hosts}, can also
// belong to clients. {for} is `lasting`. {by} and {step}, which can be negative, are `by`.
// {percent}, {ppm}, {rate}, {port}, {nth} and {jitter} are `amount`. {pick} is `pick`, and {undo}
// the numbers of its bits that are set. {selector} is `packets`, and `pick` if that chooses the
// port. {point} is `point`.
class FaultForms {
 public:
  constexpr FaultForms(std::initializer_list<std::string_view> forms) {
    for (const std::string_view form : forms) forms_[size_++] = form;
  }
  constexpr std::size_t size() const noexcept { return size_; }
  constexpr std::string_view operator[](std::size_t index) const noexcept { return forms_[index]; }
  constexpr const std::string_view* begin() const noexcept { return forms_.data(); }
  constexpr const std::string_view* end() const noexcept { return forms_.data() + size_; }

 private:
  std::array<std::string_view, 12> forms_{};
  std::size_t size_ = 0;
};

// When `all` includes a kind.
enum class Usual : std::uint8_t {
  always,
  with_storage,  // in worlds whose nodes keep files
  by_name,       // never: most correct programs fail, too
};

struct FaultRules {
  FaultKind kind;
  // What a world must contain for the kind to have an effect; part of the message that it had none.
  std::string_view needs;
  FaultForms forms;
  // Chooses everything except `at` and `lasting`, which are already set. Null for `upgrade` and
  // `preempt`.
  void (*draw)(Fault& fault, const FaultScene& scene, Draws& draws);
  // Null for the same two and `action`: a preemption needs the simulated kernel, and the others the
  // `Cast`.
  Injected (*inject)(World& world, const Fault& fault);
  Traced traced = Traced::host;
  // Two faults of the kind must not be active at the same time if this returns the same value for
  // both. Null: they can always overlap.
  std::uint32_t (*claims)(const Fault& fault, const FaultScene& scene) = nullptr;
  // An additional check of the kind; see `complaint_about`. Can be null.
  std::string (*complain)(const Fault& fault, const FaultScene& scene) = nullptr;
  std::uint32_t hosts_min = 1;
  Usual usual = Usual::always;
  bool takes_clients = false;  // its {process} can be a client
  bool takes_files = false;    // it can be limited to `Fault::files`
  bool leaves_damage = false;  // its host counts as faulty for the rest of the run
  // Replaces what only the running world can tell, just before the fault begins. Can be null.
  void (*settle)(Fault& fault, const World& world) = nullptr;
  bool lasts_long = false;  // because a short random fault would rarely have an effect
  // Multiplies its default rate if the kinds are named: it stands for several different faults.
  std::uint32_t weight = 1;
  bool is_usual_for_programs = false;  // see `FaultSet::implies_for_programs`
  bool spares_some_hosts = false;      // `complain` rejects them, also for random faults
};

// Defined in kinds/KIND.cpp: `extern const FaultRules loss_rules`.
#define PICCOLO_DECLARE_RULES(kind, name) extern const FaultRules kind##_rules;
PICCOLO_FAULT_KINDS(PICCOLO_DECLARE_RULES)
#undef PICCOLO_DECLARE_RULES

const FaultRules& rules_of(FaultKind kind) noexcept;

// These come on top of the kinds that a scenario names, unless their `max` is 0.
constexpr bool is_always_enabled(FaultKind kind) noexcept {
  return kind == FaultKind::upgrade || kind == FaultKind::preempt || kind == FaultKind::action;
}

inline std::string_view form_of(const Fault& fault) noexcept {
  return rules_of(fault.kind).forms[fault.form];
}
// Whether the fault's line has this placeholder, such as "{for}".
inline bool has_value(const Fault& fault, std::string_view placeholder) noexcept {
  return form_of(fault).find(placeholder) != std::string_view::npos;
}

inline bool is_of_all_links(const Fault& fault) noexcept { return has_value(fault, "all links"); }

// Why faults of the kind cannot be limited to some files; empty if they can.
std::string complaint_about_files(FaultKind kind);

// ---- forms that code refers to, in the order of the lines ----

struct DiskErrorForm {
  enum : std::uint8_t { writes, syncs };
};
struct FilterForm {  // each one-way form is followed by that for both ways
  enum : std::uint8_t {
    drop = 0,
    refuse = 2,
    reset = 4,
    reset_both_ends = 6,
    reset_now = 8,
    reset_both_ends_now
  };
};
struct FullDiskForm {
  enum : std::uint8_t { no_pages, some_pages };
};
struct HupForm {
  enum : std::uint8_t {
    reset_between,
    end_between,
    reset_any,
    end_any,
    reset_inside,
    end_inside,
    reset_before,
    end_before,
    reset_that,
    end_that
  };
};
// Whether it hangs up the stream of the step at which it begins.
inline bool hits_stream_of_step(const Fault& fault) noexcept {
  return fault.kind == FaultKind::hup && fault.form >= HupForm::reset_that;
}
struct LinkForm {  // of all kinds that affect one link
  enum : std::uint8_t { one_way, both_ways, all };
};
struct DelayForm {
  enum : std::uint8_t { all_with_jitter = LinkForm::all + 1, all_with_rare_jitter };
};
struct MoveForm {
  enum : std::uint8_t { abrupt, orderly, abrupt_by_name };
};
struct PartitionForm {
  enum : std::uint8_t { cut, pair, isolate, split, ring };
};
struct PauseForm {
  enum : std::uint8_t { of_process, of_thread };
};
struct PowerLossForm {
  enum : std::uint8_t {
    undoing_any,
    undoing_some,
    undoing_nothing,
    tearing_any,
    tearing_some,
    undoing_all,
    undoing_pages,
    undoing_contents
  };
  static bool tears(std::uint8_t form) noexcept {
    return form == tearing_any || form == tearing_some;
  }
};
struct PreemptForm {
  enum : std::uint8_t { before, after };
};
struct RefuseForm {
  enum : std::uint8_t { all, one };
};
struct SlowDiskForm {
  enum : std::uint8_t { slow, stalled };
};

inline bool is_orderly_move(const Fault& fault) noexcept {
  return fault.kind == FaultKind::new_address && fault.form == MoveForm::orderly;
}

// The `WatchedFault::remark` of a hang-up that is about to begin.
std::string remark_on_hang_up(const Fault& fault, const World& world);

// ---- random choices that several kinds share ----

inline std::uint32_t draw_host(const FaultScene& scene, Draws& draws) {
  return static_cast<std::uint32_t>(draws.below(scene.node_hosts()));
}
// A host that runs nodes as the only subject.
void draw_one_host(Fault& fault, const FaultScene& scene, Draws& draws);
// The same, and mostly one whose files are in use.
void draw_one_disk(Fault& fault, const FaultScene& scene, Draws& draws);
// How many pages a nearly full disk has left.
std::uint64_t draw_free_pages(Draws& draws);
// A process as the only subject.
void draw_one_process(Fault& fault, const FaultScene& scene, Draws& draws);
// From 1 to `most` hosts, including those of clients, in the order of their ids.
std::vector<std::uint32_t> draw_hosts(const FaultScene& scene, std::size_t most, Draws& draws);
// Two different hosts that run nodes.
void draw_two_hosts(Fault& fault, const FaultScene& scene, Draws& draws);
// Two different hosts, at least one of which runs nodes. Mostly a link that is in use, and then
// the caller is the first.
std::pair<HostId, HostId> draw_used_link(const FaultScene& scene, Draws& draws);
// The ends of such a link, in any order.
void draw_ends(Fault& fault, const FaultScene& scene, Draws& draws);
// A `LinkForm` and its ends.
void draw_link(Fault& fault, const FaultScene& scene, Draws& draws);
// The same, with 1% to `most`% as the amount, in ppm.
void draw_link_share(Fault& fault, const FaultScene& scene, std::uint64_t most, Draws& draws);

// ---- injections that several kinds share ----

// For faults of the world that consist of one host or process: `inject_on_subject<Crash>`.
template <class What>
Injected inject_on_subject(World& world, const Fault& fault) {
  return {world.inject(What{fault.subjects[0]})};
}
// Injects `make(from, to)` in each direction that the line names.
template <class Make>
Injected inject_on_link(World& world, const Fault& fault, Make make) {
  const HostId from = fault.subjects[0];
  const HostId to = fault.subjects[1];
  Injected injected{world.inject(make(from, to))};
  if (fault.form == LinkForm::both_ways) injected.other = world.inject(make(to, from));
  return injected;
}

inline Injected inject_on_all_links(World& world, const Fault& fault, const LinkFault& effect) {
  return {world.inject(detail::AllLinks{fault.kind, effect.delay, effect.jitter, effect.rare_jitter,
                                        effect.loss_ppm, effect.duplicate_ppm, effect.reorder_ppm,
                                        effect.reorder_by})};
}

template <class What>
Injected inject_on_files(World& world, const Fault& fault) {
  return {world.inject(What{fault.subjects[0], fault.files})};
}

inline std::uint32_t ppm_of(const Fault& fault) noexcept {
  return static_cast<std::uint32_t>(fault.amount);
}
inline std::uint32_t first_subject(const Fault& fault, const FaultScene&) noexcept {
  return fault.subjects.front();
}

}  // namespace piccolo
