#pragma once

// Does to a member of a `Lab` what the command `restore` does.

#include <memory>
#include <span>
#include <string>
#include <utility>

#include "lab.hpp"
#include "member/restore.hpp"

namespace piccolo::tally {

template <class M>
Task<Result<void>> restore_here(Env& env, std::string address, std::string backup,
                                replication::detail::NumberingOptions numbering,
                                std::string* complaint) {
  using namespace replication::detail;
  const Result<void> created = co_await env.storage.create_folder("snapshots");
  if (!created) co_return created;
  Result<File> file =
      co_await env.storage.open(store::ServerFiles::backup_path, OpenMode::create_new);
  if (!file) co_return failure(file.error());
  const Result<void> written = co_await file->write_at(0, std::as_bytes(std::span(backup)));
  if (!written) co_return written;
  State state(std::make_shared<const MachineType>(MachineOf<M>::type()));
  std::uint64_t last_index = 0;
  Task<std::string> restoring =
      restore_backup(env, "Tally", address, numbering, &state, &last_index);
  *complaint = co_await std::move(restoring);
  co_return Result<void>();
}

// Leaves n1 stopped. Returns why the backup is refused, or an empty string.
template <class M = Bench>
std::string try_restore(Lab& lab, const std::string& backup,
                        replication::detail::NumberingOptions numbering = {}) {
  std::string complaint;
  lab.wipe(0);
  Lab::Node& first = lab.nodes[0];
  first.options.members = {first.options.address};
  first.run = [&](Env& env, Lab::Node& node) {
    return restore_here<M>(env, node.options.address.to_string(), backup, numbering, &complaint);
  };
  lab.world.start(0);
  lab.pass(1s);
  REQUIRE(!lab.world.running(0));
  REQUIRE(words(first.outcome) == "done");
  return complaint;
}

// Leaves n1 stopped, as the only member of a new group.
template <class M = Bench>
void restore(Lab& lab, const std::string& backup, bool keeps_numbering = false) {
  CHECK(try_restore<M>(lab, backup, {.keeps_numbering = keeps_numbering}) == "");
}

}  // namespace piccolo::tally
