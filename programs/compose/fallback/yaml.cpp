// Without libfyaml, a Compose file is refused.

#include "yaml.hpp"

namespace piccolo::compose {

std::vector<Value> parse_yaml(std::string_view /*text*/, const Source& source, Budget& /*budget*/) {
  Place{&source}.fail(
      "this build cannot read Compose files; install libfyaml-dev (as Debian names it), and build "
      "Piccolo again");
}

}  // namespace piccolo::compose
