// A host is replaced like a container, and keeps only its volumes.

#include <algorithm>

#include "faults/rules.hpp"
#include "faults/subjects.hpp"

namespace piccolo {
namespace {

void draw_recreate(Fault& fault, const FaultScene& scene, Draws& draws) {
  if (scene.recreatable.empty()) return draw_one_host(fault, scene, draws);
  fault.subjects = {scene.recreatable[draws.below(scene.recreatable.size())]};
}

std::string complaint_about_recreate(const Fault& fault, const FaultScene& scene) {
  const std::uint32_t host = fault.subjects[0];
  const bool is_possible =
      is_id(host) ? std::ranges::count(scene.recreatable, host) > 0 : !scene.recreatable.empty();
  if (is_possible) return {};
  return "`" + std::string(subject_name(host, fault, scene)) +
         "` cannot be recreated; give it an `image` or `stateless = true`, or call "
         "`World::allow_recreation`";
}

}  // namespace

const FaultRules recreate_rules{
    .kind = FaultKind::recreate,
    .needs = "a node with an `image` or `stateless = true` that writes files outside its volumes",
    .forms = {"recreate {host}, back in {for}"},
    .draw = draw_recreate,
    .inject = inject_on_subject<NewDisk::Recreate>,
    .claims = first_subject,
    .complain = complaint_about_recreate,
    .usual = Usual::by_name,
    .is_usual_for_programs = true,
    .spares_some_hosts = true};

}  // namespace piccolo
