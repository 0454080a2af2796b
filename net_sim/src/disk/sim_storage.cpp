#include "disk/sim_storage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <ratio>
#include <utility>

#include "disk/volume.hpp"
#include "piccolo/core/block_pool.hpp"
#include "piccolo/core/timer.hpp"
#include "process_instance.hpp"

namespace piccolo {

using Kind = StorageRequest::Kind;

class SimFile final : public FileBackend {
 public:
  SimFile(SimStorage& storage, std::shared_ptr<DiskFile> content, const StorageRequest& request)
      : FileBackend(storage),
        file(std::move(content)),
        path(request.path),
        is_read_only(request.mode == OpenMode::read),
        storage_(storage) {
    ++storage_.open_files_;
  }
  void release() noexcept override {
    --storage_.open_files_;
    delete this;
  }

  const std::shared_ptr<DiskFile> file;
  const std::string path;  // when it was opened
  const bool is_read_only;

 private:
  ~SimFile() = default;
  SimStorage& storage_;
};

namespace {

std::string_view path_in(const StorageRequest& request) noexcept {
  if (request.file == nullptr) return request.path;
  return static_cast<const SimFile*>(request.file)->path;
}

}  // namespace

// An operation that takes its time.
class SimStorage::Work final : public Timer {
 public:
  Work(SimStorage& storage, StorageJob& job) noexcept : storage_(storage), job_(job) {
    job.backend = this;
  }
  ~Work() {
    if (storage_.last_change_ == this) storage_.last_change_ = nullptr;
  }
  Work(const Work&) = delete;
  Work& operator=(const Work&) = delete;

  const StorageRequest& request() const noexcept { return job_.request; }

  void fire() noexcept override {
    if (storage_.hold_back(*this, path_in(job_.request))) return;
    StorageJob& job = job_;
    StorageAnswer answer = storage_.perform(job.request);
    if (job.request.and_sync && !answer.error) answer = storage_.perform(job.request.its_sync());
    delete this;
    job.complete(std::move(answer));
  }

  static void* operator new(std::size_t bytes) { return block_pool::allocate(bytes); }
  static void operator delete(void* memory, std::size_t bytes) noexcept {
    block_pool::deallocate(memory, bytes);
  }

