#include "piccolo/image/pull.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <ranges>
#include <sstream>
#include <thread>
#include <utility>

#include "import.hpp"
#include "piccolo/config/printable.hpp"
#include "piccolo/os/child_process.hpp"
#include "piccolo/os/descriptor_io.hpp"
#include "reference.hpp"
#include "refusal.hpp"
#include "registry_errors.hpp"
#include "sha256.hpp"

namespace piccolo::image {
namespace {

// skopeo, podman or docker has failed.
class ToolError : public ImageError {
 public:
  explicit ToolError(const std::string& message, RegistryError kind = RegistryError::other)
      : ImageError(message), kind_(kind) {}
  RegistryError kind() const noexcept { return kind_; }

 private:
  RegistryError kind_;
};

// podman gives this registry to the images that it builds, and usually nothing listens there.
bool is_built_by_podman(const Reference& reference) { return reference.registry == "localhost"; }

bool is_installed(std::string_view program) {
  const char* const path = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return std::ranges::any_of(
      std::views::split(std::string_view(path != nullptr ? path : "/usr/bin:/bin"), ':'),
      [program](const auto each) {
        const std::filesystem::path file = std::filesystem::path(std::string_view(each)) / program;
        return ::access(file.c_str(), X_OK) == 0;
      });
}

// skopeo writes `time="…" level=fatal msg="…"`.
std::string last_message(std::string text) {
  text.erase(text.find_last_not_of("\r\n ") + 1);
  text.erase(0, text.rfind('\n') + 1);
  if (const std::size_t at = text.find(" msg=\""); at != std::string::npos && text.ends_with('"')) {
    text = text.substr(at + std::string_view(" msg=\"").size());
    std::erase_if(text, [](char each) { return each == '"' || each == '\\'; });
  }
  return text.empty() ? "it has failed without a message" : printable(text, 500);
}

class Puller {
 public:
  explicit Puller(const Cache& cache) : cache_(cache), lock_(cache) {}

  // Returns the reference with the digest that it had. It tries again after transient errors.
  Reference from_registry(const Reference& wanted) {
    constexpr int attempts = 3;
    for (int attempt = 1;; ++attempt) {
      try {
        return with_any_tool(wanted);
      } catch (const ToolError& error) {
        if (error.kind() != RegistryError::transient || attempt == attempts ||
            is_built_by_podman(wanted))
          throw;
      }
      std::this_thread::sleep_for(std::chrono::seconds(attempt));
    }
  }

  // True if the registry has resolved the tag, so that no later error means that it lacks the
  // image.
  bool has_found_tag() const noexcept { return has_found_tag_; }

  // Returns the engine that had it.
  std::optional<std::string> from_local_store(const std::string& name, const Reference& wanted) {
    for (const char* const engine : {"docker", "podman"}) {
      if (!is_installed(engine)) continue;
      try {
        cache_.add_key(wanted.text(), import_saved(engine, name));
        return engine;
      } catch (const ToolError& error) {
        store_errors_ += fmt::format(" ({})", error.what());
      }
    }
    return std::nullopt;
  }

  const std::string& store_errors() const noexcept { return store_errors_; }

 private:
  Reference with_any_tool(const Reference& wanted) {
    if (is_installed("skopeo")) return with_skopeo(wanted);
    for (const char* const engine : {"podman", "docker"}) {
      if (is_installed(engine)) return with_engine(engine, wanted);
    }
    throw ImageError(
        "cannot be pulled without skopeo, podman or docker; install one, as in `apt-get install "
        "skopeo`");
  }

  std::string work_file(std::string_view name) const {
    return os::path_in(lock_.work_directory(), name);
  }

