#include "results/whole_file.hpp"

#include <fmt/format.h>

#include <system_error>
#include <utility>

#include "piccolo/sim/usage.hpp"
#include "results/console.hpp"
#include "results/lost_output.hpp"
#include "secrets/masking.hpp"

namespace piccolo::sim {

template <class Action>
void WholeFile::attempt(Action action) {
  if (disk_failure_) return;
  try {
    action();
  } catch (const std::system_error& error) {
    if (is_disk_failure(error.code())) {
      disk_failure_ = error.code();
      return file_.reset();
    }
    throw UsageError(fmt::format("{}: cannot write `{}`: {}; use a file in an existing directory",
                                 option_, path_, error.code().message()));
  }
}

WholeFile::WholeFile(std::string option, std::string path)
    : option_(std::move(option)), path_(std::move(path)) {
  if (path_ != "-") attempt([&] { file_.emplace(path_); });
}

void WholeFile::pass_on(std::string_view bytes) {
  attempt([&] { file_ ? file_->write(bytes) : print(bytes); });
}

void WholeFile::write(std::string_view bytes) {
  if (secret_texts().empty()) return pass_on(bytes);
  held_ += bytes;
}

void WholeFile::commit() {
  if (!held_.empty()) pass_on(without_secrets(std::exchange(held_, {})));
  attempt([&] {
    if (file_) file_->commit();
  });
  if (disk_failure_) report_lost_output({option_, path_, disk_failure_});
}

void check_writable(std::string option, std::string path) {
  const WholeFile file(std::move(option), std::move(path));
}

void write_whole_file(std::string option, std::string path, std::string_view text) {
  WholeFile file(std::move(option), std::move(path));
  file.write(text);
  file.commit();
}

}  // namespace piccolo::sim
