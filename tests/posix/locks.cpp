// locks NAME: an ordinary program with a pool of threads, with or without a bug. Ends with exit
// code 1 if the bug showed.

#include <semaphore.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <condition_variable>
#include <csignal>
#include <functional>
#include <map>
#include <mutex>
#include <queue>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace {

class Pool {
 public:
  Pool() {
    for (int i = 0; i < 4; ++i) threads_.emplace_back([this] { work(); });
  }
  ~Pool() {
    {
      const std::lock_guard lock(mutex_);
      is_closed_ = true;
    }
    changed_.notify_all();
    for (std::thread& each : threads_) each.join();
  }
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;

  void run(std::function<void()> job) {
    {
      const std::lock_guard lock(mutex_);
      jobs_.push(std::move(job));
    }
    changed_.notify_one();
  }

 private:
  void work() {
    for (;;) {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] { return is_closed_ || !jobs_.empty(); });
      if (jobs_.empty()) return;
      const std::function<void()> job = std::move(jobs_.front());
      jobs_.pop();
      lock.unlock();
      job();
    }
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  std::queue<std::function<void()>> jobs_;
  bool is_closed_ = false;
  std::vector<std::thread> threads_;
};

class Accounts {
 public:
  int balance(const std::string& name) {
    const std::lock_guard lock(mutex_);
    return balances_[name];
  }
  void set_balance(const std::string& name, int balance) {
    const std::lock_guard lock(mutex_);
    balances_[name] = balance;
  }
  void deposit(const std::string& name, int amount) {
    const std::lock_guard lock(mutex_);
    balances_[name] += amount;
  }
  bool has(const std::string& name) {
    const std::lock_guard lock(mutex_);
    return balances_.contains(name);
  }
  bool open(const std::string& name) {
    const std::lock_guard lock(mutex_);
    return balances_.emplace(name, 0).second;
  }

 private:
  std::mutex mutex_;
  std::map<std::string, int> balances_;
};

constexpr int jobs = 20;

// The lock is free between reading and writing.
bool lost_update(bool is_correct) {
  Accounts accounts;
  {
    Pool pool;
    for (int i = 0; i < jobs; ++i) {
      pool.run([&] {
        if (is_correct) return accounts.deposit("a", 1);
        accounts.set_balance("a", accounts.balance("a") + 1);
      });
    }
  }
  return accounts.balance("a") != jobs;
}

// Another thread can open the account after the check.
bool check_then_act(bool is_correct) {
  Accounts accounts;
  std::mutex mutex;
  int opened_twice = 0;
  {
    Pool pool;
    for (int i = 0; i < jobs; ++i) {
      pool.run([&, name = std::to_string(i / 2)] {
        if (is_correct) {
          accounts.open(name);
        } else if (!accounts.has(name) && !accounts.open(name)) {
          const std::lock_guard lock(mutex);
          ++opened_twice;
        }
      });
    }
  }
  return opened_twice > 0;
}

// ---- deadlocks ----

struct Account {
  std::mutex mutex;
  int balance = 100;
};

Account alice;
Account bob;

void transfer(Account& from, Account& to) {
  const std::lock_guard first(from.mutex);
  const std::lock_guard second(to.mutex);
  --from.balance;
  ++to.balance;
}

void transfer_in_order(Account& from, Account& to) {
  const std::scoped_lock both(from.mutex, to.mutex);
  --from.balance;
  ++to.balance;
}

void lock_order(void (*move)(Account&, Account&)) {
  Pool pool;
  for (int i = 0; i < jobs; ++i)
    pool.run([=] { i % 2 == 0 ? move(alice, bob) : move(bob, alice); });
}

void join_with_lock() {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::thread other([&] { const std::lock_guard inner(mutex); });
  other.join();
}

// The notification comes before the wait.
void lost_notification() {
  std::mutex mutex;
  std::condition_variable changed;
  changed.notify_one();
  std::unique_lock lock(mutex);
  changed.wait(lock);
}

// Each of these threads waits without a time limit, but the main thread has work for them.
void idle_pool() {
  Pool pool;
  std::this_thread::sleep_for(std::chrono::seconds(1));
  pool.run([] {});
}

// The parent ends the child, which has nothing to do.
void waiting_child() {
  const pid_t child = fork();
  if (child == 0) lost_notification();
  std::this_thread::sleep_for(std::chrono::seconds(1));
  kill(child, SIGTERM);
  waitpid(child, nullptr, 0);
}

// Like an idle scheduler of Erlang: a thread spins without any lock, and yields now and then.
void spin_and_yield() {
  std::thread([] {
    for (int round = 0; round < 100'000; ++round) {
      for (int spin = 0; spin < 50; ++spin) __builtin_ia32_pause();
      std::this_thread::yield();
    }
  }).join();
}

sem_t stopped;

void wait_for_signal() {
  sem_init(&stopped, 0, 0);
  std::signal(SIGTERM, [](int) { sem_post(&stopped); });
  while (sem_wait(&stopped) != 0) continue;
}

const std::map<std::string_view, void (*)()> deadlocks{
    {"lock order", [] { lock_order(&transfer); }},
    {"lock order, corrected", [] { lock_order(&transfer_in_order); }},
    {"join with lock", &join_with_lock},
    {"lost notification", &lost_notification},
    {"idle pool", &idle_pool},
    {"waiting child", &waiting_child},
    {"wait for signal", &wait_for_signal},
    {"spin and yield", &spin_and_yield},
};

}  // namespace

int main(int, char** words) {
  const std::string_view name = words[1];
  const auto found = deadlocks.find(name);
  if (found != deadlocks.end()) {
    found->second();
    return 0;
  }
  if (name == "lost update") return lost_update(false) ? 1 : 0;
  if (name == "lost update, corrected") return lost_update(true) ? 1 : 0;
  if (name == "check then act") return check_then_act(false) ? 1 : 0;
  if (name == "check then act, corrected") return check_then_act(true) ? 1 : 0;
  return 2;
}
