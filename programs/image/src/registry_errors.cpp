#include "registry_errors.hpp"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <string_view>

namespace piccolo::image {

// The messages quote the name of the image. Each phrase has a space, so that no name can match it.
RegistryError classify_registry_error(std::string errors) {
  for (char& each : errors)
    each = static_cast<char>(std::tolower(static_cast<unsigned char>(each)));
  const auto has = [&errors](std::initializer_list<std::string_view> phrases) {
    return std::ranges::any_of(phrases,
                               [&errors](std::string_view each) { return errors.contains(each); });
  };
  // This comes first, because the same message can also say that a mirror lacks the image.
  if (has({"status: 5",         "statuscode: 5",       "from registry 5",   "internal server error",
           "bad gateway",       "service unavailable", "gateway time",      "too many requests",
           "toomanyrequests: ", "statuscode: 429",     "i/o timeout",       "timeout exceeded",
           "handshake timeout", "timed out",           "deadline exceeded", "connection refused",
           "connection reset",  "no such host",        "temporary failure", "server misbehaving",
           "is unreachable",    "no route to host",    "unexpected eof",    ": eof"}))
    return RegistryError::transient;
  // The image exists if the tool has got as far as its layers.
  if (has({" blob ", " blob:"})) return RegistryError::other;
  if (has({"manifest unknown", "name unknown", "name not known", ": not found"}) ||
      (has({"reading manifest ", "manifest for "}) && has({"not found", "statuscode: 404"})))
    return RegistryError::missing;
  if (has({"access to the resource is denied", "repository does not exist", ": denied"}))
    return RegistryError::missing_or_private;
  return RegistryError::other;
}

}  // namespace piccolo::image