 private:
  SimStorage& storage_;
  StorageJob& job_;
};

Draws SimStorage::next_draws() noexcept {
  return Draws(mix64(draws_ + golden_gamma * ++operations_));
}

ChangeStamp SimStorage::stamp() { return holder_.process.volume().stamp(holder_.world.now); }

void SimStorage::begin(Timer& work, const StorageRequest& request, std::uint64_t unsynced_bytes) {
  const DiskOptions& disk = holder_.host.disk;
  const Duration slower = holder_.host.disk_faults.slower;
  Duration time = disk.call + slower;
  if (slower.count() > 0) holder_.world.took_effect(FaultKind::slow_disk, {holder_.host.id});
  if (request.is_sync() || request.and_sync) {
    const std::uint64_t bytes = request.data.size() + unsynced_bytes;
    time += disk.sync;
    time += Duration(static_cast<std::int64_t>(bytes * std::nano::den / disk.bytes_per_second));
  }
  time = next_draws().between(time / 2, time + time / 2);
  holder_.clock.arm(work, saturating_add(holder_.clock.now(), time));
  holder_.world.observe([&](Observer& observer) {
    observer.storage_begun(holder_.process.id, request);
    if (request.and_sync) observer.storage_begun(holder_.process.id, request.its_sync());
  });
}

void SimStorage::start(StorageJob& job) {
  const auto* const file = static_cast<const SimFile*>(job.request.file);
  auto* const work = new Work(*this, job);  // deletes itself when it fires, or is forgotten
  const OnFile faults(holder_, path_in(job.request));
  begin(*work, job.request, file == nullptr ? 0 : file->file->unsynced_bytes());
  if (job.request.is_sync() || (file != nullptr && !job.request.changes_content())) return;
  if (last_change_ != nullptr) let_overtake(*last_change_, job.request);
  last_change_ = work;
}

// In production, the changes of different files run on different threads. So a whole series of
// them, with their syncs, can overtake one that began earlier.
void SimStorage::let_overtake(Work& earlier, const StorageRequest& later) {
  constexpr std::int64_t operations_max = 8;
  const auto content_of = [](const StorageRequest& request) {
    return request.file != nullptr ? static_cast<SimFile*>(request.file)->file.get() : nullptr;
  };
  if (content_of(earlier.request()) == content_of(later) || !earlier.queued()) return;
  Draws draws(mix(draws_, operations_));
  if (!draws.chance(1, 4)) return;
  const DiskOptions& disk = holder_.host.disk;
  const Duration usual = disk.call + disk.sync + holder_.host.disk_faults.slower;
  holder_.clock.disarm(earlier);
  holder_.clock.arm(
      earlier, saturating_add(holder_.clock.now(), draws.between(usual, operations_max * usual)));
}

bool SimStorage::hold_back(Timer& work, std::string_view path) {
  const OnFile faults(holder_, path);
  if (holder_.host.disk_faults.stalled == 0) return false;
  holder_.world.took_effect(FaultKind::slow_disk, {holder_.host.id});
  stalled_.push_back(&work);
  return true;
}

void SimStorage::resume() {
  for (Timer* const work : std::exchange(stalled_, {}))
    holder_.clock.arm(*work, holder_.clock.now());
}

bool SimStorage::interrupt(Timer& work, StorageRequest& request) noexcept {
  if (std::erase(stalled_, &work) == 0) holder_.clock.disarm(work);
  const bool is_read = request.kind == Kind::read;  // the program may reuse its buffer
  Draws draws = next_draws();
  if (is_read || holder_.world.programs_ended || draws.chance(1, 2)) return false;
  request.data = request.data.first(draws.below(request.data.size() + 1));
  return true;
}

void SimStorage::forget(StorageJob& job) noexcept {
  auto* const work = static_cast<Work*>(job.backend);
  StorageRequest request = job.request;
  const bool takes_effect = interrupt(*work, request);
  delete work;
  if (!takes_effect) return;
  const StorageAnswer answer = perform(request);
  if (answer.file != nullptr) answer.file->release();
}

namespace {

bool takes_space(const StorageRequest& request, Volume& volume) noexcept {
  if (request.file == nullptr) {
    const bool creates = request.kind == Kind::create_folder ||
                         (request.kind == Kind::open && request.mode >= OpenMode::create);
    return creates && !volume.look_at(request.path);
  }
  const std::uint64_t size = static_cast<SimFile*>(request.file)->file->size();
  if (request.kind == Kind::append) return !request.data.empty();
  if (request.kind == Kind::allocate) return request.offset > size;
  return request.kind == Kind::write && request.offset + request.data.size() > size;
}

// What the trace has of the path. See `Volume::is_of_host`.
std::string_view traced_path(const StorageRequest& request, const Volume& volume) noexcept {
  if (!volume.is_of_host()) return request.path;
  return request.kind == Kind::sync_folder ? "" : request.path.substr(request.path.rfind('/') + 1);
}

}  // namespace

// The error that a fault of the disk causes instead of the operation, if any.
std::error_code SimStorage::error_by_fault(const StorageRequest& request) {
  const DiskFaults& faults = holder_.host.disk_faults;
  if (faults.full > 0 && takes_space(request, holder_.process.volume())) {
    holder_.world.took_effect(FaultKind::full_disk, {holder_.host.id});
    return std::make_error_code(std::errc::no_space_on_device);
  }
  if (faults.failing_reads > 0 && request.kind == Kind::read) {
    holder_.world.took_effect(FaultKind::read_error, {holder_.host.id});
    return std::make_error_code(std::errc::io_error);
  }
  const bool fails = request.is_sync() ? faults.failing_syncs > 0
                                       : faults.failing_writes > 0 && request.changes_content();
  if (!fails) return {};
  holder_.world.took_effect(FaultKind::disk_error,
                            {.host = holder_.host.id, .is_sync = request.is_sync()});
  if (request.kind == Kind::sync)
    static_cast<SimFile*>(request.file)->file->fail_sync(holder_.world.now);
  return std::make_error_code(std::errc::io_error);
}

StorageAnswer SimStorage::perform(const StorageRequest& request) {
  const OnFile faults(holder_, path_in(request));
  StorageAnswer answer;
  answer.error = error_by_fault(request);
  if (!answer.error) {
    answer = request.file == nullptr ? perform_on_names(request)
                                     : perform_on(*static_cast<SimFile*>(request.file), request);
  }
  record(request, path_in(request), request.file == nullptr, answer.error, answer.number);
  return answer;
}

void SimStorage::record(const StorageRequest& request, std::string_view path, bool is_by_name,
                        const std::error_code& error, std::uint64_t bytes_read) {
  const bool is_read = request.kind == Kind::read;
  const auto content =
      is_read ? std::span<const std::byte>(request.buffer.first(bytes_read)) : request.data;
  const auto errors = static_cast<std::uint64_t>(error.value());
  const std::string_view traced = is_by_name ? traced_path(request, holder_.process.volume()) : "";
  holder_.world.record(EventKind::storage, holder_.process.id,
                       static_cast<std::uint64_t>(request.kind) + 256 * errors, request.offset,
                       hash_bytes(content) ^ site_hash(traced));
  holder_.world.observe(
      [&](Observer& observer) { observer.storage_used(holder_.process.id, path, request, error); });
}

// Writes at another place of the file than the program asked for, if there is one.
bool SimStorage::misdirected(DiskFile& file, std::uint64_t offset,
                             std::span<const std::byte> data) {
  if (holder_.host.disk_faults.misdirecting == 0 || data.empty()) return false;
  const std::uint64_t size = std::max(file.size(), offset + data.size());
  const std::uint64_t other_places = size - data.size();
  if (other_places == 0) return false;
  holder_.world.took_effect(FaultKind::damage, {holder_.host.id});
  file.resize(size, stamp());
  std::uint64_t place = next_draws().below(other_places);
  if (place >= offset) ++place;
  file.write(place, data, stamp());
  const std::string what = fmt::format(
      "a write of {} bytes to `{}` went to offset {} instead of {}", data.size(),
      holder_.process.volume().shown(std::string(holder_.host.file_faults.path)), place, offset);
  holder_.world.observe(
      [&](Observer& observer) { observer.disk_damaged(holder_.process.id, what); });
  return true;
}

void SimStorage::sync(DiskFile& file) {
  if (holder_.host.disk_faults.ignoring_syncs == 0) return file.sync();
  if (!file.is_synced()) holder_.world.took_effect(FaultKind::ignored_sync, {holder_.host.id});
}

StorageAnswer SimStorage::open(const StorageRequest& request) {
  StorageAnswer answer;
  if (holder_.lacks_descriptor()) {
    answer.error = std::make_error_code(std::errc::too_many_files_open);
    return answer;
  }
  Result<std::shared_ptr<DiskFile>> file =
      holder_.process.volume().open(request.path, request.mode, holder_.world.now);
  if (file) {
    answer.file = new SimFile(*this, std::move(*file), request);
  } else {
    answer.error = file.error();
  }
  return answer;
}

StorageAnswer SimStorage::perform_on_names(const StorageRequest& request) {
  Volume& volume = holder_.process.volume();
  const auto answer_of = [](const Result<void>& result) {
    return StorageAnswer{result ? std::error_code() : result.error(), 0, nullptr, {}};
  };
  switch (request.kind) {
    case Kind::open:
      return open(request);
    case Kind::rename:
      return answer_of(volume.rename(request.path, request.new_path, holder_.world.now));
    case Kind::remove:
      return answer_of(volume.remove(request.path, holder_.world.now));
    case Kind::create_folder:
      return answer_of(volume.create_folder(request.path, holder_.world.now));
    case Kind::sync_folder:
      return answer_of(volume.sync_folder(request.path));
    default: {
      Result<std::vector<FolderEntry>> entries = volume.list(request.path);
      if (!entries) return StorageAnswer{entries.error(), 0, nullptr, {}};
      return StorageAnswer{{}, 0, nullptr, std::move(*entries)};
    }
  }
}

StorageAnswer SimStorage::perform_on(SimFile& file, const StorageRequest& request) {
  StorageAnswer answer;
  if (file.is_read_only && request.changes_content()) {
    const bool resizes = request.kind == Kind::truncate;
    answer.error = std::make_error_code(resizes ? std::errc::invalid_argument
                                                : std::errc::bad_file_descriptor);
    return answer;
  }
  DiskFile& content = *file.file;
  switch (request.kind) {
    case Kind::read:
      answer.number = content.read(request.offset, request.buffer);
      if (content.has_flipped_bit(request.offset, answer.number)) {
        holder_.world.took_effect(FaultKind::damage, {holder_.host.id});
      }
      break;
    case Kind::write:
    case Kind::append: {
      const std::uint64_t offset = request.kind == Kind::append ? content.size() : request.offset;
      if (!misdirected(content, offset, request.data)) content.write(offset, request.data, stamp());
      break;
    }
    case Kind::truncate:
      content.resize(request.offset, stamp());
      break;
    case Kind::allocate:
      if (request.offset > content.size()) content.resize(request.offset, stamp());
      break;
    case Kind::sync:
      sync(content);
      break;
    default:  // size
      answer.number = content.size();
      break;
  }
  holder_.process.volume().commit(content.committed());
  return answer;
}

}  // namespace piccolo
