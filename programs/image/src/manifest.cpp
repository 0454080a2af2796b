#include "manifest.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "reference.hpp"
#include "refusal.hpp"
#include "sha256.hpp"

namespace piccolo::image {
namespace {

using Json = nlohmann::json;

constexpr std::string_view own_platform = "linux/amd64";

// A file that a manifest names.
struct Descriptor {
  std::string name;
  std::string digest = {};  // empty if unknown
  std::optional<std::uint64_t> size = {};
};

// Copying and printing JSON is recursive.
bool is_nested_too_deeply(std::string_view text) noexcept {
  constexpr int depth_max = 64;
  int depth = 0;
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size() && depth <= depth_max; ++at) {
    if (text[at] == '"') is_quoted = !is_quoted;
    if (!is_quoted && (text[at] == '[' || text[at] == '{')) ++depth;
    if (!is_quoted && (text[at] == ']' || text[at] == '}')) --depth;
    if (text[at] == '\\') ++at;
  }
  return depth > depth_max;
}

// Null if it is missing, or if `object` is not one.
const Json& field(const Json& object, const char* key) {
  static const Json null;
  const auto found = object.find(key);
  return found == object.end() ? null : *found;
}

std::string text_field(const Json& object, const char* key) {
  const Json& value = field(object, key);
  return value.is_string() ? value.get<std::string>() : "";
}

// Docker writes null for an empty list.
const Json& list_field(const Json& object, const char* key) {
  const Json& value = field(object, key);
  if (!value.is_null() && !value.is_array())
    throw DamagedImage(fmt::format("its `{}` is not a list", key));
  return value;
}

std::vector<std::string> texts_field(const Json& object, const char* key) {
  std::vector<std::string> texts;
  for (const Json& each : list_field(object, key)) {
    if (!each.is_string())
      throw DamagedImage(fmt::format("its `{}` is not a list of strings", key));
    texts.push_back(each.get<std::string>());
  }
  return texts;
}

std::string checked_digest(std::string digest) {
  if (digest.starts_with("sha512:"))
    throw ImageError("has SHA-512 digests, which are not supported; save it with SHA-256");
  if (!is_digest(digest)) throw DamagedImage(shown(digest) + " is not a digest");
  return digest;
}

// "linux/arm64". Empty if it does not say.
std::string platform_of(const Json& object) {
  const std::string system = text_field(object, "os");
  const std::string architecture = text_field(object, "architecture");
  if (architecture.empty()) return {};
  return fmt::format("{}/{}", system.empty() ? "linux" : system,
                     architecture == "x86_64" ? "amd64" : architecture);
}

bool has_tag(const std::vector<std::string>& names, const std::string& tag) {
  const std::optional<Reference> wanted = Reference::parse(tag);
  return tag.empty() || std::ranges::any_of(names, [&](const std::string& name) {
           return name == tag || name.ends_with(":" + tag) || name.ends_with("/" + tag) ||
                  (wanted && Reference::parse(name) == wanted);
         });
}

std::string some_names(const std::set<std::string>& names) {
  constexpr std::size_t shown_max = 8;
  std::vector<std::string> texts;
  for (const std::string& each : names) {
    if (texts.size() < shown_max) texts.push_back(shown(each));
  }
  return fmt::format("{}{}", fmt::join(texts, ", "), names.size() > shown_max ? ", ..." : "");
}

std::string config_text(const Json& whole) {
  Json config = Json::object();
  if (!field(whole, "config").is_object()) return config.dump();
  for (const auto& [key, value] : field(whole, "config").items()) {
    if (!value.is_null()) config[key] = value;
  }
  for (const char* const key : {"Env", "Entrypoint", "Cmd"}) {
    if (field(config, key).is_string()) config[key] = Json::array({text_field(config, key)});
    texts_field(config, key);
  }
  for (const char* const key : {"User", "WorkingDir", "StopSignal"}) {
    if (config.contains(key) && !config[key].is_string())
      throw DamagedImage(fmt::format("its `{}` is not a string", key));
  }
  if (config.contains("Volumes") && !config["Volumes"].is_object())
    throw DamagedImage("its `Volumes` is not an object");
  return config.dump();
}

// `docker save` has digests only in the names of some files.
Descriptor descriptor_of_saved(const std::string& name, bool is_config) {
  const bool is_blob = name.starts_with("blobs/sha256/");
  std::string digits = name.substr(name.find_last_of("/:") + 1);
  if (is_config && digits.ends_with(".json")) digits.resize(digits.rfind('.'));
  const std::string digest = "sha256:" + digits;
  return {name, (is_blob || is_config) && is_digest(digest) ? digest : ""};
}

class ManifestSearch {
 public:
  ManifestSearch(const ImageFiles& files, const std::string& tag) : files_(files), tag_(tag) {}

