#include "memory/mapped_object.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <bit>
#include <cerrno>
#include <utility>

#include "memory/machine_limits.hpp"
#include "memory/map.hpp"

namespace piccolo::posix {

MappedObject::MappedObject(Kind of_kind, Name with_name) noexcept
    : kind(of_kind), name(std::move(with_name)) {}

MappedObject::~MappedObject() {
  if (segment_address_ != 0) unmap_pages(segment_address_, segment_bytes_);
}

std::shared_ptr<const MappedObject> MappedObject::shared_file(Name name, int descriptor,
                                                              std::shared_ptr<void> pages) {
  auto object = std::make_shared<MappedObject>(Kind::file, std::move(name));
  object->descriptor_ = descriptor;
  object->pages_ = std::move(pages);
  return object;
}

// Real files are opened again when needed: the libraries of all programs would take too many
// descriptors.
std::shared_ptr<const MappedObject> MappedObject::private_file(Name name, int descriptor,
                                                               std::string host_path) {
  auto object = std::make_shared<MappedObject>(Kind::file, std::move(name));
  os::SharedPages::note_private_mapping(descriptor);
  struct stat status{};
  if (::fstat(descriptor, &status) == 0 && status.st_nlink == 0) {
    object->own_descriptor_ = os::FileDescriptor(::fcntl(descriptor, F_DUPFD_CLOEXEC, 0));
    object->descriptor_ = object->own_descriptor_.get();
    if (object->descriptor_ < 0) note_if_out_of_descriptors();
  } else {
    object->host_path_ = std::move(host_path);
  }
  return object;
}

// A checkpoint can only save pages that are in a file. But files take descriptors, and count
// against `ulimit -f`.
void MappedObject::create_memory(std::uint64_t size) {
  constexpr std::size_t files_max = 64;
  rlimit file_size{};
  const bool has_file = os::SharedPages::count() < files_max &&
                        ::getrlimit(RLIMIT_FSIZE, &file_size) == 0 &&
                        file_size.rlim_cur == RLIM_INFINITY;
  if (!has_file || !memory_.emplace("shared memory").resize(size)) memory_.emplace();
}

std::shared_ptr<const MappedObject> MappedObject::anonymous() {
  auto object = std::make_shared<MappedObject>(Kind::anonymous, Name{"/dev/zero (deleted)", 1, 1});
  object->create_memory(0);
  return object;
}

std::shared_ptr<const MappedObject> MappedObject::segment(Name name, std::uint64_t size) {
  auto object = std::make_shared<MappedObject>(Kind::segment, std::move(name));
  object->create_memory(size);
  if (object->memory_->valid()) return object;
  void* const mapped =
      ::mmap(nullptr, size, PROT_NONE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (mapped == MAP_FAILED) {
    note_lack_of_memory();
    return nullptr;
  }
  object->segment_address_ = std::bit_cast<std::uint64_t>(mapped);
  object->segment_bytes_ = size;
  return object;
}

int MappedObject::open() const noexcept {
  const int opened = descriptor_ >= 0 ? ::fcntl(descriptor_, F_DUPFD_CLOEXEC, 0)
                                      : ::open(host_path_.c_str(), O_RDONLY | O_CLOEXEC);
  if (opened < 0 && kind == Kind::file) note_if_input_is_lost();
  return opened;
}

std::string MappedObject::host_path() const {
  if (descriptor_ < 0) return host_path_;
  return "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(descriptor_);
}

std::int64_t MappedObject::map(std::uint64_t address, std::uint64_t size, int protection, int flags,
                               std::uint64_t offset) const noexcept {
  if (memory_ && memory_->valid()) {
    if (memory_->size() < offset + size && !memory_->resize(offset + size)) return -ENOMEM;
    return map_pages(address, size, protection, flags, memory_->descriptor(), offset);
  }
  if (kind == Kind::anonymous) return map_pages(address, size, protection, flags | MAP_ANONYMOUS);
  if (kind == Kind::segment) {
    const std::int64_t shared = share_pages(segment_address_ + offset, size, address);
    return shared < 0 ? shared : protect_pages(address, size, protection);
  }
  if (descriptor_ >= 0) return map_pages(address, size, protection, flags, descriptor_, offset);
  const os::FileDescriptor file(open());
  return file.valid() ? map_pages(address, size, protection, flags, file.get(), offset) : -errno;
}

}  // namespace piccolo::posix
