#pragma once

// The secrets of this command. A value is secret because of where it came from, so whoever reads it
// adds it here, before the first run. docs/reference/secrets.md has the rules.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace piccolo::sim {

// Where a replay finds the value again. Paths are absolute.
struct SecretSource {
  std::string variable = {};  // empty: the value is the content of `file`
  std::string file = {};      // empty: it is a variable of the caller
  // The files of variables that the values in `file` can use.
  std::vector<std::string> context = {};
  bool is_raw = false;  // `file` has no quotes or variables
};

struct Secret {
  std::string name;
  std::string value;
  SecretSource source = {};
  // Its source holds only secrets, unlike `.env`, which also has settings.
  bool is_declared = false;
  // If there are any, only these parts of the value are secret.
  std::vector<std::string> credentials = {};
  // The bundle of this command contains it, so a bundle that is made from that one does too.
  bool is_in_bundle = false;
};

// What outputs show anyway.
struct PublicTexts {
  std::string files = {};      // piccolo.toml and the Compose files, as the user wrote them
  std::string names = {};      // of hosts, images and directories, each on a line
  std::string directory = {};  // of the project
  std::string scripts = {};    // commands and their scripts, which can have a copy of a secret
};

// A text that no output may have.
struct SecretText {
  enum class Kind : std::uint8_t {
    value,
    part,      // a line of the value, or its encoding
    argument,  // a word of the value, which only counts in a command that was split into words
    logged,    // the words of the value, which only count in the name of a `log:` step
  };

  std::string text;
  std::size_t secret = 0;  // the index in `known_secrets`
  Kind kind = Kind::value;
  bool needs_own_word = false;  // within a longer word, it would be a coincidence
};

// These two do nothing with PICCOLO_SHOW_SECRETS=1. A name is changed if it is taken. An earlier
// secret ceases to be one if `shown` publishes it.
void add_secrets(std::vector<Secret> secrets, PublicTexts shown);
void add_secret_file(const std::string& path);
// Scripts compare the names of checks, so no setting is replaced in one: those that it contains
// cease to be secrets, also if they are added later. Passwords and tokens stay secret.
void publish_check_name(const std::string& name);

bool shows_secrets();
// The real paths of such files, and those below such directories.
bool is_secret_file(const std::string& path);
std::span<const Secret> known_secrets();
// The longest first.
std::span<const SecretText> secret_texts();
std::span<const SecretText* const> secret_texts_with_start(char first);

}  // namespace piccolo::sim
