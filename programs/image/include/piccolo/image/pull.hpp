#pragma once

// Gets images into the cache with skopeo, podman or docker. Only this uses the network.

#include <string>

namespace piccolo::image {

struct PullRequest {
  std::string reference;
  std::string pin = {};            // the digest that the reference is pinned to, if any
  std::string build_command = {};  // of an image that is built here, and so is in no registry
  bool updates = false;            // get what the tag means now, even if it has a pin
};

struct Pulled {
  std::string pin;     // empty if there is nothing to pin
  std::string report;  // "pulled sha256:…"
};

// Throws ImageError.
Pulled pull(const PullRequest& request);

// The directory of the cache, which need not exist. Empty if the environment names none.
std::string cache_directory();

}  // namespace piccolo::image