  std::string output_of(const std::vector<std::string>& words) const {
    const std::string log = work_file("errors");
    const os::FileDescriptor errors(
        ::open(log.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    if (!errors.valid()) os::throw_errno(log);
    os::CommandResult result = os::run({.arguments = words, .errors = errors.get()});
    if (result.status == 0) return std::move(result.output);
    const std::string text = Blob::of_file(log).text();
    throw ToolError(fmt::format("{}: {}", words.front(), last_message(text)),
                    classify_registry_error(text));
  }

  std::string import_files(const ImageFiles& files) const {
    const Manifest manifest = read_manifest(files, "");
    import_manifest(manifest, cache_, lock_);
    return manifest.id;
  }

  std::string import_saved(const std::string& engine, const std::string& name) const {
    const std::string archive = work_file(engine + ".tar");
    output_of({engine, "save", "--output", archive, name});
    return import_files(files_in_archive(Blob::of_file(archive), lock_.work_directory()));
  }

  // The pin is the digest of the index, as Docker shows it. `dir:` converts nothing, whereas `oci:`
  // would drop what only Docker's configuration has. Like Docker, it allows HTTP on loopback.
  Reference with_skopeo(Reference wanted) {
    const auto skopeo = [&wanted](std::vector<std::string> words, const char* tls_flag) {
      if (wanted.is_on_loopback()) words.insert(words.begin() + 1, tls_flag);
      words.insert(words.begin(), {"skopeo", "--override-os=linux", "--override-arch=amd64"});
      return words;
    };
    if (wanted.digest.empty()) {
      wanted.digest = sha256_of(output_of(
          skopeo({"inspect", "--raw", "docker://" + wanted.text()}, "--tls-verify=false")));
      has_found_tag_ = true;
    }
    if (cache_.find(wanted.text())) return wanted;
    const std::string directory = work_file("image");
    output_of(skopeo({"copy", "--quiet", "docker://" + wanted.text(), "dir:" + directory},
                     "--src-tls-verify=false"));
    cache_.add_key(wanted.text(), import_files(files_in_directory(directory)));
    return wanted;
  }

  Reference with_engine(const std::string& engine, Reference wanted) const {
    const std::string name = wanted.text();
    output_of({engine, "pull", "--quiet", "--platform=linux/amd64", name});
    std::istringstream digests(output_of(
        {engine, "image", "inspect", "--format={{range .RepoDigests}}{{println .}}{{end}}", name}));
    for (std::string line; wanted.digest.empty() && digests >> line;) {
      const std::optional<Reference> each = Reference::parse(line);
      if (each && each->registry == wanted.registry && each->repository == wanted.repository)
        wanted.digest = each->digest;
    }
    if (wanted.digest.empty()) throw ToolError(engine + " knows no digest for it");
    if (!cache_.find(wanted.text())) cache_.add_key(wanted.text(), import_saved(engine, name));
    return wanted;
  }

  const Cache& cache_;
  const Cache::Lock lock_;
  std::string store_errors_;
  bool has_found_tag_ = false;
};

Pulled pull_built(const PullRequest& request, const Cache& cache) {
  Puller puller(cache);
  if (const auto engine =
          puller.from_local_store(request.reference, pinned_reference(request.reference, "")))
    return {"", "taken from " + *engine};
  throw ImageError(fmt::format(
      "is not in the store of docker or podman{}, and Piccolo builds no images; run `{}`, and pull "
      "again",
      puller.store_errors(), one_line(request.build_command)));
}

// Whether the error shows that the registry lacks the image. A pin shows that it has had the
// image, so a refusal then means that the login has expired.
bool is_missing(const ToolError& error, const Reference& wanted, bool has_pin) {
  if (error.kind() == RegistryError::missing) return true;
  return !has_pin &&
         (error.kind() == RegistryError::missing_or_private || is_built_by_podman(wanted));
}

Pulled pull_published(const PullRequest& request, const Cache& cache) {
  const Reference typed = pinned_reference(request.reference, "");
  const Reference wanted = pinned_reference(request.reference, request.updates ? "" : request.pin);
  const auto pulled = [&](const Reference& found, std::string_view how) {
    if (const auto id = cache.id_for(found.text())) cache.add_key(typed.text(), *id);
    return Pulled{typed.digest.empty() ? found.digest : "",
                  fmt::format("{} {}", how, found.digest)};
  };
  if (!wanted.digest.empty() && cache.find(wanted.text())) return pulled(wanted, "already has");
  Puller puller(cache);
  try {
    return pulled(puller.from_registry(wanted), "pulled");
  } catch (const ToolError& error) {
    const bool lacks_image =
        !puller.has_found_tag() && is_missing(error, wanted, !request.pin.empty());
    const std::string name = wanted.digest.empty() ? request.reference : wanted.text();
    if (const auto engine = lacks_image ? puller.from_local_store(name, wanted) : std::nullopt) {
      if (!wanted.digest.empty()) return pulled(wanted, "taken from " + *engine + ":");
      return {"", fmt::format("taken from {} and not pinned, after this error of {}", *engine,
                              error.what())};
    }
    const std::string_view why = error.what();
    std::string_view fix = "check its name, the network, and your login (`skopeo login`)";
    if (lacks_image && wanted != typed)
      fix = "the registry no longer has the pinned digest, so add --update";
    if (!lacks_image && error.kind() == RegistryError::transient)
      fix =
          "check the network, and try again later; to use an image that only docker or podman has, "
          "name a file from `docker save` instead";
    if (why.contains("amd64")) fix = "choose an image that exists for linux/amd64";
    throw ImageError(fmt::format("cannot be pulled: {}; {}", why, fix));
  }
}

}  // namespace

Pulled pull(const PullRequest& request) {
  try {
    const Cache cache;
    return request.build_command.empty() ? pull_published(request, cache)
                                         : pull_built(request, cache);
  } catch (const std::system_error& error) {
    throw import_error(error);
  }
}

}  // namespace piccolo::image