  // The index of `docker save` can be incomplete, so it only counts if manifest.json lacks the
  // image.
  Manifest run() {
    const bool has_manifest = files_("manifest.json").has_value();
    const bool has_index = files_("index.json").has_value();
    if (!has_manifest && !has_index) {
      throw ImageError(
          "has neither manifest.json nor index.json; use an archive of `docker save`, or extract "
          "one of `docker export` and name the directory");
    }
    if (has_manifest) search_saved(read_json({"manifest.json"}));
    if (found_.empty() && has_index) search_layout(read_json({"index.json"}));
    if (found_.size() == 1) return with_layers(found_.front());
    refuse();
  }

 private:
  struct Candidate {
    std::string name;
    std::string id;
    std::string config;
    std::vector<std::string> plain_digests;
    std::vector<Descriptor> layers;
  };

  Blob open(const Descriptor& file) const {
    const std::optional<Blob> blob = files_(file.name);
    if (!blob) throw DamagedImage("it lacks " + shown(file.name));
    if (file.size && blob->size != *file.size) {
      throw DamagedImage(fmt::format(
          "{} {}: it has {} bytes instead of {}", shown(file.name),
          blob->size < *file.size ? "is truncated" : "has a wrong digest", blob->size, *file.size));
    }
    return *blob;
  }

  Json read_json(const Descriptor& file, std::string* digest = nullptr) {
    const Blob blob = open(file);
    json_bytes_ += blob.size + 1024;
    if (blob.size > json_bytes_max || json_bytes_ > 4 * json_bytes_max)
      refuse_size(fmt::format("more than {} MiB of JSON", json_bytes_max >> 20U));
    const std::string text = blob.text();
    const std::string actual = sha256_of(text);
    if (!file.digest.empty() && actual != file.digest)
      throw DamagedImage(fmt::format("{} has a wrong digest, {}", shown(file.name), actual));
    if (digest != nullptr) *digest = actual;
    Json json = is_nested_too_deeply(text) ? Json() : Json::parse(text, nullptr, false);
    if (!json.is_structured()) throw DamagedImage(shown(file.name) + " is not valid JSON");
    return json;
  }

  Descriptor descriptor_of(const Json& json) const {
    Descriptor file{"", checked_digest(text_field(json, "digest"))};
    file.name = blob_directory_ + digits_of(file.digest);
    if (field(json, "size").is_number_unsigned())
      file.size = field(json, "size").get<std::uint64_t>();
    return file;
  }

  // Returns whether it is an image for this platform.
  bool consider(const std::string& name, const Descriptor& config, std::vector<Descriptor> layers) {
    std::string id;
    const Json json = read_json(config, &id);
    const std::string platform = platform_of(json);
    if (!platform.empty() && platform != own_platform) {
      if (platform != "unknown/unknown") platforms_.insert(platform);
      return false;
    }
    if (std::ranges::count(found_, id, &Candidate::id) == 0) {
      found_.push_back({name, id, config_text(json), texts_field(field(json, "rootfs"), "diff_ids"),
                        std::move(layers)});
    }
    return true;
  }

  void search_saved(const Json& top) {
    if (top.is_object()) {  // of skopeo
      blob_directory_.clear();
      search_manifest("", top);
      return;
    }
    for (const Json& each : top) {
      const std::vector<std::string> names = texts_field(each, "RepoTags");
      names_.insert(names.begin(), names.end());
      if (!has_tag(names, tag_)) continue;
      std::vector<Descriptor> layers;
      for (const std::string& name : texts_field(each, "Layers"))
        layers.push_back(descriptor_of_saved(name, false));
      consider(names.empty() ? "" : names.front(),
               descriptor_of_saved(text_field(each, "Config"), true), std::move(layers));
    }
  }

