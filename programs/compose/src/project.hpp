#pragma once

// The files of a Compose project as one value: interpolated, extended, included and merged.

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "compose_request.hpp"
#include "value.hpp"

namespace piccolo::compose {

class Project {
 public:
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

  // From `env_file` and `environment`.
  Variables environment_of(const Value& service);
  Budget& budget() { return budget_; }

 private:
  struct File {
    std::string path;      // absolute
    std::string named_at;  // a place
  };

  static std::vector<File> files_in(const Value* paths);
  std::string read(const File& file);
  std::vector<Value> parse(const File& file, const std::string& directory,
                           const Variables& variables);
  Variables& add_variables(Variables outer, std::vector<File> env_files,
                           const std::string& directory);
  void choose_name(const std::vector<Value>& documents, Variables& variables);
  void prepare(Value& document);
  Value combine(std::vector<Value> documents);
  Value included(const Value& entry);
  void extend(Value& service, Value& services);
  Value base_of(const Value& extends, Value& services);

  Budget budget_;
  std::size_t files_read_ = 0;
  // Values point into these two.
  std::deque<Source> sources_;
  std::deque<Variables> variables_;
  std::map<std::pair<std::string, const Variables*>, Value> extended_files_;
  std::vector<std::string> including_;   // paths
  std::vector<const Value*> extending_;  // services
  std::string directory_;
  std::string name_;
  std::vector<std::string> docker_command_{"docker", "compose"};
  Value root_;
};

}  // namespace piccolo::compose
