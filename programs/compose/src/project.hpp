#pragma once

// The files of a Compose project as one value: interpolated, extended, included and merged.

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compose_request.hpp"
#include "env_file.hpp"
#include "value.hpp"

namespace piccolo::compose {

class Project {
 public:
  // A file of variables that it has read.
  struct EnvFile {
    sim::SecretSource source;
    Variables variables;
    bool is_of_service = false;
  };

  explicit Project(const programs::ComposeRequest& request);
  Project(const Project&) = delete;
  Project& operator=(const Project&) = delete;

  // Its services are normalised (merge.hpp), and have no `extends`.
  const Value& root() const { return root_; }
  const Value* service(std::string_view name) const;  // or null
  const std::string& name() const { return name_; }
  const std::string& directory() const { return directory_; }
  const Variables& variables() const { return variables_.front(); }
  // "docker compose", and the options with which it finds this project.
  const std::vector<std::string>& docker_command() const { return docker_command_; }

  // The absolute paths of the files that `COMPOSE_FILE` has chosen; empty if it has not.
  const std::vector<std::string>& chosen_files() const { return chosen_files_; }
  const std::vector<std::string>& variable_files() const { return variable_files_; }
  // What a variable such as `COMPOSE_FILE` is set to; empty if it is not.
  std::string setting(std::string_view name) const;
  // Between the names of the project and of a service, in the name of a built image.
  char image_separator() const { return is_on("COMPOSE_COMPATIBILITY") ? '_' : '-'; }
  // Whole lines about the files that `COMPOSE_FILE` has chosen, and the settings without effect.
  std::string note_on_settings() const;

  // From `env_file` and `environment`.
  Variables environment_of(const Value& service);
  Budget& budget() { return budget_; }

  const std::vector<EnvFile>& env_files() const { return env_files_; }
  bool has_used(std::string_view variable, std::string_view value) const;
  const std::string& yaml_text() const { return yaml_text_; }  // of all files

 private:
  struct File {
    std::string path;      // absolute
    std::string named_at;  // a place
  };

  // In project_files.cpp:
  std::vector<File> choose_files(const programs::ComposeRequest& request);
  bool read_settings(const programs::ComposeRequest& request);
  void read_env_files(const std::vector<File>& files);
  std::vector<File> default_env_file(const std::string& directory) const;
  std::vector<File> files_of_setting(std::string_view name, std::string_view separator,
                                     const std::string& directory) const;
  bool names_files(const std::vector<File>& files, std::string_view separator) const;
  bool is_on(std::string_view setting_name) const;

  static std::vector<File> files_in(const Value* paths);
  std::string read(const File& file);
  void add_env_file(const File& file, EnvFormat format, const Lookup& outer, Variables& into,
                    bool is_of_service);
  std::vector<Value> parse(const File& file, const std::string& directory,
                           const Variables& variables);
  Variables with_env_files(Variables outer, const std::vector<File>& files);
  void choose_name(const std::vector<Value>& documents, Variables& variables);
  void prepare(Value& document);
  Value combine(std::vector<Value> documents);
  Value included(const Value& entry);
  void extend(Value& service, Value& services);
  Value base_of(const Value& extends, Value& services);

  bool is_outline_;
  std::string origin_;  // the place of `compose`, for errors in the settings
  std::set<std::string, std::less<>> honoured_{"COMPOSE_COMPATIBILITY", "COMPOSE_PATH_SEPARATOR",
                                               "COMPOSE_PROJECT_NAME"};
  std::vector<std::string> chosen_files_;
  std::vector<std::string> variable_files_;
  Budget budget_;
  std::size_t files_read_ = 0;
  // Values point into these two.
  std::deque<Source> sources_;
  std::deque<Variables> variables_;
  std::map<std::pair<std::string, const Variables*>, Value> extended_files_;
  std::vector<std::string> including_;   // paths
  std::vector<const Value*> extending_;  // services
  std::vector<EnvFile> env_files_;
  std::string yaml_text_;
  std::string directory_;
  std::string name_;
  std::vector<std::string> docker_command_{"docker", "compose"};
  Value root_;
};

std::string directory_of(const std::string& path);
bool is_file(const std::string& path);

}  // namespace piccolo::compose