  void search_layout(const Json& index) {
    std::set<std::string> found_names;  // a name can have an entry for each variant
    for (const Json& each : list_field(index, "manifests")) {
      std::vector<std::string> names;
      for (const char* const key :
           {"io.containerd.image.name", "org.opencontainers.image.ref.name"}) {
        if (std::string name = text_field(field(each, "annotations"), key); !name.empty())
          names.push_back(std::move(name));
      }
      const std::string name = names.empty() ? "" : names.front();
      if (!name.empty()) names_.insert(name);
      if (!has_tag(names, tag_) || (found_names.contains(name) && each.contains("platform")))
        continue;
      if (search_entry(name, each, 0)) found_names.insert(name);
    }
  }

  // Stops at the first image for this platform, as the specification says.
  bool search_entry(const std::string& name, const Json& entry, int depth) {
    constexpr int depth_max = 8;
    const std::string platform = platform_of(field(entry, "platform"));
    if (platform == "unknown/unknown" ||
        text_field(field(entry, "annotations"), "vnd.docker.reference.type") ==
            "attestation-manifest")
      return false;
    if (!platform.empty() && platform != own_platform) {
      platforms_.insert(platform);
      return false;
    }
    const Descriptor file = descriptor_of(entry);
    // containerd saves the whole index, but only the platforms that were pulled.
    if (depth > 0 && !platform.empty() && !files_(file.name)) {
      lacks_own_platform_ = true;
      return false;
    }
    const Json json = read_json(file);
    if (!json.contains("manifests")) return search_manifest(name, json);
    if (depth == depth_max) refuse_size(fmt::format("more than {} nested indexes", depth_max));
    return std::ranges::any_of(list_field(json, "manifests"), [&](const Json& each) {
      return search_entry(name, each, depth + 1);
    });
  }

  bool search_manifest(const std::string& name, const Json& manifest) {
    if (manifest.contains("fsLayers"))
      throw ImageError("has a manifest of schema 1, which is obsolete; use a newer image");
    const std::string type = text_field(field(manifest, "config"), "mediaType");
    if (!type.empty() && !type.contains(".image.")) return false;  // a signature, or a chart
    std::vector<Descriptor> layers;
    for (const Json& each : list_field(manifest, "layers")) layers.push_back(descriptor_of(each));
    return consider(name, descriptor_of(field(manifest, "config")), std::move(layers));
  }

  Manifest with_layers(const Candidate& image) const {
    if (image.layers.size() > layers_max)
      refuse_size(fmt::format("more than {} layers", layers_max));
    if (image.layers.size() != image.plain_digests.size()) {
      throw DamagedImage(fmt::format("its manifest has {} layers, but its configuration has {}",
                                     image.layers.size(), image.plain_digests.size()));
    }
    Manifest manifest{image.id, image.config, {}};
    for (const Descriptor& each : image.layers) {
      manifest.layers.push_back({open(each), each.name, each.digest,
                                 checked_digest(image.plain_digests[manifest.layers.size()])});
    }
    return manifest;
  }

  [[noreturn]] void refuse() const {
    if (found_.size() > 1) {
      std::set<std::string> names;
      for (const Candidate& each : found_) names.insert(each.name);
      names.erase("");
      if (names.size() < 2) throw ImageError("holds several images without tags; save only one");
      throw ImageError(fmt::format("holds several images: {}; append one to its path, as in {}",
                                   some_names(names), shown("PATH:" + *names.begin())));
    }
    constexpr std::string_view fix = "build, pull or save it with `--platform linux/amd64`";
    if (lacks_own_platform_)
      throw ImageError(fmt::format("was saved without its files for {}; {}", own_platform, fix));
    if (!platforms_.empty()) {
      throw ImageError(fmt::format("is only for {}, but Piccolo runs {}; {}",
                                   some_names(platforms_), own_platform, fix));
    }
    if (tag_.empty()) throw DamagedImage("its index lists no image");
    throw ImageError(fmt::format("has no tag {}; {}", shown(tag_),
                                 names_.empty() ? "omit it" : "use one of " + some_names(names_)));
  }

  const ImageFiles& files_;
  const std::string& tag_;
  std::string blob_directory_ = "blobs/sha256/";
  std::uint64_t json_bytes_ = 0;
  std::vector<Candidate> found_;
  // For errors:
  std::set<std::string> names_;
  std::set<std::string> platforms_;
  bool lacks_own_platform_ = false;
};

}  // namespace

Manifest read_manifest(const ImageFiles& files, const std::string& tag) {
  return ManifestSearch(files, tag).run();
}

}  // namespace piccolo::image
