#include "project_texts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <set>
#include <string_view>
#include <utility>

#include "project_paths.hpp"
#include "secret_files.hpp"
#include "secret_keys.hpp"
#include "secrets/masking.hpp"
#include "secrets/secret_texts.hpp"

namespace piccolo::bundle {
namespace {

std::vector<std::string_view> words_of_script(std::string_view text) {
  return sim::fields_between(text, " \t\r\n;&|<>()[]=,`'\"");
}

std::string commands_of_section(const sim::ProgramSection& section) {
  const std::vector<std::string> none;
  std::string actions;
  for (const sim::ShellCommand& each : section.actions) actions += each.text + '\n';
  return actions + fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n", section.run.text, section.init.text,
                               section.ready.text, section.upgrade.text,
                               fmt::join(section.container.entrypoint.value_or(none), " "),
                               fmt::join(section.container.command.value_or(none), " "));
}

// Empty unless it is in the project.
std::string path_in_project(const std::filesystem::path& path, const ProjectFiles& files) {
  std::error_code error;
  const std::filesystem::path whole = std::filesystem::absolute(path, error);
  const std::string real =
      files.bundle != nullptr ? whole.lexically_normal() : weakly_canonical(whole, error);
  return !error && files.project.contains(real) ? real : "";
}

// What a word of this program can mean.
std::vector<std::filesystem::path> meanings_of_word(std::string_view word,
                                                    const sim::ProgramSection& section) {
  std::vector<std::filesystem::path> paths{std::filesystem::path(section.directory) / word};
  for (const sim::ProgramSection::Mount& each : section.mounts) {
    if (each.kind != sim::ProgramSection::Mount::Kind::bind) continue;
    paths.push_back(
        os::is_within(word, each.target)
            ? std::filesystem::path(each.source + std::string(word.substr(each.target.size())))
            : std::filesystem::path(each.source) / word);
  }
  return paths;
}

class NamedScripts {
 public:
  NamedScripts(const ProjectFiles& files, std::vector<std::string> directories)
      : files_(files), directories_(std::move(directories)) {}

  void add(const sim::ProgramSection& section) {
    constexpr std::size_t tried_max = 2000;  // bounds the time that a command needs to start
    std::vector<Script> unread{{commands_of_section(section), {}}};
    // A secret of a Compose file can be in a command.
    text_ += sim::without_secrets(unread.front().text);
    for (std::size_t next = 0; next < unread.size(); ++next) {
      const Script script = std::move(unread[next]);
      for (const std::string_view word : words_of_script(script.text)) {
        if (next > 0 && !word.contains('.') && !word.contains('/')) continue;
        if (next > 0 && tried_.size() >= tried_max) return;
        std::vector<std::filesystem::path> paths = meanings_of_word(word, section);
        for (const std::string& each : directories_)
          paths.push_back(std::filesystem::path(each) / word);
        if (next > 0) paths.push_back(script.directory / word);
        for (const std::filesystem::path& each : paths) add_file(each, unread);
      }
    }
  }

  std::string take() { return std::move(text_); }

 private:
  struct Script {
    std::string text;
    std::filesystem::path directory;
  };

  void add_file(const std::filesystem::path& named, std::vector<Script>& unread) {
    if (!tried_.insert(named).second) return;
    const std::string path = path_in_project(named, files_);
    if (path.empty() || !seen_.insert(path).second || holds_secrets(path) || holds_secrets(named))
      return;
    std::optional<std::string> text = files_.read(path);
    if (!text || text->contains('\0')) return;
    text_ += *text + "\n";
    unread.push_back({std::move(*text), std::filesystem::path(path).parent_path()});
  }

  const ProjectFiles& files_;
  std::vector<std::string> directories_;
  std::set<std::string> tried_;
  std::set<std::string> seen_;  // real paths
  std::string text_;
};

// A repro file does not say where its programs came from, so the standard names count too.
std::string written_descriptions(const ProjectFiles& files) {
  std::set<std::string> paths{files.programs_file,
                              os::path_in(files.project.directory, "piccolo.toml")};
  for (const std::string_view name : programs::standard_compose_files)
    paths.insert(os::path_in(files.project.directory, name));
  std::string text;
  for (const std::string& path : paths) {
    const std::string each = files.read(path).value_or("");
    // A repro file of an earlier release has the values of secrets.
    if (!each.contains("\n[repro]")) text += each + "\n";
  }
  return text;
}

}  // namespace

std::string ProjectFiles::real_file(const std::string& path) const {
  if (bundle == nullptr) return path;
  const auto& contents = bundle->bundle().files.contents;
  const auto found = contents.find(path);
  return bundle->overlaid(path).value_or(found != contents.end() ? found->second.file : "");
}

std::optional<std::string> ProjectFiles::read(const std::string& path) const {
  const std::string real = real_file(path);
  return real.empty() ? std::nullopt : programs::read_secret_file(real);
}

std::vector<std::string> named_directories(sim::Programs programs, const ProjectFiles& files) {
  std::set<std::string> found;
  for (const sim::ProgramSection* const section : programs.sections()) {
    const std::string commands = commands_of_section(*section);
    for (const std::string_view word : words_of_script(commands)) {
      for (const std::filesystem::path& each : meanings_of_word(word, *section)) {
        const std::string path = path_in_project(each, files);
        std::error_code ignored;
        const bool is_directory = files.bundle != nullptr
                                      ? files.bundle->bundle().files.entries.contains(path) &&
                                            files.real_file(path).empty()
                                      : std::filesystem::is_directory(path, ignored);
        if (is_directory) found.insert(path);
      }
    }
  }
  return {found.begin(), found.end()};
}

sim::PublicTexts public_texts_of(sim::Programs programs, const ProjectFiles& files) {
  NamedScripts scripts(files, named_directories(programs, files));
  for (const sim::ProgramSection* const each : programs.sections()) scripts.add(*each);
  sim::PublicTexts shown{written_descriptions(files), programs::public_names_of(programs),
                         files.project.directory, scripts.take()};
  if (files.bundle == nullptr) return shown;
  for (const auto& [path, entry] : files.bundle->bundle().files.entries) {
    if (entry && files.project.contains(path))
      shown.files += fmt::format("{}\n./{}\n", path, files.project.name_of(path));
  }
  return shown;
}

}  // namespace piccolo::bundle
