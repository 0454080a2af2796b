#pragma once

// Gets images into the cache with skopeo, podman or docker. Only this uses the network.

#include <string>

namespace piccolo::image {

struct PullRequest {
  std::string reference;
  std::string pin = {};            // the digest to get; empty: what the tag means now
  std::string build_command = {};  // of an image that is built here, and so is in no registry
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
