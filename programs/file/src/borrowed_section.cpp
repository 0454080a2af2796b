#include "borrowed_section.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "piccolo/config/find_name.hpp"
#include "piccolo/config/printable.hpp"

namespace piccolo::programs {
namespace {

// A mount that two hosts can write is shared, and gets no disk faults. So the borrower has empty
// volumes of its own in place of those that the lender writes.
sim::ProgramSection::Mount borrowed_mount(sim::ProgramSection::Mount mount) {
  using Kind = sim::ProgramSection::Mount::Kind;
  if (mount.kind == Kind::volume && !mount.read_only) mount.source.clear();
  return mount;
}

}  // namespace

sim::ProgramSection borrowed_section(const TomlValue& section, const ComposeServices& services,
                                     std::span<const sim::ProgramSection> lenders,
                                     Problems& problems) {
  sim::ProgramSection program{section.key};
  const TomlValue& name = *section.find("service");
  if (name.type != TomlValue::Type::string) return program;  // the key's row reports it
  if (std::ranges::count(services.names, section.key) > 0) {
    problems.report(name.key_at, fmt::format("`{}` is a service itself; rename this section, or "
                                             "remove `service`",
                                             printable(section.key)));
    return program;
  }
  if (const TomlValue* const on = section.find("on")) {
    problems.report(
        on->key_at,
        "with `on`, it has the image and variables of that node; remove `on` or `service`");
    return program;
  }
  const auto lender = std::ranges::find(lenders, name.text, &sim::ProgramSection::name);
  if (lender == lenders.end()) {
    std::vector<std::string> names = services.names;
    for (const sim::ProgramSection& each : lenders) {
      if (std::ranges::count(names, each.name) == 0) names.push_back(each.name);
    }
    const auto found = find_name(name.text, names);
    problems.report(name.at,
                    fmt::format("`{}` is neither a service nor a section without `service`; {}",
                                printable(name.text),
                                found || names.empty() ? "remove this key" : found.error()));
    return program;
  }
  program.directory = lender->directory;
  program.path = lender->path;
  program.environment = lender->environment;
  program.container = lender->container;
  program.container.command.reset();
  program.container.hostname.clear();
  if (!program.container.image) return program;
  for (const sim::ProgramSection::Mount& each : lender->mounts)
    program.mounts.push_back(borrowed_mount(each));
  return program;
}

}  // namespace piccolo::programs
