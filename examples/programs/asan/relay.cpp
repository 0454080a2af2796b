// relay NAME [NEXT]: adds NAME to a request, and answers with it or has the host NEXT answer.

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <string>
#include <thread>

namespace {

// Empty if the connection ends before the line does.
std::string read_line(int connection) {
  std::string line;
  for (char letter = 0; read(connection, &letter, 1) == 1; line += letter) {
    if (letter == '\n') return line;
  }
  return {};
}

void write_line(int connection, std::string line) {
  line += '\n';
  while (!line.empty()) {
    const ssize_t sent = send(connection, line.data(), line.size(), MSG_NOSIGNAL);
    if (sent < 0) return;
    line.erase(0, static_cast<std::size_t>(sent));
  }
}

std::string ask(const char* host, const std::string& request) {
  addrinfo* found = nullptr;
  if (getaddrinfo(host, "7000", nullptr, &found) != 0) return {};
  const int connection = socket(found->ai_family, SOCK_STREAM, 0);
  std::string answer;
  if (connect(connection, found->ai_addr, found->ai_addrlen) == 0) {
    write_line(connection, request);
    answer = read_line(connection);
  }
  close(connection);
  freeaddrinfo(found);
  return answer;
}

void serve(int connection, const char* name, const char* next) {
  std::string line = read_line(connection);
  // A name can lead to the wrong host, and the request would then circle until no descriptor is
  // left.
  if (line.find(std::string(" ") + name) != std::string::npos) line.clear();
  if (!line.empty()) line = next == nullptr ? line + " " + name : ask(next, line + " " + name);
  if (!line.empty()) write_line(connection, line);
  close(connection);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) return 2;
  const int listener = socket(AF_INET6, SOCK_STREAM, 0);
  const int on = 1;
  sockaddr_in6 address{};
  address.sin6_family = AF_INET6;
  address.sin6_port = htons(7000);
  if (setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
      bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      listen(listener, SOMAXCONN) != 0) {
    std::perror("cannot listen");
    return 1;
  }
  for (;;) {
    const int connection = accept(listener, nullptr, nullptr);
    if (connection >= 0) {
      std::thread(serve, connection, argv[1], argv[2]).detach();
    } else {
      std::this_thread::sleep_for(std::chrono::seconds(1));  // until there are descriptors again
    }
  }
}
