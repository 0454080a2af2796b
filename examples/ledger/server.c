// A ledger that books each payment once, in the file `journal`. It has two bugs, which docs/guide/campaigns.md finds and fixes.
// A connection to port 7000 has one request:
//
//   PAY alice-7   books the 7th payment of alice, unless that is a retry. The reply is her number of payments.
//   COUNT alice   only gives that reply.
//   LIST          replies with all payments, and END.

#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct account {
  char name[16];
  int payments;     // how many are booked
  int last_number;  // of the latest one, to recognise a retry
};

static struct account accounts[4];
static int journal;

static void die(const char* what) {
  perror(what);
  exit(1);
}

static struct account* find_account(const char* name) {
  for (size_t i = 0; i < sizeof accounts / sizeof *accounts; i++) {
    if (accounts[i].name[0] == '\0') strcpy(accounts[i].name, name);
    if (strcmp(accounts[i].name, name) == 0) return &accounts[i];
  }
  return NULL;
}

// Reads the journal, and replaces it by a synced copy without a half-written last line.
static void load(void) {
  FILE* old = fopen("journal", "a+");
  int copy = open("journal.new", O_WRONLY | O_CREAT | O_TRUNC, 0644), directory = open(".", O_RDONLY);
  if (!old || copy < 0 || directory < 0) die("open");
  char line[64], name[16];
  int number;
  while (fgets(line, sizeof line, old) && strchr(line, '\n') && sscanf(line, "%15[a-z]-%d", name, &number) == 2) {
    struct account* account = find_account(name);
    account->payments++;
    if (dprintf(copy, "%s", line) < 0) die("write");
  }
  if (ferror(old)) die("read");
  if (fsync(copy) || rename("journal.new", "journal") || fsync(directory)) die("replace");
  fclose(old);
  close(copy);
  close(directory);
  journal = open("journal", O_WRONLY | O_APPEND);
  if (journal < 0) die("open");
}

static void book(struct account* account, int number) {
  if (number <= account->last_number) return;
  dprintf(journal, "%s-%d\n", account->name, number);
  fsync(journal);
  account->payments++;
  account->last_number = number;
}

static void list(int peer) {
  FILE* file = fopen("journal", "r");
  if (!file) return;
  char line[64];
  while (fgets(line, sizeof line, file)) dprintf(peer, "%s", line);
  if (!ferror(file)) dprintf(peer, "END\n");
  fclose(file);
}

static void serve(int peer) {
  struct timeval timeout = {.tv_sec = 1};
  setsockopt(peer, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  char request[64] = "", name[16];
  for (size_t size = 0; !strchr(request, '\n');) {
    ssize_t got = read(peer, request + size, sizeof request - 1 - size);
    if (got <= 0) return;
    size += got;
  }
  int number = 0;
  if (strcmp(request, "LIST\n") == 0) {
    list(peer);
  } else if (sscanf(request, "PAY %15[a-z]-%d", name, &number) == 2 || sscanf(request, "COUNT %15[a-z]", name) == 1) {
    struct account* account = find_account(name);
    if (!account) return;
    if (number > 0) book(account, number);
    dprintf(peer, "%d\n", account->payments);
  }
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  load();
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (struct sockaddr*)&address, sizeof address) || listen(listener, 16)) die("listen");
  fprintf(stderr, "listening\n");
  for (;;) {
    int peer = accept(listener, NULL, NULL);
    if (peer < 0) die("accept");
    serve(peer);
    close(peer);
  }
}
