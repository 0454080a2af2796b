// Lookups of a host's name, or of the groups that it belongs to, go wrong: they fail, get no
// answer, or get a late, partial or different one.

#include <array>

#include "faults/rules.hpp"

namespace piccolo {
namespace {

struct NamesForm {
  enum : std::uint8_t { unknown, unanswered, late, moved, no_ipv4, no_ipv6, first_of_groups };
};

// By form.
constexpr std::array name_troubles{
    NameTrouble::What::unknown, NameTrouble::What::unanswered, NameTrouble::What::late,
    NameTrouble::What::moved,   NameTrouble::What::no_ipv4,    NameTrouble::What::no_ipv6,
    NameTrouble::What::unknown, NameTrouble::What::unanswered, NameTrouble::What::late,
    NameTrouble::What::absent,  NameTrouble::What::no_ipv4,    NameTrouble::What::no_ipv6};

// Unchanged programs only get the first four forms, unless they are listed. Few of them can cope
// with the rest, and their seeds are too expensive to spend on those.
void vary_name_trouble(Fault& fault, const FaultScene& scene, Draws& draws) {
  // glibc waits this long for a silent name server before it asks the next one.
  constexpr Duration server_timeout = std::chrono::seconds(5);
  if (scene.runs_programs || fault.form == NamesForm::moved) return;
  if (fault.form == NamesForm::late) {
    if (draws.chance(1, 3)) fault.by += server_timeout;
  } else if (draws.chance(1, 3)) {
    fault.form = draws.chance(3, 4) ? NamesForm::no_ipv4 : NamesForm::no_ipv6;
  }
  if (!scene.has_groups || draws.chance(1, 3)) return;
  if (fault.form != NamesForm::late && draws.chance(1, 3)) fault.form = NamesForm::moved;
  fault.form += NamesForm::first_of_groups;
}

void draw_name_trouble(Fault& fault, const FaultScene& scene, Draws& draws) {
  fault.form = static_cast<std::uint8_t>(draws.below(4));
  if (fault.form == NamesForm::moved && scene.node_hosts() < 2) fault.form = NamesForm::unknown;
  if (fault.form == NamesForm::moved) return draw_two_hosts(fault, scene, draws);
  draw_one_host(fault, scene, draws);
  if (fault.form == NamesForm::late) {
    fault.by =
        draws.between(Duration(std::chrono::milliseconds(10)), Duration(std::chrono::seconds(3)));
  }
  vary_name_trouble(fault, scene, draws);
}

Injected inject_name_trouble(World& world, const Fault& fault) {
  NameTrouble trouble{fault.subjects[0], name_troubles.at(fault.form)};
  trouble.is_of_groups = fault.form >= NamesForm::first_of_groups;
  if (trouble.what == NameTrouble::What::late) trouble.late = fault.by;
  if (trouble.what == NameTrouble::What::moved) trouble.moved_to = fault.subjects[1];
  return {world.inject(trouble)};
}

}  // namespace

const FaultRules names_rules{
    .kind = FaultKind::names,
    .needs = "a program that looks up a host's name",
    .forms = {"name {host} is unknown for {for}", "name {host} is not answered for {for}",
              "name {host} is answered {by} late for {for}",
              "name {host} leads to {host} for {for}", "name {host} has no IPv4 address for {for}",
              "name {host} has no IPv6 address for {for}", "groups of {host} are unknown for {for}",
              "groups of {host} are not answered for {for}",
              "groups of {host} are answered {by} late for {for}",
              "groups of {host} lose this member for {for}",
              "groups of {host} have no IPv4 address for {for}",
              "groups of {host} have no IPv6 address for {for}"},
    .draw = draw_name_trouble,
    .inject = inject_name_trouble,
    .claims = first_subject};

}  // namespace piccolo
