// client HOST pay NAME   makes payments for ever, repeats each until it is confirmed, and prints checks for Piccolo.
// client HOST list       prints all payments, or exits with 1.

#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static char reply[1 << 16];

// Sends the request. Returns whether `reply` has arrived, up to a newline.
static int ask(const char* host, const char* request) {
  struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *address;
  if (getaddrinfo(host, "7000", &hints, &address)) return 0;
  int server = socket(AF_INET, SOCK_STREAM, 0);
  struct timeval timeout = {.tv_sec = 2};
  setsockopt(server, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  size_t size = 0;
  if (!connect(server, address->ai_addr, address->ai_addrlen) && send(server, request, strlen(request), MSG_NOSIGNAL) > 0) {
    for (ssize_t got; (got = read(server, reply + size, sizeof reply - 1 - size)) > 0;) size += got;
  }
  reply[size] = '\0';
  close(server);
  freeaddrinfo(address);
  return size > 0 && reply[size - 1] == '\n';
}

static int ask_until_answered(const char* host, const char* request) {
  while (!ask(host, request)) usleep(500000);
  return atoi(reply);
}

static void pay(const char* host, const char* name) {
  char request[64];
  snprintf(request, sizeof request, "COUNT %s\n", name);
  for (int number = ask_until_answered(host, request) + 1;; number++) {
    snprintf(request, sizeof request, "PAY %s-%d\n", name, number);
    int booked = ask_until_answered(host, request);
    printf("@acked payments %s-%d\n", name, number);
    if (booked > number) printf("@fail paid once: after %s-%d the ledger has %d payments\n", name, number, booked);
    usleep(300000);
  }
}

int main(int argc, char** argv) {
  if (argc == 4 && strcmp(argv[2], "pay") == 0) pay(argv[1], argv[3]);
  if (argc != 3 || strcmp(argv[2], "list") != 0) {
    fprintf(stderr, "usage: client HOST pay NAME, or client HOST list\n");
    return 2;
  }
  char* end = ask(argv[1], "LIST\n") ? strstr(reply, "END\n") : NULL;
  if (!end) return 1;
  fwrite(reply, 1, end - reply, stdout);
}
