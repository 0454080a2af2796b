// The unchanged program of the budget: two threads exchange 64 bytes over TCP. The server waits
// with epoll, reads the clock, and appends each message to a file.

#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { message_bytes = 64, port = 7000, warm_up_rounds = 70, counted_rounds = 4 };

static void require(int condition) {
  if (!condition) abort();
}

// Tells single_steps.py to start or stop counting.
static void mark(void) { __asm__ volatile("int3" : : "a"(0x6d61726bL), "d"((long)counted_rounds)); }

static void* serve(void* listener) {
  const int connection = accept(*(const int*)listener, NULL, NULL);
  const int file = open("/tmp/piccolo-budget.log", O_WRONLY | O_CREAT | O_TRUNC, 0600);
  const int poller = epoll_create1(0);
  struct epoll_event event = {.events = EPOLLIN};
  require(connection >= 0 && file >= 0);
  require(epoll_ctl(poller, EPOLL_CTL_ADD, connection, &event) == 0);
  char message[message_bytes];
  struct timespec now;
  while (epoll_wait(poller, &event, 1, -1) == 1 && read(connection, message, message_bytes) > 0) {
    require(clock_gettime(CLOCK_MONOTONIC, &now) == 0);
    require(write(file, message, message_bytes) == message_bytes);
    require(write(connection, message, message_bytes) == message_bytes);
  }
  return NULL;
}

static void ask(int connection, int rounds) {
  char message[message_bytes] = {0};
  for (int round = 0; round < rounds; ++round) {
    require(write(connection, message, message_bytes) == message_bytes);
    require(recv(connection, message, message_bytes, MSG_WAITALL) == message_bytes);
  }
}

int main(void) {
  const struct sockaddr_in address = {
      .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  const int connection = socket(AF_INET, SOCK_STREAM, 0);
  require(listener >= 0 && connection >= 0);
  require(bind(listener, (const struct sockaddr*)&address, sizeof address) == 0);
  require(listen(listener, 1) == 0);
  pthread_t server = 0;
  require(pthread_create(&server, NULL, serve, &listener) == 0);
  require(connect(connection, (const struct sockaddr*)&address, sizeof address) == 0);
  ask(connection, warm_up_rounds);
  mark();
  ask(connection, counted_rounds);
  mark();
  close(connection);
  return pthread_join(server, NULL);
}
