#include "registry.hpp"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <sstream>
#include <system_error>

namespace {

constexpr int workers = 4;

int must(int result, const char* call) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), call);
  return result;
}

void set_timeouts(int socket) {
  const timeval timeout{2, 0};
  setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
}

// Returns nothing at the end of the input, and then `errno` is 0 unless there was an error.
std::optional<std::string> read_line(int from) {
  std::string line;
  errno = 0;
  for (char next = 0; read(from, &next, 1) == 1; line += next) {
    if (next == '\n') return line;
  }
  return std::nullopt;
}

// If the line is sent only in part, the other side sees no complete line, and drops it.
void send_line(int socket, std::string line) {
  line += '\n';
  send(socket, line.data(), line.size(), MSG_NOSIGNAL);
}

int append(int file, const std::string& name, const std::string& owner) {
  return dprintf(file, "%s %s\n", name.c_str(), owner.c_str());
}

}  // namespace

Registry::Registry(const std::string& directory, std::uint16_t port) {
  load(directory);
  listener_ = must(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), "socket");
  const int on = 1;
  setsockopt(listener_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  sockaddr_in address{AF_INET, htons(port), {}, {}};
  socklen_t size = sizeof address;
  must(bind(listener_, reinterpret_cast<sockaddr*>(&address), size), "bind");
  must(listen(listener_, SOMAXCONN), "listen");
  must(getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &size), "getsockname");
  port_ = ntohs(address.sin_port);
  threads_.emplace_back(&Registry::accept_clients, this);
  for (int each = 0; each < workers; ++each) threads_.emplace_back(&Registry::work, this);
}

Registry::~Registry() {
  {
    const std::scoped_lock lock(mutex_);
    is_stopping_ = true;
  }
  has_work_.notify_all();
  shutdown(listener_, SHUT_RDWR);
  for (std::thread& each : threads_) each.join();
  for (const int each : clients_) close(each);
  close(listener_);
  close(log_);
}

// Copies the log to a new file, which drops a last line that a crash has left incomplete.
void Registry::load(const std::string& directory) {
  const int folder = must(open(directory.c_str(), O_RDONLY | O_CLOEXEC), "open");
  const int old = must(openat(folder, "claims.log", O_RDONLY | O_CREAT | O_CLOEXEC, 0644), "open");
  while (const auto line = read_line(old)) {
    std::string name;
    std::string owner;
    if (std::istringstream(*line) >> name >> owner) owners_.emplace(name, owner);
  }
  must(errno == 0 ? 0 : -1, "read");
  close(old);
  log_ = must(openat(folder, "claims.new", O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644), "open");
  for (const auto& [name, owner] : owners_) must(append(log_, name, owner), "write");
  must(fsync(log_), "fsync");
  must(renameat(folder, "claims.new", folder, "claims.log"), "rename");
  must(fsync(folder), "fsync");
  close(folder);
}

void Registry::accept_clients() {
  for (;;) {
    const int client = accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
    std::unique_lock lock(mutex_);
    if (client >= 0) {
      clients_.push_back(client);
      has_work_.notify_one();
    }
    if (is_stopping_) return;
    lock.unlock();
    if (client < 0) std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

void Registry::work() {
  for (;;) {
    std::unique_lock lock(mutex_);
    has_work_.wait(lock, [this] { return is_stopping_ || !clients_.empty(); });
    if (is_stopping_) return;
    const int client = clients_.front();
    clients_.pop_front();
    lock.unlock();
    set_timeouts(client);
    std::string name;
    std::string owner;
    if (std::istringstream(read_line(client).value_or("")) >> name >> owner)
      send_line(client, grant(name, owner));
    close(client);
  }
}

std::string Registry::grant(const std::string& name, const std::string& owner) {
  const std::scoped_lock lock(mutex_);
  const auto [found, is_new] = owners_.emplace(name, owner);
  if (is_new && append(log_, name, owner) < 0) {
    std::perror("cannot store a claim");
    std::_Exit(1);
  }
  return found->second;
}

std::optional<std::string> claim(const std::string& host, std::uint16_t port,
                                 const std::string& name, const std::string& owner) {
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(host.c_str(), std::to_string(port).c_str(), &wanted, &found) != 0) return {};
  const int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  set_timeouts(server);
  std::optional<std::string> reply;
  if (connect(server, found->ai_addr, found->ai_addrlen) == 0) {
    send_line(server, name + ' ' + owner);
    reply = read_line(server);
  }
  freeaddrinfo(found);
  close(server);
  return reply;
}
