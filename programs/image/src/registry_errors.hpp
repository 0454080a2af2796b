#pragma once

// What an error of skopeo, podman or docker says about an image. These tools have no exit codes for
// that, so their messages decide.

#include <string>

namespace piccolo::image {

enum class RegistryError {
  transient,  // the registry or the network has an outage
  missing,    // the registry has answered that it has no such image
  // Docker Hub and others answer like this both for a private repository and for a missing one.
  missing_or_private,
  other,  // any message that is not recognised
};

// `errors` is all that the tool has written to its standard error.
RegistryError classify_registry_error(std::string errors);

}  // namespace piccolo::image
