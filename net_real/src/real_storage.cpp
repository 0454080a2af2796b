#include "real_storage.hpp"

#include <sys/uio.h>

#include <cstring>
#include <memory>
#include <utility>
#include <vector>

#include "boost_asio.hpp"
#include "file_call.hpp"
#include "handler_memory.hpp"

namespace piccolo::real {
namespace {

using Kind = StorageRequest::Kind;
struct Work;

// Shared by the program's handle and the threads that still work on the file.
struct OpenFile {
  OpenFile(os::FileDescriptor descriptor, std::shared_ptr<DataFolder::Inode> of);
  ~OpenFile();

  os::FileDescriptor fd;
  const std::shared_ptr<DataFolder::Inode> inode;
  // The loop's thread only: a call of `fdatasync` is running, and these wait for the next one.
  bool syncing = false;
  std::vector<std::unique_ptr<Work>> next_syncs;
};

class RealFile final : public FileBackend {
 public:
  RealFile(Storage& storage, DataFolder& in, FileCall& open)
      : FileBackend(storage),
        file(std::make_shared<OpenFile>(std::move(open.opened), in.inode(open.inode))),
        folder_(in) {}

  // Closing the last handle of a removed file frees its space, which takes time.
  void release() noexcept override {
    try {
      boost::asio::post(folder_.threads(), [last = std::move(file)] {});
    } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): it is closed here instead
    }
    delete this;
  }

  std::shared_ptr<OpenFile> file;

 private:
  DataFolder& folder_;
};

// A request on its way to a thread and back.
struct Work {
  Work(boost::asio::io_context& loop, DataFolder& in, StorageJob& waiting,
       std::shared_ptr<OpenFile> on)
      : io(loop),
        folder(in),
        file(std::move(on)),
        job(&waiting),
        call(waiting.request, in.fd(), file ? file->fd.get() : -1) {
    job->backend = this;
  }

  void finish() noexcept;

  boost::asio::io_context& io;
  DataFolder& folder;
  std::shared_ptr<OpenFile> file;
  StorageJob* job;  // the loop's thread only; null once it is forgotten
  const bool is_sync = job->request.kind == Kind::sync;
  const bool changes_content = job->request.changes_content();
  FileCall call;
  std::vector<std::unique_ptr<Work>> shared;  // further syncs that this one serves
  HandlerMemory memory;                       // so that a lack of memory cannot lose the answer
};

template <class Executor>
void launch(const Executor& executor, std::unique_ptr<Work> work);

OpenFile::OpenFile(os::FileDescriptor descriptor, std::shared_ptr<DataFolder::Inode> of)
    : fd(std::move(descriptor)), inode(std::move(of)) {}
OpenFile::~OpenFile() = default;

void Work::finish() noexcept {
  if (job == nullptr && changes_content) --file->inode->canceled;
  if (job == nullptr) return;
  StorageJob& waiting = *std::exchange(job, nullptr);
  StorageAnswer answer;
  answer.error = call.error;
  answer.number = call.number;
  answer.entries = std::move(call.entries);
  if (!answer.error && waiting.request.kind == Kind::open) {
    try {
      answer.file = new RealFile(*waiting.request.storage, folder, call);
    } catch (const std::exception&) {  // there was no memory for it or for its strand
      answer.error = std::make_error_code(std::errc::not_enough_memory);
    }
  }
  if (!answer.error && waiting.request.kind == Kind::read && call.number > 0) {
    std::memcpy(waiting.request.buffer.data(), call.bytes(), call.number);
  }
  waiting.complete(std::move(answer));
}

// For an operation that changes nothing.
void launch_after_canceled(std::unique_ptr<Work> work) {
  if (work->file != nullptr && work->file->inode->canceled > 0) {
    const DataFolder::Strand strand = work->file->inode->changes;
    return launch(strand, std::move(work));
  }
  const auto threads = work->folder.threads().get_executor();
  launch(threads, std::move(work));
}

void start_sync(std::unique_ptr<Work> work) {
  OpenFile& file = *work->file;
  if (file.syncing) return file.next_syncs.push_back(std::move(work));
  launch_after_canceled(std::move(work));
  file.syncing = true;
}

void finish_sync(Work& work) {
  for (const auto& each : work.shared) {
    each->call.error = work.call.error;
    each->finish();
  }
  OpenFile& file = *work.file;
  file.syncing = false;
  if (file.next_syncs.empty()) return;
  auto waiting = std::exchange(file.next_syncs, {});
  std::unique_ptr<Work> next = std::move(waiting.back());
  waiting.pop_back();
  next->shared = std::move(waiting);
  start_sync(std::move(next));
}

void finish(std::unique_ptr<Work> work) {
  work->finish();
  if (work->is_sync) finish_sync(*work);
}

// Needs no memory but that of `work`.
template <class Executor, class Handler>
void post(const Executor& executor, std::unique_ptr<Work> work, Handler handler) {
  const HandlerAllocator<void> allocator(work->memory);
  boost::asio::defer(  // wakes no other thread if this one can go on
      executor, boost::asio::bind_allocator(allocator, [work = std::move(work), handler]() mutable {
        handler(std::move(work));
      }));
}

template <class Executor>
void launch(const Executor& executor, std::unique_ptr<Work> work) {
  post(executor, std::move(work), [](std::unique_ptr<Work> begun) {
    if (!begun->call.execute()) {
      // Not in the strand, so that other changes need not wait.
      const auto threads = begun->folder.threads().get_executor();
      return launch(threads, std::move(begun));
    }
    const auto loop = begun->io.get_executor();
    post(loop, std::move(begun), finish);
  });
}

// True when the page cache had all of it, so that the loop did not have to wait.
bool read_from_cache(StorageJob& job, const OpenFile& file) noexcept {
  const std::span<std::byte> buffer = job.request.buffer;
  if (job.request.offset >= file_size_max || file.inode->canceled > 0) return false;
  const iovec into{buffer.data(), buffer.size()};
  const ssize_t got =
      ::preadv2(file.fd.get(), &into, 1, static_cast<off_t>(job.request.offset), RWF_NOWAIT);
  if (got < 0 || static_cast<std::size_t>(got) != buffer.size()) return false;
  StorageAnswer answer;
  answer.number = buffer.size();
  job.complete(std::move(answer));
  return true;
}

}  // namespace

void RealStorage::start(StorageJob& job) {
  if (folder_ == nullptr) return job.complete({make_error_code(Errc::no_folder), 0, nullptr, {}});
  std::shared_ptr<OpenFile> file;
  if (job.request.file != nullptr) file = static_cast<RealFile*>(job.request.file)->file;
  const Kind kind = job.request.kind;
  if (kind == Kind::read && read_from_cache(job, *file)) return;
  auto work = std::make_unique<Work>(io_, *folder_, job, file);
  if (kind == Kind::sync) return start_sync(std::move(work));
  if (work->changes_content) return launch(file->inode->changes, std::move(work));
  if (file == nullptr && kind != Kind::sync_folder)
    return launch(folder_->names(), std::move(work));
  launch_after_canceled(std::move(work));
}

void RealStorage::forget(StorageJob& job) noexcept {
  auto* const work = static_cast<Work*>(std::exchange(job.backend, nullptr));
  if (work == nullptr) return;
  work->job = nullptr;
  work->call.detach();
  if (work->changes_content) ++work->file->inode->canceled;
}

}  // namespace piccolo::real
