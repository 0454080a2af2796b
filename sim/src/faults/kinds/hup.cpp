// An established stream is closed by a RST or FIN that no program sent. `pick` chooses it among the
// streams that exist at that moment: between two hosts (or within one), or in the whole world.
// Inside a message, it is the stream of the next one, and `pick` chooses the byte. For "that
// stream", the schedule sets `pick` to the connection of the step at which the fault begins.

#include "faults/rules.hpp"
#include "faults/steps.hpp"
#include "piccolo/net_sim/detail/fault_effects.hpp"
#include "piccolo/net_sim/detail/message_cut.hpp"

namespace piccolo {
namespace {

void draw_hup(Fault& fault, const FaultScene& scene, Draws& draws) {
  const bool resets = draws.chance(1, 2);
  if (scene.hosts.size() < 2 || draws.chance(1, 2)) {
    fault.form = resets ? HupForm::reset_any : HupForm::end_any;
    fault.pick = draws.next();
    return;
  }
  fault.form = resets ? HupForm::reset_inside : HupForm::end_inside;
  fault.pick = draws.below(1'000'000);
  draw_ends(fault, scene, draws);
}

HangUp hang_up_of(const Fault& fault) {
  return has_value(fault, "(RST)") ? HangUp::reset : HangUp::end_of_stream;
}

Injected inject_hup(World& world, const Fault& fault) {
  const HangUp how = hang_up_of(fault);
  const auto& ends = fault.subjects;
  if (hits_stream_of_step(fault)) {
    detail::FaultEffects::hang_up_connection(world, Hup{ends[0], ends[1], how, fault.pick});
    return {};
  }
  if (fault.form >= HupForm::reset_before)
    return {world.inject(Hup::InsideMessage{ends[0], ends[1], how, detail::cut_before_message})};
  if (fault.form >= HupForm::reset_inside)
    return {world.inject(Hup::InsideMessage{ends[0], ends[1], how, fault.pick})};
  if (ends.empty()) {
    world.inject(HupAny{how, fault.pick});
  } else {
    world.inject(Hup{ends[0], ends[1], how, fault.pick});
  }
  return {};
}

std::string complain_about_hup(const Fault& fault, const FaultScene& /*scene*/) {
  const bool has_step = fault.moment && !fault.moment->is_probe &&
                        (fault.moment->name == steps::call || fault.moment->name == steps::reply);
  if (has_step || !hits_stream_of_step(fault)) return {};
  return "`that stream` is the stream of a call or a reply; add one, as in `at its 3rd call`";
}

}  // namespace

std::string remark_on_hang_up(const Fault& fault, const World& world) {
  using detail::FaultEffects;
  const HangUp how = hang_up_of(fault);
  const auto& ends = fault.subjects;
  if (hits_stream_of_step(fault))
    return FaultEffects::remark_on_connection(world, Hup{ends[0], ends[1], how, fault.pick});
  if (fault.form >= HupForm::reset_inside) return {};
  return ends.empty() ? FaultEffects::remark_on(world, HupAny{how, fault.pick})
                      : FaultEffects::remark_on(world, Hup{ends[0], ends[1], how, fault.pick});
}

const FaultRules hup_rules{
    .kind = FaultKind::hup,
    .needs = "an open stream, and a program that uses it afterwards",
    .forms = {"hang up (RST) on a stream {end} <-> {end} #{pick}",
              "hang up (FIN) on a stream {end} <-> {end} #{pick}",
              "hang up (RST) on any stream #{pick}", "hang up (FIN) on any stream #{pick}",
              "hang up (RST) inside a message {end} -> {end} within {for} #{pick}",
              "hang up (FIN) inside a message {end} -> {end} within {for} #{pick}",
              "hang up (RST) before a message {end} -> {end} within {for}",
              "hang up (FIN) before a message {end} -> {end} within {for}",
              "hang up (RST) on that stream {end} <-> {end}",
              "hang up (FIN) on that stream {end} <-> {end}"},
    .draw = draw_hup,
    .inject = inject_hup,
    .traced = Traced::connection,
    .complain = complain_about_hup,
    .lasts_long = true};

}  // namespace piccolo
