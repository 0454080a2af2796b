// Sells the seats of a theatre, with a pool of threads. This program knows nothing of Piccolo.
// Its bug: another thread can sell a seat between `is_free` and `sell` (README.md).

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <condition_variable>
#include <cstdlib>
#include <mutex>
#include <queue>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

class Seats {
 public:
  bool is_free(int seat) {
    const std::lock_guard lock(mutex_);
    return !sold_.contains(seat);
  }

  void sell(int seat) {
    const std::lock_guard lock(mutex_);
    const bool is_new = sold_.insert(seat).second;
    if (!is_new) throw std::logic_error("seat " + std::to_string(seat) + " was sold twice");
  }

 private:
  std::mutex mutex_;
  std::set<int> sold_;
};

class Connections {
 public:
  void push(int connection) {
    {
      const std::lock_guard lock(mutex_);
      waiting_.push(connection);
    }
    changed_.notify_one();
  }

  int pop() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return !waiting_.empty(); });
    const int connection = waiting_.front();
    waiting_.pop();
    return connection;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::queue<int> waiting_;
};

// The request is the number of a seat.
void serve(int connection, Seats& seats) {
  std::array<char, 16> request{};
  if (recv(connection, request.data(), request.size() - 1, 0) > 0) {
    const int seat = std::atoi(request.data());
    std::string answer = "taken\n";
    if (seats.is_free(seat)) {
      seats.sell(seat);
      answer = "yours\n";
    }
    send(connection, answer.data(), answer.size(), MSG_NOSIGNAL);
  }
  close(connection);
}

int main() {
  const int listener = socket(AF_INET6, SOCK_STREAM, 0);
  sockaddr_in6 address{};
  address.sin6_family = AF_INET6;
  address.sin6_port = htons(8000);
  if (bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) return 1;
  if (listen(listener, 100) != 0) return 1;

  Seats seats;
  Connections connections;
  std::vector<std::thread> threads;
  for (int i = 0; i < 8; ++i) {
    threads.emplace_back([&] {
      for (;;) serve(connections.pop(), seats);
    });
  }
  for (;;) {
    const int connection = accept(listener, nullptr, nullptr);
    if (connection >= 0) connections.push(connection);
  }
}
