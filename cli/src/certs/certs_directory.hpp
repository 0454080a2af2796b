#pragma once

// The directory of `piccolo certs`. All functions throw UsageError.

#include <optional>
#include <string>
#include <vector>

#include "piccolo/os/file_descriptor.hpp"
#include "piccolo/tls/detail/certificates.hpp"

namespace piccolo::cli {

// Creates the directory if it is missing, and locks it. Changes nothing else before `save`, so that
// a command that is refused has no effect.
class CertsDirectory {
 public:
  explicit CertsDirectory(std::string path);

  std::string path_of(const std::string& name) const;
  std::optional<tls::detail::PemFile> find(const std::string& name) const;
  // The key that is there, or a new one.
  tls::detail::PemFile key(const std::string& name);
  // Adds or replaces a certificate.
  tls::detail::PemFile put(const std::string& name, std::string certificate);
  // Each file appears completely or not at all.
  void save() const;

 private:
  struct Change {
    tls::detail::PemFile file;
    bool is_key = false;
  };

  std::string path_;
  os::FileDescriptor lock_;
  std::vector<Change> changes_;
};

}  // namespace piccolo::cli
