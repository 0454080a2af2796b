// Use after free at shutdown: a worker reports that it is done before its last use of the upload,
// which the owner then deletes.
#include <cassert>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace {

bool fixed = false;

struct Upload {
  std::vector<std::string> chunks;
  std::size_t sent = 0;
};

struct Tracker {
  std::mutex mutex;
  std::condition_variable idle;
  int running = 1;
};

void report_done(Tracker& tracker) {
  const std::scoped_lock lock(tracker.mutex);
  --tracker.running;
  tracker.idle.notify_all();
}

void send(Upload& upload, Tracker& tracker) {
  for (const std::string& chunk : upload.chunks) upload.sent += chunk.size();
  if (!fixed) report_done(tracker);
  assert(upload.sent == upload.chunks.size() * 100);
  if (fixed) report_done(tracker);
}

}  // namespace

int main(int argc, char** argv) {
  fixed = argc > 1 && std::string_view(argv[1]) == "fixed";
  Tracker tracker;
  auto upload = std::make_unique<Upload>();
  upload->chunks.assign(3, std::string(100, 'x'));
  std::thread worker(send, std::ref(*upload), std::ref(tracker));
  {
    std::unique_lock lock(tracker.mutex);
    tracker.idle.wait(lock, [&] { return tracker.running == 0; });
  }
  upload.reset();
  worker.join();
}
