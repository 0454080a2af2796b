// A thread of an existing program loses its processor. The simulated kernel chooses random ones
// and applies listed ones, so they are in no random plan; see run/run_preemptions.hpp.

#include "faults/rules.hpp"
#include "faults/subjects.hpp"

namespace piccolo {
namespace {

std::string complaint_about_preemption(const Fault& fault, const FaultScene& /*scene*/) {
  if (!is_id(fault.subjects[0])) return "a preemption needs the name of one node or client";
  if (fault.moment)
    return "a preemption has its own moment; begin the line with a time, such as 0s";
  if (fault.pick == 0 || fault.pick > INT32_MAX)
    return "this is not the id of a thread; the first one is 1000";
  const std::size_t plus = fault.point.rfind("+0x");
  const bool is_in_code = plus != std::string::npos;
  const std::string_view rest = std::string_view(fault.point).substr(is_in_code ? plus + 3 : 0);
  const std::string_view letters =
      is_in_code ? "0123456789abcdef" : "0123456789_abcdefghijklmnopqrstuvwxyz";
  if (rest.empty() || plus == 0 || rest.find_first_not_of(letters) != std::string_view::npos)
    return "`" + fault.point +
           "` is not a system call or a place in a file, such as write or server+0x11a9";
  if (is_in_code && fault.form == PreemptForm::after)
    return "a thread is preempted `before` an instruction";
  return {};
}

}  // namespace

const FaultRules preempt_rules{
    .kind = FaultKind::preempt,
    .needs = "unchanged programs with two threads or processes on one host",
    .forms = {"preempt {process} thread {pick} before {point} #{nth} for {by}",
              "preempt {process} thread {pick} after {point} #{nth} for {by}"},
    .draw = nullptr,
    .inject = nullptr,
    .traced = Traced::process,
    .complain = complaint_about_preemption,
    .usual = Usual::by_name,
    .takes_clients = true};

}  // namespace piccolo
